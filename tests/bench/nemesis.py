#!/usr/bin/env python3
"""Counts the mutants that the ready-made nemesis catches, beside a baseline of one partition and one crash.

The scenarios are what a user writes first: default settings, and nothing that aims at a mutant. Each is also run without a mutant,
for as long, and must hold. Otherwise a violation would say nothing about the mutant. The time of a catch includes the sweep's
search for the decisive event.
"""
import argparse
import json
import resource
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Optional

Json = dict[str, Any]

KV_CLIENTS = [{"count": 3, "think": "20ms"}]
SAGA_SERVICES = [{"name": name, "protocol": "saga-service", "nodes": 1} for name in ("stock", "payment", "shipping")]
SETUPS: dict[str, Json] = {
    "raft": {"systems": [{"protocol": "raft", "nodes": 5}], "clients": KV_CLIENTS},
    "paxos": {"systems": [{"protocol": "paxos", "nodes": 5}], "clients": KV_CLIENTS},
    "gossip": {"systems": [{"protocol": "gossip", "nodes": 5}], "clients": KV_CLIENTS},
    "saga": {"systems": [{"protocol": "saga", "nodes": 1}, *SAGA_SERVICES], "clients": [{"count": 3, "think": "50ms"}]},
    "crdt-or-set": {"systems": [{"protocol": "crdt-or-set", "nodes": 5}]},
}
FAULTS: dict[str, Json] = {
    "baseline": {"faults": [{"at": "3s", "for": "3s", "partition": "any"}, {"at": "8s", "for": "2s", "crash": "any"}]},
    "default": {"nemesis": "default"},
}


@dataclass
class Catch:
    seed: int
    claim: str
    cpu_seconds: float


def children_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


@dataclass
class Bench:
    simulate: str
    budget: float
    work: Path

    def report_of(self, *arguments: str) -> Json:
        done = subprocess.run([self.simulate, *arguments, "--json"], capture_output=True, text=True, check=False)
        if done.returncode not in (0, 1, 3):
            sys.exit(f"simulate {' '.join(arguments)}: exit {done.returncode}: {done.stderr}")
        return json.loads(done.stdout)

    def hunt(self, scenario: Path, mutant: str) -> Optional[Catch]:
        """Sweeps in batches, because --time-limit counts wall-clock time. The last batch can end beyond the budget."""
        start = children_cpu_seconds()
        seeds, batch = 0, 10
        while True:
            report = self.report_of("sweep", str(scenario), f"--set=systems.0.mutant={json.dumps(mutant)}", "--jobs=1",
                                    "--stop-after=1", f"--seeds={seeds + 1}..{seeds + batch}")
            spent = children_cpu_seconds() - start
            if report["failures"]:
                return Catch(seed=report["failures"][0]["seed"], claim=report["failures"][0]["claim"], cpu_seconds=spent)
            if spent >= self.budget:
                return None
            seeds += batch
            batch = min(4 * seeds, 1 + int(seeds * (self.budget - spent) / spent))

    def measure(self, protocol: str, faults: str) -> list[bool]:
        """Whether each mutant is caught within the budget."""
        scenario = self.work / f"{protocol}-{faults}.json"
        scenario.write_text(json.dumps({"name": protocol, "duration": "20s"} | SETUPS[protocol] | FAULTS[faults]))
        if false_alarm := self.hunt(scenario, ""):
            sys.exit(f"{faults}: {protocol} violates {false_alarm.claim} without a mutant, in seed {false_alarm.seed}")
        caught = []
        for mutant in self.report_of("describe", protocol)["mutants"]:
            catch = self.hunt(scenario, mutant["name"])
            caught.append(catch is not None and catch.cpu_seconds <= self.budget)
            result = f"seed {catch.seed}, {catch.cpu_seconds:.2f} s, {catch.claim}" if catch else "missed"
            print(f"{faults} {protocol} {mutant['name']}: {result}", file=sys.stderr, flush=True)
        return caught


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("simulate")
    parser.add_argument("--seconds", type=float, default=10, help="CPU seconds for each mutant")
    parser.add_argument("--protocols", nargs="+", choices=SETUPS, default=list(SETUPS))
    parser.add_argument("--faults", nargs="+", choices=FAULTS, default=list(FAULTS))
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as work:
        bench = Bench(options.simulate, options.seconds, Path(work))
        for faults in options.faults:
            caught = {protocol: bench.measure(protocol, faults) for protocol in options.protocols}
            caught["all"] = [each for results in caught.values() for each in results]
            print(f"{faults}: " + ", ".join(f"{name} {sum(each)} of {len(each)}" for name, each in caught.items()), flush=True)


if __name__ == "__main__":
    main()
