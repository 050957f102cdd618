#!/usr/bin/env python3
"""Gives each application and its twin to the bare `simulate test`, and prints a row for each run.

    verdicts.py SIMULATE IMAGES [NAME...] [--only mistake|twin] [-- OPTION...]

A mistake counts as found if the exit code is 1, and a twin as spared if it is 0. If there is a round, it must name the fault and
the sufferer of applications.tsv. The exit code is 1 if a run has another result, and 77 if a package is missing.
"""
import argparse
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
import images  # noqa: E402


def cpu_seconds():
    times = os.times()
    return times.children_user + times.children_system


def round_names(row, folder):
    """Whether the round, if there was one, has found what the table expects."""
    table = folder / "round.txt"
    if not table.exists():
        return True
    fault = row["fault"].replace("cut-off", "cut off")
    return re.search(rf"(?m)^{fault} +VIOLATED .*(\n .*)*?\b{row['sufferer']}\b", table.read_text()) is not None


def judge(row, variant, command, options):
    folder = images.HERE / row["name"]
    files = [folder / "compose.yaml"] + ([folder / "fixed.yaml"] if variant == "twin" else [])
    before = cpu_seconds()
    with tempfile.TemporaryDirectory() as out:
        result = subprocess.run([*command, *files, *options, "--out", out], capture_output=True, text=True,
                                env={**os.environ, "FAULTLINE_ENGINE": "none"})
        is_right = result.returncode == 0 if variant == "twin" else result.returncode == 1 and round_names(row, Path(out))
    verdict = "".join(re.findall(r"(?m)^verdict +(.*)", result.stdout))
    seconds = cpu_seconds() - before
    print(f"{row['name']:<17} {variant:<8} {'right' if is_right else 'WRONG'}  {seconds:5.0f} CPU s  {verdict}", flush=True)
    if not is_right:
        print(result.stdout + result.stderr, file=sys.stderr)
    return is_right


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("simulate", type=Path)
    parser.add_argument("images", type=Path)
    parser.add_argument("names", nargs="*")
    parser.add_argument("--only", choices=["mistake", "twin"])
    end = sys.argv.index("--") if "--" in sys.argv else len(sys.argv)
    args = parser.parse_intermixed_args(sys.argv[1:end])
    rows = [row for row in images.table().values() if not args.names or row["name"] in args.names]
    if len(rows) < len(set(args.names)):
        parser.error("applications.tsv lacks one of these names")
    results = []
    for row in rows:
        archives = images.archives_or_skip(row["name"], args.images)
        if archives is None:
            return images.SKIPPED
        options = [f"--image={service}={archive}" for service, archive in archives.items()] + sys.argv[end + 1:]
        for variant in [args.only] if args.only else ["mistake", "twin"]:
            results.append(judge(row, variant, [args.simulate, "test"], options))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
