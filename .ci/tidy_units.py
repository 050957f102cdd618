"""tidy_units.py BUILD < FILES: chooses the translation units through which clang-tidy reads these files, and prints their paths.

Most of clang-tidy's time goes into the standard library's headers. So sources that the build compiles together are read together,
and a header is read through a source that is read anyway, or else through the smallest one that includes it.
BUILD/units gets the units, their compile_commands.json, and filter.json for --line-filter.
"""
import functools
import json
import os
import re
import shutil
import sys
from pathlib import Path

ROOT = Path.cwd()
INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*["<]([^">]+)[">]', re.MULTILINE)
Command = dict[str, str]


@functools.cache
def includes(file: Path) -> list[Path]:
    found = []
    for name in INCLUDE.findall(file.read_text(errors="replace")):
        places = [Path(os.path.normpath(folder / name)) for folder in (file.parent, ROOT)]
        found += [place for place in places if place.is_file()][:1]
    return found


@functools.cache
def reached(source: Path) -> set[Path]:
    """The source, and the files of ours that it includes, also through others."""
    seen = {source}
    waiting = [source]
    while waiting:
        new = set(includes(waiting.pop())) - seen
        seen |= new
        waiting += new
    return seen


def commands_by_source(build: Path) -> dict[Path, Command]:
    """The sources of one unity file have the same command."""
    commands: dict[Path, Command] = {}
    for command in json.loads((build / "compile_commands.json").read_text()):
        file = Path(command["file"])
        for source in includes(file) if file.parent.name == "Unity" else [file]:
            if source.is_file() and build not in source.parents:
                commands.setdefault(source, command)
    return commands


def sources_to_read(files: list[Path], built: list[Path]) -> list[Path]:
    chosen = [file for file in files if file.suffix == ".cpp"]
    for header in files:
        if any(header in reached(source) for source in chosen):
            continue
        # The sources of labs are built by their tests, and not by this build.
        includers = [source for source in built + sorted(header.parent.glob("*.cpp")) if header in reached(source)]
        # The solution of a lab has no includer until a test copies it, so it is read by itself.
        chosen.append(min(includers, key=lambda source: sum(file.stat().st_size for file in reached(source)), default=header))
    return chosen


def write_units(sources: list[Path], commands: dict[Path, Command], folder: Path) -> list[Path]:
    units = [source for source in sources if source not in commands]
    groups: dict[str, list[Path]] = {}
    for source in sources:
        if source in commands:
            groups.setdefault(commands[source]["command"], []).append(source)
    # For a source without a command, clang-tidy borrows that of the one with the most similar path.
    database = dict(commands)
    for number, group in enumerate(groups.values()):
        unit = group[0]
        if len(group) > 1:
            unit = folder / f"{number}.cpp"
            unit.write_text("".join(f'#include "{source}"\n' for source in group))
        database[unit] = commands[group[0]]
        units.append(unit)
    entries = [
        {"directory": command["directory"], "file": str(file), "command": command["command"].replace(command["file"], str(file))}
        for file, command in database.items()
    ]
    (folder / "compile_commands.json").write_text(json.dumps(entries))
    return units


def main() -> None:
    build = Path(sys.argv[1]).resolve()
    names = sys.stdin.read().splitlines()
    folder = build / "units"
    if folder.exists():
        shutil.rmtree(folder)
    folder.mkdir()
    (folder / "filter.json").write_text(json.dumps([{"name": f"/{name}"} for name in names]))
    commands = commands_by_source(build)
    sources = sources_to_read([ROOT / name for name in names], list(commands))
    for unit in write_units(sources, commands, folder):
        print(unit.relative_to(ROOT))


if __name__ == "__main__":
    main()
