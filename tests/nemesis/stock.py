#!/usr/bin/env python3
"""Sweeps every stock protocol under the ready-made nemesis, and exits with 1 if one does not hold."""
import argparse
import json
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
# The faults of a stock scenario, and what it expects of them.
REPLACED = ("faults", "core", "atlas", "requires", "expect", "promises")


def cases() -> list[str]:
    lines = (ROOT / "tests/nemesis/cases.txt").read_text().splitlines()
    return [line for line in lines if line and not line.startswith("#")]


def scenario_of(case: str) -> dict[str, Any]:
    stock = json.loads((ROOT / "scenarios" / f"{case.split()[0]}.json").read_text())
    return {key: value for key, value in stock.items() if key not in REPLACED}


def protocols_without_case() -> set[str]:
    stock = {line.split("\t")[0] for index in ROOT.glob("protocols/*/*/index.tsv") for line in index.read_text().splitlines()}
    return stock - {system["protocol"] for case in cases() for system in scenario_of(case)["systems"]}


def holds(simulate: str, case: str, work: Path, sweep_options: list[str]) -> bool:
    name, *assignments = case.split()
    path = work / f"{name.replace('/', '-')}.json"
    path.write_text(json.dumps(scenario_of(case) | {"nemesis": "default"}))
    arguments = [str(path)] + [f"--set={assignment}" for assignment in assignments]
    done = subprocess.run([simulate, "sweep", *arguments, "--json", *sweep_options], capture_output=True, text=True, check=False)
    if done.returncode not in (0, 1, 3):
        print(f"FAILED {case}: exit {done.returncode}: {done.stderr}", flush=True)
        return False
    report = json.loads(done.stdout)
    verdict = "ok" if done.returncode == 0 else "FAILED"
    print(f"{verdict} {case}: {report['seeds']} seeds, {report['failed']} violated, {report['undecided']} undecided", flush=True)
    for group in {group["claim"]: group for group in reversed(report["groups"])}.values():
        print(f"  {group['reproduce']}\n    {group['claim']}: {group['cheapest']['message']}", flush=True)
    if report["undecided"] > 0:
        print(f"  {report['undecided_seeds']}: {report['undecided_by']}", flush=True)
    return done.returncode == 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, epilog="Other options go to `simulate sweep`.", allow_abbrev=False)
    parser.add_argument("simulate")
    parser.add_argument("work", type=Path, help="a folder for the scenarios")
    parser.add_argument("--only", default="", help="a regular expression for lines of cases.txt")
    options, sweep_options = parser.parse_known_args()
    if missing := protocols_without_case():
        sys.exit(f"tests/nemesis/cases.txt has no scenario with {', '.join(sorted(missing))}")
    chosen = [case for case in cases() if re.search(options.only, case)]
    if not chosen:
        sys.exit(f"no case matches {options.only}")
    options.work.mkdir(parents=True, exist_ok=True)
    results = [holds(options.simulate, case, options.work, sweep_options) for case in chosen]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
