"""Which sources a gate has to check: those that differ from a base commit. A file that has only moved does not count.

  changes.py base [--full]              the base commit, and why it is this one
  changes.py list CHECK BASE [--full]   "FINGERPRINT PATH" for each source that differs, and has not passed the check here
  changes.py record CHECK               notes on this machine that the sources of such lines, on standard input, have passed

With --full, the base is the last release, and this machine's records do not count. They are in $XDG_CACHE_HOME/faultline/passed.
Nothing in the repository says what has passed, since a change could write that itself. It works on the current folder.
"""
import bisect
import functools
import hashlib
import os
import re
import subprocess
import sys
from pathlib import Path

RELEASES = Path("tests/released/releases.txt")
UNLINTED = ".ci/unlinted.txt"
# With more, a machine without caches would spend the first tier's time on old changes.
MAX_SOURCES = 150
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
NO_SOURCES = re.compile(r"(build|\.(?!ci/)[^/]*|(.*/)?node_modules|tests/(released/[^/]+|reported|limits))/.*")
INCLUDE = re.compile(rb"^[ \t]*#[ \t]*include\b.*$", re.MULTILINE)
LITERAL_OR_SPACE = re.compile(rb"""("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])')|\s+""")


def git(*arguments: str) -> bytes:
    """Empty if it fails."""
    done = subprocess.run(["git", *arguments], capture_output=True, check=False)
    return done.stdout if done.returncode == 0 else b""


def commit_of(name: str) -> str:
    return git("rev-parse", "--verify", "--quiet", "--end-of-options", name + "^{commit}").decode().strip()


def fingerprint(path: str, text: bytes) -> str:
    # A move rewrites the includes of C++, and clang-format may then break lines elsewhere. In a script, white space has a meaning.
    if path.endswith(CPP):
        text = INCLUDE.sub(b"", text)
        text = LITERAL_OR_SPACE.sub(rb"\1", text)
    # The type checkers leave tests out, so a script that leaves them has not passed.
    elif path.startswith("tests/"):
        text += b"\0a test"
    return hashlib.sha256(text).hexdigest()[:16]


def record_file(check: str) -> Path:
    cache = os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache"
    return Path(cache, "faultline", "passed", check)


@functools.cache
def touched_since(base: str) -> list[str]:
    """Also the files that are gone, and those that git does not know yet."""
    names = git("diff", "--name-only", "--no-renames", "-z", base) + git("ls-files", "--others", "--exclude-standard", "-z")
    return sorted(path for path in map(os.fsdecode, names.split(b"\0")) if path and not NO_SOURCES.fullmatch(path))


def changed(check: str, base: str, is_full: bool) -> dict[str, str]:
    """The fingerprints, by path."""
    paths = [path for path in touched_since(base) if re.fullmatch(CHECKS[check], path)]
    passed = {fingerprint(path, git("show", f"{base}:{path}")) for path in paths}
    if not is_full and record_file(check).exists():
        passed |= set(record_file(check).read_text().split())
    if check in LINTERS:
        # As the base has it, so that a change cannot exempt its own files.
        unlinted = set(git("show", f"{base}:{UNLINTED}").decode().splitlines())
        paths = [path for path in paths if path not in unlinted or ALWAYS_LINTED.fullmatch(path)]
    present = {path: fingerprint(path, Path(path).read_bytes()) for path in paths if Path(path).is_file()}
    return {path: digest for path, digest in present.items() if digest not in passed}


def last_release() -> str:
    name = RELEASES.read_text().split()[-1]
    if not commit_of(name):
        sys.exit(f"CI needs the history since the release {name}. Clone the repository, or run: git fetch --unshallow")
    return commit_of(name)


def newest_changes(release: str) -> tuple[str, str]:
    """For a clone that does not know what has landed before."""
    def fits(base: str) -> bool:
        return len(changed("tidy", base, False) | changed("commands", base, False)) <= MAX_SOURCES

    if fits(release):
        return release, "the last release"
    # The newest commit is always checked.
    commits = [release, *git("rev-list", "--first-parent", "--reverse", f"{release}..HEAD").decode().split()[:-1]]
    oldest = min(bisect.bisect_left(commits, True, key=fits), len(commits) - 1)
    return commits[oldest], f"over {MAX_SOURCES} sources differ from the last release, so older changes are left to the full tier"


def choose_base(is_full: bool) -> tuple[str, str]:
    if is_full:
        return last_release(), "the last release"
    if named := os.environ.get("FAULTLINE_BASE"):
        if not commit_of(named):
            sys.exit(f"FAULTLINE_BASE is {named}, which is no commit of this repository")
        return commit_of(named), "FAULTLINE_BASE"
    fork = git("merge-base", "HEAD", "origin/main").decode().strip()
    if fork and fork != commit_of("HEAD"):
        return fork, "where this branch has left origin/main"
    return newest_changes(last_release())


def record(check: str, lines: list[str]) -> None:
    file = record_file(check)
    file.parent.mkdir(parents=True, exist_ok=True)
    with file.open("a") as out:
        out.write("".join(line.split()[0] + "\n" for line in lines))


def main() -> int:
    is_full = "--full" in sys.argv
    match [word for word in sys.argv[1:] if word != "--full"]:
        case ["base"]:
            print(*choose_base(is_full))
        case ["list", check, base] if check in CHECKS and commit_of(base):
            for path, digest in changed(check, base, is_full).items():
                print(digest, path)
        case ["record", check] if check in CHECKS:
            record(check, sys.stdin.read().splitlines())
        case _:
            print(__doc__, "The checks: " + ", ".join(CHECKS), sep="\n", file=sys.stderr)
            return 2
    return 0


if __name__ == "__main__":
    sys.exit(main())
