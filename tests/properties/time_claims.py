#!/usr/bin/env python3
"""Two properties of the claims about time, over all stock systems.

  time_claims.py harsh FIRST LAST   legal but harsh settings accuse no correct protocol
  time_claims.py broken             a system that cannot converge or make progress never exits with 0

A number gives the same case until systems.json changes. $SIMULATE is the command. A failure prints its scenario.

systems.json has a small scenario for each system, and says how far it may grow, which faults it tolerates, whom its first
system talks to, and which settings switch its repair off. It skips election.largest-wins: that is safety, and the bully algorithm
has it only on a network with a known longest delay.
"""

import json
import os
import random
import re
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

SIMULATE = os.environ["SIMULATE"]
HERE = Path(__file__).parent
SYSTEMS = json.loads((HERE / "systems.json").read_text())
NANOSECONDS = {"ns": 1, "us": 10**3, "ms": 10**6, "s": 10**9, "min": 60 * 10**9, "h": 3600 * 10**9}


def simulate(*arguments):
    return subprocess.run([SIMULATE, *arguments], capture_output=True, text=True, check=False)


def run(scenario, seed):
    """The exit code and the report."""
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump(scenario, file)
        file.flush()
        done = simulate("run", file.name, "--seed", str(seed), "--json")
    return done.returncode, json.loads(done.stdout) if done.returncode != 2 else {"error": done.stderr + done.stdout}


def nanoseconds(text):
    number, unit = re.fullmatch(r"([0-9.]+)([a-z]+)", text).groups()
    return int(float(number) * NANOSECONDS[unit])


def times(text, factor):
    return f"{nanoseconds(text) * factor}ns"


def default_times(protocol):
    """The settings of a protocol that are durations, with their defaults."""
    return dict(re.findall(r'^  (\w+)\s+duration, default "(\w+)"', simulate("describe", protocol).stdout, re.MULTILINE))


def slow_down(scenario, factor, defaults):
    """All times of the systems and their clients grow alike, so that those which must fit each other still do."""
    for system in scenario["systems"]:
        config = system.setdefault("config", {})
        for name, default in defaults[system["protocol"]].items():
            if nanoseconds(default) < NANOSECONDS["h"]:
                config[name] = times(config.get(name, default), factor)
    for clients in scenario.get("clients", []):
        for name, default in (("retry_after", "200ms"), ("give_up_after", "2s")):
            clients[name] = times(clients.get(name, default), factor)


def long_tail(rng):
    if rng.random() < 0.7:
        return {"log-normal": {"median": f"{rng.randint(1, 5)}ms", "sigma": rng.choice([1, 1.5, 2])}}
    return {"pareto": {"min": f"{rng.randint(1, 3)}ms", "alpha": rng.choice([1.2, 1.5, 2])}}


def harsh_case(number, rng, defaults):
    name = sorted(SYSTEMS)[number % len(SYSTEMS)]
    entry = SYSTEMS[name]
    scenario = {"name": f"{name}-{number}", "duration": "12s", **json.loads(json.dumps(entry["scenario"]))}
    first = scenario["systems"][0]
    network = scenario.setdefault("network", {})
    harshness = rng.sample(["latency", "fsync", "bandwidth", "timeouts", "one timeout", "nodes"], rng.randint(1, 3))
    if "latency" in harshness:
        network.update(latency=long_tail(rng), fifo=rng.random() < 0.5)
    if "fsync" in harshness:
        for system in scenario["systems"]:
            if system.get("nodes"):
                system["fsync"] = long_tail(rng)
    if "bandwidth" in harshness:
        network.update(bandwidth=rng.choice([125_000, 250_000, 1_250_000]), fifo=True)
    if "timeouts" in harshness:
        slow_down(scenario, rng.choice([2, 3, 10, 30]), defaults)
    if "one timeout" in harshness:
        system = rng.choice(scenario["systems"])
        config = system.setdefault("config", {})
        for setting in rng.sample(sorted(defaults[system["protocol"]]), min(1, len(defaults[system["protocol"]]))):
            config[setting] = times(config.get(setting, defaults[system["protocol"]][setting]), rng.choice([2, 5, 20]))
    if "nodes" in harshness and "most_nodes" in entry:
        first["nodes"] = rng.randint(first["nodes"], entry["most_nodes"])
    kind = rng.choice([None, *entry["faults"]])
    if kind:
        victim = rng.choice([system for system in scenario["systems"] if system.get("nodes")])
        target = {"random": 1, "of": victim.get("name", victim["protocol"])}
        scenario["faults"] = [{"at": f"{rng.randint(1000, 6500)}ms", "for": f"{rng.randint(100, 3000)}ms", kind: target}]
    return scenario


def harsh(first, last):
    protocols = {system["protocol"] for entry in SYSTEMS.values() for system in entry["scenario"]["systems"]}
    defaults = {protocol: default_times(protocol) for protocol in protocols}

    def attempt(number):
        rng = random.Random(number)
        for _ in range(20):  # settings that a protocol refuses are not legal
            scenario = harsh_case(number, rng, defaults)
            code, report = run(scenario, number)
            if code != 2:
                break
        if code == 3:
            print(f"case {number} ({scenario['name']}) is undecided: {report['undecided_by']}")
        if code in (0, 3):
            return code, None
        found = [f"{claim['name']}: {claim['message']}" for claim in report.get("claims", []) if claim["status"] == "violated"]
        return code, f"case {number}, exit {code}: {found or report}\n  {json.dumps(scenario)}"

    with ThreadPoolExecutor(int(os.environ.get("JOBS", "1"))) as pool:
        results = list(pool.map(attempt, range(first, last + 1)))
    undecided = sum(code == 3 for code, _ in results)
    failures = [failure for _, failure in results if failure]
    print(f"{len(results)} cases: {len(failures)} accused, {undecided} undecided")
    if undecided * 20 > len(results):
        failures.append("more than one case in twenty is undecided, so the property says little")
    return failures


def broken_cases(name, entry):
    """The system with the messages between its servers dropped for good, in two ways, and with its repair switched off."""
    scenario = {"name": name, "duration": "12s", **entry["scenario"]}
    first = scenario["systems"][0]
    own = first.get("name", first["protocol"])
    if others := entry.get("talks_to"):
        yield {**scenario, "network": {"links": [{"from": own, "to": other, "loss": "100%"} for other in others]}}
        fault = {"at": "before-start", "for": "forever", "link": own, "loss": "100%"}
        yield {**scenario, "faults": [{**fault, "against": other} for other in others]}
    if "without_repair" in entry:
        config = {**first.get("config", {}), **entry["without_repair"]}
        fault = {"at": "2s", "for": "4s", "partition": "any"}
        clients = [{**group, "until": "6s"} for group in scenario.get("clients", [])]
        yield {**scenario, "systems": [{**first, "config": config}], "faults": [fault], "clients": clients}


def broken():
    failures = []
    count = 0
    for name, entry in SYSTEMS.items():
        code, report = run({"name": name, "duration": "12s", **entry["scenario"]}, 1)
        unjudged = [claim for claim in report.get("claims", []) if claim["kind"] == "eventually" and claim["status"] != "holds"]
        if code != 0 or unjudged:
            failures.append(f"{name} is not green, or not judged, by default: exit {code}, {unjudged or report}")
        for scenario in broken_cases(name, entry):
            count += 1
            code, report = run(scenario, 1)
            if code not in (1, 3):
                failures.append(f"exit {code} {report.get('error', '')}\n  {json.dumps(scenario)}")
    print(f"{count} broken systems")
    return failures


def unlisted_protocols():
    stock = json.loads(simulate("schema").stdout)["$defs"]["protocol"]["enum"]
    listed = {system["protocol"] for entry in SYSTEMS.values() for system in entry["scenario"]["systems"]}
    timed = [name for name in stock if re.search(r"usually within|, in time", simulate("describe", name).stdout)]
    return [f"systems.json lacks {name}, which has claims about time" for name in timed if name not in listed]


def main():
    failures = harsh(int(sys.argv[2]), int(sys.argv[3])) if sys.argv[1] == "harsh" else broken() + unlisted_protocols()
    for failure in failures:
        print(failure)
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
