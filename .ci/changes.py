"""Which files the linters have to read: those that differ from a base commit. A file that has only moved does not count.

  changes.py base          the base commit, and why it is this one
  changes.py list CHECK    the files of that linter which differ from the base

The answer depends only on the repository in the current folder, and on FAULTLINE_BASE.
"""
import os
import re
import subprocess
import sys
from pathlib import Path

RELEASE = Path(".ci/last-release.txt")
UNLINTED = ".ci/unlinted.txt"
CPP = (".cpp", ".hpp", ".c", ".h")
# The paths that each linter is about.
CHECKS = {
    "shellcheck": r".*\.sh(\.in)?|faultline|\.ci/run",
    "python": r".*\.py",
    "javascript": r".*\.m?js",
    "tidy": r"(sim|protocols|tools|viz|tests|labs|examples)/.*\.[ch]pp",
}
# shellcheck has read these since before there was a list of files outside the linters.
ALWAYS_LINTED = re.compile(r"(\.ci|cmake|playground|tests/[^/]+)/[^/]+\.sh|faultline|\.ci/run")
# What builds and other programs write, and the stored input of tests, which is no code of ours.
NO_SOURCES = re.compile(r"(build|\.(?!ci/)[^/]*|(.*/)?node_modules|tests/(released/[^/]+|reported|limits))/.*")
INCLUDE = re.compile(rb"^[ \t]*#[ \t]*include\b.*$", re.MULTILINE)
LITERAL_OR_SPACE = re.compile(rb"""("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])')|\s+""")


def git(*arguments: str) -> bytes:
    """Empty if it fails."""
    done = subprocess.run(["git", *arguments], capture_output=True, check=False)
    return done.stdout if done.returncode == 0 else b""


def commit_of(name: str) -> str:
    return git("rev-parse", "--verify", "--quiet", "--end-of-options", name + "^{commit}").decode().strip()


def fingerprint(path: str, text: bytes) -> bytes:
    # A move rewrites the includes of C++, and clang-format may then break lines elsewhere. In a script, white space has a meaning.
    if path.endswith(CPP):
        text = INCLUDE.sub(b"", text)
        text = LITERAL_OR_SPACE.sub(rb"\1", text)
    # The type checkers leave tests out, so a script that leaves them has not passed.
    elif path.startswith("tests/"):
        text += b"\0a test"
    return text


def touched_since(base: str) -> list[str]:
    """Also the files that are gone, and those that git does not know yet."""
    names = git("diff", "--name-only", "--no-renames", "-z", base) + git("ls-files", "--others", "--exclude-standard", "-z")
    return sorted(path for path in map(os.fsdecode, names.split(b"\0")) if path and not NO_SOURCES.fullmatch(path))


def changed(check: str, base: str) -> list[str]:
    paths = [path for path in touched_since(base) if re.fullmatch(CHECKS[check], path)]
    before = {fingerprint(path, git("show", f"{base}:{path}")) for path in paths}
    # As the base has it, so that a change cannot exempt its own files.
    unlinted = set(git("show", f"{base}:{UNLINTED}").decode().splitlines())
    linted = [path for path in paths if Path(path).is_file() and (path not in unlinted or ALWAYS_LINTED.fullmatch(path))]
    return [path for path in linted if fingerprint(path, Path(path).read_bytes()) not in before]


def choose_base() -> tuple[str, str]:
    if named := os.environ.get("FAULTLINE_BASE"):
        if not commit_of(named):
            sys.exit(f"FAULTLINE_BASE is {named}, which is no commit of this repository")
        return commit_of(named), "FAULTLINE_BASE"
    fork = git("merge-base", "HEAD", "origin/main").decode().strip()
    if fork and fork != commit_of("HEAD"):
        return fork, "where this branch has left origin/main"
    release = RELEASE.read_text().split()[-1]
    if not commit_of(release):
        sys.exit(f"The linters need the history since the release {release}. Clone the repository, or run: git fetch --unshallow")
    return commit_of(release), "the last release"


def main() -> int:
    match sys.argv[1:]:
        case ["base"]:
            print(*choose_base())
        case ["list", check] if check in CHECKS:
            for path in changed(check, choose_base()[0]):
                print(path)
        case _:
            print(__doc__, "The checks: " + ", ".join(CHECKS), sep="\n", file=sys.stderr)
            return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
