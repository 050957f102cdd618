"""Which sources have changed since they last passed a check. It compares contents, so it needs no history and does not count a
file that moved.

  changes.py list CHECK      "FINGERPRINT PATH" for each source that has not passed the check as it is now
  changes.py record CHECK    notes on this machine that the sources of such lines, on standard input, have passed
  changes.py share           writes the sources that have passed every check into .ci/passed.txt, for other machines

It works on the current folder. The records of this machine are in $XDG_CACHE_HOME/faultline/passed.
"""
import hashlib
import os
import re
import sys
from pathlib import Path

SHARED = Path(".ci/passed.txt")
UNLINTED = Path(".ci/unlinted.txt")
CPP = (".cpp", ".hpp", ".c", ".h")
# The paths that each check is about.
CHECKS = {
    "shellcheck": r".*\.sh(\.in)?|faultline|\.ci/run",
    "python": r".*\.py",
    "javascript": r".*\.m?js",
    "tidy": r"(sim|protocols|tools|viz|tests|labs|examples)/.*\.[ch]pp",
    "commands": r"(sim|protocols|tools|viz)/.*\.[ch](pp)?",
    "scenarios": r"(sim|protocols)/.*\.[ch]pp",
    "fuzzers": r"(sim|protocols|tools|tests/fuzz)/.*\.[ch]pp",
}
LINTERS = {"shellcheck", "python", "javascript", "tidy"}
# shellcheck has read these since before there was a list of files outside the linters.
ALWAYS_LINTED = re.compile(r"(\.ci|cmake|playground|tests/[^/]+)/[^/]+\.sh|faultline|\.ci/run")
# What builds and other programs write, and the stored input of tests, which is no code of ours.
NO_SOURCES = re.compile(r"build|\.(?!ci$).*|(.*/)?node_modules|tests/(released/[^/]+|reported|limits)")
INCLUDE = re.compile(rb"^[ \t]*#[ \t]*include\b.*$", re.MULTILINE)
LITERAL_OR_SPACE = re.compile(rb"""("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])')|\s+""")


def sources(check: str) -> list[str]:
    found: list[str] = []
    for folder, folders, files in os.walk("."):
        folders[:] = [name for name in folders if not NO_SOURCES.fullmatch(str(Path(folder, name)))]
        found += [str(Path(folder, name)) for name in files if Path(folder, name).is_file()]
    outside = entries(UNLINTED) if check in LINTERS else set()
    checked = [path for path in found if re.fullmatch(CHECKS[check], path)]
    return sorted(path for path in checked if path not in outside or ALWAYS_LINTED.fullmatch(path))


def fingerprint(path: str) -> str:
    text = Path(path).read_bytes()
    # A move rewrites the includes of C++, and clang-format may then break lines elsewhere. In a script, white space has a meaning.
    if path.endswith(CPP):
        text = INCLUDE.sub(b"", text)
        text = LITERAL_OR_SPACE.sub(rb"\1", text)
    # The type checkers leave tests out, so a script that leaves them has not passed.
    elif path.startswith("tests/"):
        text += b"\0a test"
    return hashlib.sha256(text).hexdigest()[:16]


def entries(path: Path) -> set[str]:
    if not path.exists():
        return set()
    return {line for line in path.read_text().splitlines() if not line.startswith("#")}


def record_file(check: str) -> Path:
    cache = os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache"
    return Path(cache, "faultline", "passed", check)


def changed(check: str) -> list[str]:
    passed = entries(SHARED) | entries(record_file(check))
    return [path for path in sources(check) if fingerprint(path) not in passed]


def record(check: str, lines: list[str]) -> None:
    file = record_file(check)
    file.parent.mkdir(parents=True, exist_ok=True)
    with file.open("a") as out:
        out.write("".join(line.split()[0] + "\n" for line in lines))


def share() -> None:
    heading = "# The fingerprints of sources that have passed every check. `python3 .ci/changes.py share` writes this file."
    present = {fingerprint(path) for check in CHECKS for path in sources(check)}
    waiting = {fingerprint(path) for check in CHECKS for path in changed(check)}
    SHARED.write_text("\n".join([heading, *sorted(present - waiting)]) + "\n")
    print(f"{len(present - waiting)} sources have passed every check, and {len(waiting)} have not")


def main() -> int:
    match sys.argv[1:]:
        case ["list", check] if check in CHECKS:
            for path in changed(check):
                print(fingerprint(path), path)
        case ["record", check] if check in CHECKS:
            record(check, sys.stdin.read().splitlines())
        case ["share"]:
            share()
        case _:
            print(__doc__, "The checks: " + ", ".join(CHECKS), sep="\n", file=sys.stderr)
            return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
