#!/usr/bin/env python3
"""Sweeps every stock scenario under the ready-made nemesis. Each must end, and hold unless the scenario itself explains why not.

A failure is explained if the scenario is meant to fail or expects certain results of its steps, if the seed holds without the
scenario's own faults and bounds, or if given-up.tsv says why it does not promise the claim. An undecided seed is also explained if
it holds with one open request for each client, and a quiet time.
"""

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

HERE = Path(__file__).parent
SCENARIOS = HERE.parents[1] / "scenarios"
OWN_FAULTS_AND_BOUNDS = ("faults", "core", "within", "promises", "requires")
MAX_SECONDS = 600
QUIET_SECONDS = 10


def run(simulate, scenario, seed):
    """The exit code and the violated or unchecked claim."""
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump(scenario, file)
        file.flush()
        command = [simulate, "run", file.name, "--seed", str(seed), "--json"]
        try:
            done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=MAX_SECONDS)
        except subprocess.TimeoutExpired:
            return None, "it does not end"
    if done.returncode not in (0, 1, 3):
        return done.returncode, done.stderr.strip()
    report = json.loads(done.stdout)
    return done.returncode, report.get("violation") or " ".join(report.get("undecided_by") or [])


def decidable(scenario):
    """Faults can leave more requests open than a checker can order. Without a quiet time, they can let none succeed."""
    out = dict(scenario)
    if "clients" in scenario:
        out["clients"] = [group | {"in_flight": 1} if "interval" in group else group for group in scenario["clients"]]
    if scenario.get("quiet") == "0s" and (seconds := re.fullmatch(r"(\d+)s", scenario["duration"])):
        out |= {"duration": f"{int(seconds[1]) + QUIET_SECONDS}s", "quiet": f"{QUIET_SECONDS}s"}
    return out


def result(simulate, name, seed, nemesis, given_up):
    scenario = json.loads((SCENARIOS / f"{name}.json").read_text()) | {"nemesis": nemesis}
    code, claim = run(simulate, scenario, seed)
    if code == 0:
        return "holds"
    if code == 2 and scenario.get("quiet") == scenario["duration"]:
        return "explained"  # it has no time for faults, so a nemesis is refused
    if code in (1, 3) and "run.ends" not in claim:
        if scenario.get("expect", "").startswith("violation") or claim == "clients.steps" or (name, claim, code) in given_up:
            return "explained"
        if code == 3 and all(group.get("operations") == 1 for group in scenario.get("clients", [{}])):
            return "explained"  # a fault has hit the only operation
        bare = {key: value for key, value in scenario.items() if key not in OWN_FAULTS_AND_BOUNDS}
        if bare != scenario and run(simulate, bare, seed)[0] == 0:
            return "explained"
        if code == 3 and run(simulate, decidable(scenario), seed)[0] == 0:
            return "explained"
    print(f"simulate run {name} --seed {seed} --set 'nemesis={json.dumps(nemesis)}': exit {code}, {claim}", flush=True)
    return "failed"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("simulate")
    parser.add_argument("first_seed", type=int)
    parser.add_argument("last_seed", type=int)
    options = parser.parse_args()
    rows = [line.split("\t") for line in (HERE / "given-up.tsv").read_text().splitlines() if not line.startswith("#")]
    given_up = {(name, claim, int(code)) for name, claims, codes, _ in rows for claim in claims.split() for code in codes.split()}
    names = [f"{path.parent.name}/{path.stem}" for path in sorted(SCENARIOS.glob("*/*.json")) if path.parent.name != "mutants"]
    cases = [(name, seed) for seed in range(options.first_seed, options.last_seed + 1) for name in names]
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(lambda case: result(options.simulate, *case, "default", given_up), cases))
    print(", ".join(f"{results.count(kind)} {kind}" for kind in ("holds", "explained", "failed")))
    return 1 if "failed" in results else 0


if __name__ == "__main__":
    sys.exit(main())
