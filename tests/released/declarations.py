"""declarations.py FOLDER... < HEADERS: a line for each public declaration of these headers, which are looked for in the folders.

A program can use what a line says, so a line of a release must still be there later. A function has a line for each number of
arguments with which it can be called, and one for each result. A class has lines for what it inherits,
so that a member may move to a base class.
"""
import re
import subprocess
import sys

from clang.cindex import AccessSpecifier, CursorKind, Diagnostic, Index, TranslationUnit

NAMESPACES = {"sim", "protocols", "viz"}
FUNCTIONS = {CursorKind.FUNCTION_DECL, CursorKind.CXX_METHOD, CursorKind.CONSTRUCTOR, CursorKind.CONVERSION_FUNCTION,
             CursorKind.FUNCTION_TEMPLATE}
CLASSES = {CursorKind.CLASS_DECL, CursorKind.STRUCT_DECL, CursorKind.UNION_DECL, CursorKind.CLASS_TEMPLATE, CursorKind.ENUM_DECL}
ALIASES = {CursorKind.TYPE_ALIAS_DECL, CursorKind.TYPEDEF_DECL, CursorKind.TYPE_ALIAS_TEMPLATE_DECL}
VALUES = {CursorKind.FIELD_DECL, CursorKind.VAR_DECL, CursorKind.ENUM_CONSTANT_DECL}
HIDDEN = {AccessSpecifier.PRIVATE, AccessSpecifier.PROTECTED}
# SIM_DESCRIBE writes these into each class, and only the engine calls them.
GENERATED = re.compile(r"sim_.*|kSim.*")


def spelled(cpp_type):
    """Without aliases, the place of a lambda, and the length of a table, which may grow."""
    text = cpp_type.get_canonical().spelling
    text = re.sub(r"\((lambda|unnamed \w+) at [^)]*\)", r"(\1)", text)
    text = re.sub(r"^((?:const )?std::array<.*), \d+>$", r"\1, N>", text)
    return re.sub(r"\[\d+\]$", "[N]", text)


def has_default(parameter):
    return any(token.spelling == "=" for token in parameter.get_tokens())


def calls(function, name):
    parameters = [child for child in function.get_children() if child.kind == CursorKind.PARM_DECL]
    required = next((index for index, parameter in enumerate(parameters) if has_default(parameter)), len(parameters))
    for count in range(required, len(parameters) + 1):
        arguments = ", ".join(spelled(parameter.type) for parameter in parameters[:count])
        qualifiers = ["", " const"] if function.is_const_method() or function.is_static_method() else [""]
        result = spelled(function.result_type)
        for qualifier in qualifiers:
            yield f"function {name}({arguments}){qualifier}"
            if result != "void":
                yield f"result {name}({arguments}){qualifier}: {result}"


def members(scope, prefix):
    for child in scope.get_children():
        if child.access_specifier in HIDDEN:
            continue
        if child.kind == CursorKind.CXX_BASE_SPECIFIER:
            yield from members(child.type.get_canonical().get_declaration(), prefix)
        else:
            yield from declarations(child, prefix)


def declarations(cursor, prefix):
    name = prefix + cursor.spelling
    if not cursor.spelling or GENERATED.fullmatch(cursor.spelling):
        return
    if cursor.kind == CursorKind.NAMESPACE:
        if cursor.spelling != "detail":
            yield from members(cursor, name + "::")
    elif cursor.semantic_parent != cursor.lexical_parent:
        return  # the definition of a member, whose class has declared it
    elif cursor.kind in CLASSES and cursor.is_definition():
        yield f"type {name}"
        yield from members(cursor, name + "::")
    elif cursor.kind in ALIASES:
        yield f"type {name}"
    elif cursor.kind in FUNCTIONS:
        yield from calls(cursor, name)
    elif cursor.kind in VALUES:
        yield f"value {name}: {spelled(cursor.type)}"


def main():
    source = "".join(f"#include <{header}>\n" for header in sys.stdin.read().split())
    builtin = subprocess.check_output(["clang++", "-print-resource-dir"], text=True).strip()
    arguments = ["-std=c++20", "-w", "-resource-dir", builtin, *(f"-I{folder}" for folder in sys.argv[1:])]
    unit = Index.create().parse("all.cpp", arguments, [("all.cpp", source)], TranslationUnit.PARSE_SKIP_FUNCTION_BODIES)
    errors = [str(diagnostic) for diagnostic in unit.diagnostics if diagnostic.severity >= Diagnostic.Error]
    if errors:
        sys.exit("\n".join(errors))
    lines = set()
    for cursor in unit.cursor.get_children():
        if cursor.spelling in NAMESPACES:
            lines.update(declarations(cursor, ""))
    print("\n".join(sorted(lines)))


if __name__ == "__main__":
    main()
