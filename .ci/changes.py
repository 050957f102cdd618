"""Which sources differ from the last release. It compares contents, so it needs no history and does not count a file that moved.

  changes.py list     the sources that differ
  changes.py lint     those of them that are not outside the linters
  changes.py renew    makes the sources as they are now the last release

It works on the current folder.
"""
import hashlib
import os
import re
import sys
from pathlib import Path

RELEASE = Path(".ci/release.txt")
UNLINTED = Path(".ci/unlinted.txt")
CPP = (".cpp", ".hpp", ".c", ".h")
SCRIPTS = (".sh", ".sh.in", ".py", ".js", ".mjs")
# What builds write, and the stored input of tests, which is no code of ours.
NO_SOURCES = re.compile(r"build|\.git|(.*/)?node_modules|tests/(released/[^/]+|reported|limits)")
INCLUDE = re.compile(rb"^[ \t]*#[ \t]*include\b.*$", re.MULTILINE)


def sources() -> list[str]:
    found: list[str] = []
    for folder, folders, files in os.walk("."):
        folders[:] = [name for name in folders if not NO_SOURCES.fullmatch(str(Path(folder, name)))]
        found += [str(Path(folder, name)) for name in files if name.endswith(CPP + SCRIPTS)]
    return sorted(found)


def fingerprint(path: str) -> str:
    text = Path(path).read_bytes()
    # A move rewrites the includes of C++, and clang-format may then break lines elsewhere. In a script, white space has a meaning.
    if path.endswith(CPP):
        text = INCLUDE.sub(b"", text)
        text = b"".join(text.split())
    return hashlib.sha256(text).hexdigest()[:16]


def entries(path: Path) -> set[str]:
    return {line for line in path.read_text().splitlines() if not line.startswith("#")}


def differing() -> list[str]:
    released = entries(RELEASE)
    return [path for path in sources() if fingerprint(path) not in released]


def renew() -> None:
    heading = "# The fingerprints of the last release's sources. `python3 .ci/changes.py renew` writes this file."
    fingerprints = sorted({fingerprint(path) for path in sources()})
    RELEASE.write_text("\n".join([heading, *fingerprints]) + "\n")


def main() -> int:
    command = sys.argv[1:]
    if command == ["renew"]:
        renew()
        return 0
    if command not in (["list"], ["lint"]):
        print(__doc__, file=sys.stderr)
        return 2
    outside = entries(UNLINTED) if command == ["lint"] else set()
    for path in differing():
        if path not in outside:
            print(path)
    return 0


if __name__ == "__main__":
    sys.exit(main())
