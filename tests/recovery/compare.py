#!/usr/bin/env python3
"""Compares the verdicts of `simulate run` with those of the reference judge, on random settings, lasting faults and mutants.

  compare.py BUILD/bin FIRST LAST

It prints each difference with its scenario, and exits with 1 if differences.tsv does not explain one. A number gives the
same case until tests/properties/systems.json or the lists below change. The number is also the seed.
"""

import argparse
import collections
import copy
import json
import os
import random
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

SYSTEMS = json.loads((Path(__file__).parents[1] / "properties/systems.json").read_text())
# For each protocol, the mutants that can leave it stuck.
MUTANTS = {
    "raft": ["snapshot-sent-once", "noop-missing", "candidate-stays", "timeouts-alike", "timer-not-reset"],
    "paxos": ["known-forgotten", "stands-once"],
    "gossip": ["newest-compared", "site-not-compared"],
    "swim": ["no-incarnation", "reconnects-stop", "probe-forgiven"],
    "crdt-or-set": ["sent-once"],
    "crdt-pn-counter": [],
    "crdt-text": [],
    "dynamo": ["pong-ignored", "tie-by-arrival"],
    "quorum": ["silent-for-good"],
    "saga": ["log-after-send", "end-unanswered"],
    "service": ["half-open-leak"],
}
SETTINGS = {
    "raft": {"snapshot_after": [0, 20], "max_entries_per_append": [1, 4], "pre_vote": [False], "heartbeat_interval": ["100ms"]},
    "paxos": {"snapshot_after": [0, 20], "max_entries_per_append": [1, 4], "max_in_flight": [8]},
    "gossip": {"rumours": [False], "anti_entropy": ["push", "pull", "none"], "anti_entropy_interval": ["5s"]},
    "swim": {"reconnect_interval": ["5s", "60s"], "gossip_to_dead": ["1s"], "suspicion_max_mult": [1]},
    "crdt": {"style": ["state", "op", "delta"], "ops_per_message": [1], "gossip_interval": ["2s"]},
    "dynamo": {"quorum": ["strict"], "repair_interval": ["0s", "5s"], "hinted_handoff_enabled": [False], "w": [1, 3]},
    "quorum": {"fast_reads": [True], "repeat_after": ["200ms"]},
    "saga": {"timeout": ["30ms", "400ms"], "attempts": [1]},
    "service": {"breaker_open_for": ["2s", "20s"], "throttle": [True], "timeout": ["100ms"]},
}


def passing_fault(rng, node):
    kind = rng.choice(["crash", "partition", "pause"])
    return {"at": f"{rng.randint(1000, 5000)}ms", "for": f"{rng.randint(100, 9000)}ms", kind: node}


def lasting_fault(rng, node, has_spare_node):
    harmless = [
        {"clock": node, "offset": "1ms"},
        {"link": node, "loss": f"{rng.randint(5, 30)}%"},
        {"link": node, "delay": f"{rng.randint(5, 60)}ms"},
        {"disk": node, "effect": "slow", "delay": "20ms"},
    ]
    fatal = [{"crash": node}, {"partition": node}] if has_spare_node else []
    return {"at": f"{rng.randint(1000, 9000)}ms", "for": "forever", **rng.choice(harmless + fatal)}


def generate(number, rng):
    protocol = sorted(MUTANTS)[number % len(MUTANTS)]
    scenario = {"name": f"{protocol}-{number}", "duration": "20s", **copy.deepcopy(SYSTEMS[protocol]["scenario"])}
    system = scenario["systems"][0]
    config = system.setdefault("config", {})
    if protocol == "service":
        config.update(breaker=True, breaker_window_size=10, breaker_minimum_calls=5)
    for setting, values in SETTINGS[protocol.split("-")[0]].items():
        if rng.random() < 0.3:
            config[setting] = rng.choice(values)
    if MUTANTS[protocol] and rng.random() < 0.5:
        system["mutant"] = rng.choice(MUTANTS[protocol])
    scenario["network"] = {"loss": rng.choice(["0%", "0%", "1%", "5%", "20%"]), "latency": rng.choice(["1ms", "5ms", "30ms"])}

    victim = rng.choice(scenario["systems"])
    node = {"random": 1, "of": victim.get("name", victim["protocol"])}
    scenario["faults"] = [passing_fault(rng, node) for _ in range(rng.randint(1, 3))]
    if rng.random() < 0.5:
        scenario["faults"].append(lasting_fault(rng, node, has_spare_node=victim["nodes"] >= 3))
    return scenario


def run(*command):
    return subprocess.run([str(word) for word in command], capture_output=True, text=True, check=False)


def compare(programs, number):
    """The kind of the result, and a description if it is a difference."""
    scenario = generate(number, random.Random(number))
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump(scenario, file)
        file.flush()
        product = run(programs / "simulate", "run", file.name, "--seed", number, "--json")
        if product.returncode not in (0, 1, 3):
            return "error", f"case {number}, exit {product.returncode}: {product.stderr}{product.stdout}\n  {json.dumps(scenario)}"
        violated = [claim for claim in json.loads(product.stdout)["claims"] if claim["status"] == "violated"]
        if any(claim["failure"]["kind"] != "stuck" for claim in violated):
            return "unsafe, so not compared", None
        # A system may be stuck for as long as a fault lasts that it should tolerate.
        frozen_from = [f"{round(claim['at_seconds'] * 1e9)}ns" for claim in violated]
        reference = run(programs / "reference_judge", file.name, number, *frozen_from[:1])
    if reference.returncode == 4:
        return "flapping, so not compared", None
    if reference.returncode == product.returncode != 3:
        return "both recovered" if product.returncode == 0 else "both stuck", None
    kind = {(0, 1): "stuck, but passes", (1, 0): "recovers, but fails"}.get((product.returncode, reference.returncode), "undecided")
    found = "".join(f"\n  {claim['name']}: {claim['message']}" for claim in violated)
    return kind, f"case {number} {kind}: {reference.stdout.strip()}{reference.stderr}{found}\n  {json.dumps(scenario)}"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", type=Path)
    parser.add_argument("first", type=int)
    parser.add_argument("last", type=int)
    options = parser.parse_args()
    counts = collections.Counter()
    differences = 0
    numbers = range(options.first, options.last + 1)
    lines = (Path(__file__).parent / "differences.tsv").read_text().splitlines()
    rows = [line.split("\t") for line in lines if not line.startswith("#")]
    explained = {number: kind for cases, kind, _ in rows for number in cases.split()}
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for number, (kind, difference) in zip(numbers, pool.map(lambda number: compare(options.programs, number), numbers)):
            counts[kind] += 1
            if difference and explained.get(str(number)) != kind:
                differences += 1
                print(difference, flush=True)
    print(", ".join(f"{count} {kind}" for kind, count in counts.most_common()))
    return 1 if differences else 0


if __name__ == "__main__":
    sys.exit(main())
