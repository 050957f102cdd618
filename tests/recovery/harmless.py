#!/usr/bin/env python3
"""A harmless change never turns red into green: each mutant of a claim about time is still found with it.

  harmless.py SIMULATE [--sample] [--only REGEX]

A change gives a seed another run, so the test asks for one red seed. A few mutants really recover under some change, as when a lost
heartbeat brings a new leader. recover-when.tsv has these, with the reason.
"""

import argparse
import copy
import json
import os
import re
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from compare import run

HERE = Path(__file__).parent
ROOT = HERE.parents[1]
SEEDS = 100


def with_fault(scenario, kind, **settings):
    """At all nodes of all systems, from the start. A core decides by itself which faults last."""
    if scenario.get("quiet") == scenario["duration"]:
        scenario["duration"] = f"{seconds(scenario['duration']) + 1:g}s"
    lasts = {} if "core" in scenario else {"for": "forever"}
    names = [system.get("name", system["protocol"]) for system in scenario["systems"] if system.get("nodes")]
    scenario["faults"] = scenario.get("faults", []) + [{"at": "1ms", **lasts, kind: name, **settings} for name in names]


def lose(scenario, share):
    scenario.setdefault("network", {})["loss"] = share


def add_bystander(scenario):
    # Beside another system, nodes would get other names.
    if len(scenario["systems"]) == 1 and isinstance(count := scenario["systems"][0]["nodes"], int):
        scenario["systems"][0]["nodes"] = [f"n{number}" for number in range(1, count + 1)]
    config = {"heartbeat_interval": "30s"}
    scenario["systems"].append({"name": "bystander", "protocol": "failure-detector", "nodes": ["by1", "by2"], "config": config})
    link = {"from": "by1", "to": "by2", "loss": "90%", "latency": "2s"}
    scenario.setdefault("network", {}).setdefault("links", []).append(link)
    # Two systems of one protocol change the names of its claims.
    if any(system["protocol"] == "failure-detector" for system in scenario["systems"][:-1]):
        scenario["systems"][-1].update(protocol="clocks", config={})
    scenario.setdefault("checks", [scenario["expect"].removeprefix("violation of ")])


def seconds(text):
    number, unit = re.fullmatch(r"([0-9.]+)([a-z]+)", text).groups()
    return float(number) * {"ms": 0.001, "s": 1, "min": 60, "h": 3600}[unit]


def set_quiet(scenario, quiet):
    """The faults stop at the same time."""
    duration = seconds(scenario["duration"])
    faults_stop = duration - (seconds(scenario["quiet"]) if "quiet" in scenario else min(5, duration / 2))
    scenario.update(duration=f"{round((faults_stop + quiet) * 1000)}ms", quiet=f"{round(quiet * 1000)}ms")


CHANGES = {
    "loss-5": lambda scenario: lose(scenario, "5%"),
    "loss-30": lambda scenario: lose(scenario, "30%"),
    "delay": lambda scenario: with_fault(scenario, "link", delay="10ms"),
    "clock": lambda scenario: with_fault(scenario, "clock", offset="1ms"),
    "disk": lambda scenario: with_fault(scenario, "disk", effect="slow", delay="2ms"),
    "bystander": add_bystander,
    "short-quiet": lambda scenario: set_quiet(scenario, 0.5),
    "long-quiet": lambda scenario: set_quiet(scenario, 90),
}


def claims_about_time(simulate):
    protocols = [line.split("\t")[0] for index in ROOT.glob("protocols/*/*/index.tsv") for line in index.read_text().splitlines()]
    described = "".join(run(simulate, "describe", protocol).stdout for protocol in protocols)
    return {"clients.progress", *re.findall(r"^  (\S+)\s+(?:eventually|always, in time)", described, re.MULTILINE)}


def mutants(simulate):
    timed = claims_about_time(simulate)
    for path in sorted(ROOT.glob("scenarios/mutants/*.json")):
        scenario = json.loads(path.read_text())
        owner, _, claim = scenario["expect"].removeprefix("violation of ").partition(".")
        protocols = {system.get("name"): system["protocol"] for system in scenario["systems"]}
        if f"{protocols.get(owner, owner)}.{claim}" in timed:
            yield scenario


def first_failure(simulate, scenario, seeds):
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump(scenario, file)
        file.flush()
        for seed in range(1, seeds + 1):
            done = run(simulate, "run", file.name, "--seed", seed, "--json")
            if done.returncode not in (0, 3):
                break
    return done.returncode, f"{done.stderr}  {json.dumps(scenario)}"


def exit_code(simulate, scenario, change):
    changed = copy.deepcopy(scenario)
    CHANGES[change](changed)
    code, details = first_failure(simulate, changed, SEEDS)
    if code in (0, 3) and "quiet" not in change:
        # Clients get less done, so a log that is never cut takes longer to grow.
        set_quiet(changed, 90)
        code, _ = first_failure(simulate, changed, 3)
    return code, details


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("simulate")
    parser.add_argument("--sample", action="store_true", help="one change for each mutant")
    parser.add_argument("--only", default="", help='a regular expression for "MUTANT CHANGE"')
    options = parser.parse_args()
    rows = [line.split("\t") for line in (HERE / "recover-when.tsv").read_text().splitlines() if not line.startswith("#")]
    recovers = {(mutant, change) for mutant, changes, _ in rows for change in changes.split()}
    cases = []
    for number, scenario in enumerate(mutants(options.simulate)):
        changes = [change for change in CHANGES if (scenario["name"], change) not in recovers]
        changes = [changes[number % len(changes)]] if options.sample else changes
        cases += [(scenario, change) for change in changes if re.search(options.only, f"{scenario['name']} {change}")]
    failures = 0
    with ThreadPoolExecutor(int(os.environ.get("JOBS", "1"))) as pool:
        for (scenario, change), (code, details) in zip(cases, pool.map(lambda case: exit_code(options.simulate, *case), cases)):
            if code != 1:
                failures += 1
                print(f"{scenario['name']} {change}: exit {code}\n{details}", flush=True)
    print(f"{len(cases)} cases, {failures} are not red")
    return 1 if failures or not cases else 0


if __name__ == "__main__":
    sys.exit(main())
