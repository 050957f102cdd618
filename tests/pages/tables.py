#!/usr/bin/env python3
"""Checks that the pages' tables of options, fields and settings are the program's own descriptions.

A table follows its marker and a blank line:

  <!-- options: lab grade -->         from `simulate lab grade --help`, without the options that all commands share
  <!-- fields: network.links -->      from `simulate schema`, by the path of the object; the top one is `scenario`
  <!-- settings: servers -->          from `simulate describe servers --json`
  <!-- settings: servers: port env -->   only these rows, in this order"""
import argparse
import difflib
import functools
import json
import re
import subprocess
import sys
from pathlib import Path

TABLE = re.compile(r"^(?P<marker><!-- (?P<kind>options|fields|settings): (?P<subject>[^:\n]+?)(?:: (?P<names>.+))? -->)\n"
                   r"(?:\n(?:\|.*\n)+)?", re.MULTILINE)
SHARED_OPTIONS = {"--help", "--load", "--allow"}
DESCRIPTION_COLUMN = 30  # of CLI11's help
# scenario-file.md explains these types.
NAMED_TYPES = {"duration", "ratio", "drift", "latency", "target"}
SETTING_TYPES = {"text": "string", "texts": "strings", "count": "integer", "counts": "integers"}


@functools.cache
def output(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def prose(description):
    """Options become code, and nothing else becomes markup."""
    pieces = re.split(r"(`[^`]*`)", " ".join(description.split()).removesuffix("."))
    for index in range(0, len(pieces), 2):
        escaped = re.sub(r"[*<]", r"\\\g<0>", pieces[index])
        pieces[index] = re.sub(r"(?<![\w-])--[a-z][a-z-]*", r"`\g<0>`", escaped)
    return "".join(pieces)


def options(simulate, command):
    rows = {}
    entry = rf"^  (-.*)\n((?: {{{DESCRIPTION_COLUMN}}}.*\n)*)"
    for usage, description in re.findall(entry, output(simulate, *command.split(), "--help"), re.MULTILINE):
        # The description begins on the same line only if the usage ends before its column.
        left, right = usage[:DESCRIPTION_COLUMN - 2], usage[DESCRIPTION_COLUMN - 2:]
        is_in_parentheses = left.count("(") > left.count(")")
        goes_on = is_in_parentheses or re.match(r"Excludes:|Needs:|REQUIRED|\.\.\.|in \[|-|\[|\d+\]|$", right)
        if left.endswith(" ") and not goes_on:
            usage, description = left, right + description
        usage = re.sub(r" (Excludes|Needs):.*| REQUIRED| \.\.\.|\{(true|false)\}", "", usage).strip()
        names, _, value = usage.partition(" ")
        value = re.sub(r"\w+:\{(.*)\}", lambda choices: choices[1].replace(",", "|"), value)
        value = re.sub(r":(\w+ in \[.*\]|POSITIVE|NONNEGATIVE)", "", value)
        description = prose(description)
        if default := re.search(r"=([^A-Z=]\S*)$", value):
            value = value[:default.start()]
            description += f". Default: `{default[1]}`"
        name = names.split(",")[-1]
        if name not in SHARED_OPTIONS:
            rows[name] = ["`" + f"{names.replace(',', ', ')} {value}".strip() + "`", description]
    return ["option", "meaning"], rows


def definition_name(node):
    return node.get("$ref", "").rpartition("/")[2]


def object_in(schema, node):
    """The object that a value is, may be, or holds several of."""
    if "$ref" in node:
        return object_in(schema, schema["$defs"][definition_name(node)])
    if "properties" in node:
        return node
    inner = [node.get("items"), node.get("additionalProperties"), *node.get("oneOf", [])]
    return next(filter(None, (object_in(schema, candidate) for candidate in inner if candidate)), {})


def type_of(schema, node):
    if name := definition_name(node):
        return name if name in NAMED_TYPES else type_of(schema, schema["$defs"][name])
    if "const" in node:
        return f"`{json.dumps(node['const'])}`"
    if "enum" in node:
        return ", ".join(f"`{word}`" for word in node["enum"]) if len(node["enum"]) <= 4 else "string"
    if "oneOf" in node:
        return " or ".join(type_of(schema, choice) for choice in node["oneOf"])
    kind = node.get("type", "any")
    return " or ".join(kind) if isinstance(kind, list) else kind


def fields(simulate, path):
    schema = json.loads(output(simulate, "schema"))
    node = schema
    for name in [] if path == "scenario" else path.split("."):
        node = object_in(schema, node["properties"][name])
    required = [name for name in node.get("else", node).get("required", [])
                if "Required" not in node["properties"][name].get("description", "")]
    return ["field", "type", "meaning"], {
        name: [f"`{name}`", type_of(schema, field), prose(field.get("description", "")) + (". Required" * (name in required))]
        for name, field in node["properties"].items()}


def settings(simulate, protocol):
    rows = {}
    for setting in json.loads(output(simulate, "describe", protocol, "--json"))["config"]:
        default = "" if setting["default"] in ("", [], {}, None) else f". Default: `{json.dumps(setting['default'])}`"
        kind = SETTING_TYPES.get(setting["type"], setting["type"])
        rows[setting["name"]] = [f"`{setting['name']}`", kind, prose(setting["doc"]) + default]
    return ["setting", "type", "meaning"], rows


def table(simulate, match):
    source = {"options": options, "fields": fields, "settings": settings}[match["kind"]]
    try:
        titles, rows = source(simulate, match["subject"])
        chosen = [rows[name] for name in (match["names"] or "").split() or rows]
    except KeyError as name:
        sys.exit(f"{match['marker']}: the program has no {name}")
    if not chosen:
        sys.exit(f"{match['marker']}: the table would be empty")
    if undescribed := [row[0] for row in chosen if not row[-1]]:
        sys.exit(f"{match['marker']}: the program does not describe {', '.join(undescribed)}")
    lines = (" | ".join(cell.replace("|", "\\|") for cell in row) for row in [titles, ["---"] * len(titles), *chosen])
    return match["marker"] + "\n\n" + "".join(f"| {line} |\n" for line in lines)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--update", action="store_true", help="rewrite the tables")
    parser.add_argument("simulate", metavar="SIMULATE")
    parser.add_argument("pages", metavar="PAGE", type=Path, nargs="*", help="default: all in docs")
    arguments = parser.parse_args()
    differences = []
    for page in arguments.pages or sorted((Path(__file__).resolve().parents[2] / "docs").rglob("*.md")):
        shown = page.read_text()
        current = TABLE.sub(functools.partial(table, arguments.simulate), shown)
        if not arguments.update:
            differences += difflib.unified_diff(shown.splitlines(True), current.splitlines(True), str(page), "the program", n=0)
        elif current != shown:
            page.write_text(current)
    if differences:
        sys.exit("".join(differences) + "these tables are not current: run tests/pages/tables.py --update SIMULATE")


if __name__ == "__main__":
    main()
