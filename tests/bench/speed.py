#!/usr/bin/env python3
"""Measures Faultline beside its peers, in turns, and prints the ratios. Use an idle machine.

The peers are ns-3 and SPIN, the reference loop of floor.hpp, and the last release.
On Debian it needs libns3-dev, libgsl-dev, spin, time and git.
A ratio is the median of the ratios of all turns; the range of these follows it. Times are processor times.
"""
import argparse
import json
import os
import shutil
import statistics
import subprocess
import sys
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Callable

ROOT = Path(__file__).resolve().parents[2]
PEERS = ROOT / "tests/bench/peers"
WORK = ROOT / "build/speed"
RELEASE = "47324dfe"


@dataclass
class Finished:
    output: str
    seconds: float


def run(*command: object, accepted: tuple[int, ...] = (0,), folder: Path = WORK) -> Finished:
    words = [str(word) for word in command]
    if shutil.which(words[0]) is None:
        sys.exit(f"speed: there is no {words[0]}; --help says what is needed")
    child = subprocess.Popen(words, cwd=folder, stdout=subprocess.PIPE, text=True)
    assert child.stdout is not None
    output = child.stdout.read()
    _, status, usage = os.wait4(child.pid, 0)
    child.returncode = os.waitstatus_to_exitcode(status)
    if child.returncode not in accepted:
        sys.exit(f"{output}speed: {' '.join(words)} ended with {child.returncode}")
    return Finished(output, usage.ru_utime + usage.ru_stime)


def print_row(what: str, figure: str, aim: str, sides: str) -> None:
    print(f"| {what} | {figure} | {aim} | {sides} |", flush=True)


def print_ratio(what: str, aim: str, unit: str, turns: list[tuple[float, float]]) -> None:
    ratios = [above / below for above, below in turns]
    sides = " / ".join(f"{statistics.median(side):.4g}" for side in zip(*turns))
    print_row(what, f"{statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})", aim, f"{sides} {unit}")


def build_release() -> Path:
    """Only its program is built here. That builds each module when it first needs it."""
    source = WORK / RELEASE
    if not (source / "faultline").exists():
        run("git", "archive", f"--prefix={RELEASE}/", "--output", WORK / "release.tar", RELEASE, folder=ROOT)
        run("tar", "-xf", "release.tar")
    run("env", "FAULTLINE_PRESET=release", source / "faultline", "demo")
    return source / "build/release/bin/simulate"


@dataclass
class Bench:
    programs: Path
    release: Path | None
    turns: int

    def compare(self, what: str, aim: str, unit: str, above: Callable[[], float], below: Callable[[], float]) -> None:
        print_ratio(what, aim, unit, [(above(), below()) for _ in range(self.turns)])

    def engine(self, workload: str) -> tuple[float, float]:
        """Nanoseconds an event, in Faultline and in the reference loop."""
        row = json.loads(run(self.programs / "bench_engine", "--json", "--runs", 1, "--only", workload).output)
        return row["ns_per_event"], row["floor_ns"]

    def event_ns(self, workload: str) -> float:
        return self.engine(workload)[0]

    def ns3(self) -> None:
        def peer_ns(arguments: str, events: int, scheduler: str) -> float:
            return float(run(WORK / "ns3", scheduler, *arguments.split(), events).output)

        run("g++", "-O2", "-std=c++17", PEERS / "ns3.cc", "-lns3-core", "-o", "ns3")
        for workload, arguments, aim in [("pingpong", "pingpong 2 1", 2), ("phold 1024x1", "phold 1024 1", 1.5),
                                         ("phold 65536x16", "phold 65536 16", 2), ("timers", "timers 1024 1", 4)]:
            best = min(["PriorityQueue", "Heap", "Map"], key=partial(peer_ns, arguments, 500_000))
            self.compare(f"speed to ns-3 ({best}): {workload}", f"≥ {aim}", "ns",
                         partial(peer_ns, arguments, 2_000_000, best), partial(self.event_ns, workload))

    def loop(self) -> None:
        for workload, aim in [("pingpong", 1.5), ("phold 1024x1", 1.1), ("timers", 1.1)]:
            turns = [self.engine(workload) for _ in range(self.turns)]
            print_ratio(f"time to the reference loop: {workload}", f"≤ {aim}", "ns", turns)

    def claims(self) -> None:
        self.compare("Raft, an event with claims to without", "≤ 1.3", "ns",
                     partial(self.event_ns, "raft5, 1 clients, claims"), partial(self.event_ns, "raft5, 1 clients"))

    def seeds(self) -> None:
        def per_second(simulate: Path, scenario: str, seeds: int) -> float:
            # A short sweep need not reach all that its scenario requires.
            sweep = run(simulate, "sweep", scenario, "--seeds", f"1..{seeds}", "--jobs", 1, "--json", accepted=(0, 1, 3))
            report = json.loads(sweep.output)
            if report["failed"] > 0 or report["seeds"] != seeds:
                sys.exit(f"speed: {simulate} did not run all seeds of {scenario} to their end")
            return seeds / sweep.seconds

        ours = self.programs / "simulate"
        release = self.release or build_release()
        for scenario, seeds in [("raft/nemesis", 100), ("kubernetes/nemesis", 25), ("storefront/three-regions", 8)]:
            for simulate in (ours, release):
                per_second(simulate, scenario, 1)  # builds missing modules
            self.compare(f"seeds a second to {RELEASE}: `{scenario}`", "≥ 2", "a second",
                         partial(per_second, ours, scenario, seeds), partial(per_second, release, scenario, seeds))

    def explore(self) -> None:
        search = [self.programs / "simulate", "explore", "--jobs", 1, "--json"]
        run("spin", "-a", PEERS / "lamport.pml")
        run("cc", "-O2", "-w", "-DSAFETY", "-DNOREDUCE", "-DNOFAIR", "-DNOBOUNDCHECK", "-DNOCOMP", "-o", "pan", "pan.c")
        turns = []
        for _ in range(self.turns):
            ours = run(*search, PEERS / "lamport.json")
            spin = run(WORK / "pan", "-E", "-n", "-m100", "-w22")
            states = json.loads(ours.output)["states"]
            if f" {states} states, stored" not in spin.output:
                sys.exit(f"{spin.output}speed: explore has {states} states, so the two models differ")
            turns.append((ours.seconds, spin.seconds))
        print_ratio(f"`explore`, time to SPIN: {states:,} states", "≤ 0.8", "s", turns)

        # The peak of a child of this interpreter would be at least that of the interpreter.
        def raft(*bounds: object) -> tuple[int, int]:
            report = run("time", "-q", "-f", "%M", "-o", "peak", *search, "explore/raft-election", *bounds, accepted=(0, 3))
            return int((WORK / "peak").read_text()) * 1024, json.loads(report.output)["states"]

        idle, _ = raft("--depth", 0)
        peak, states = raft()
        print_row("`explore`, bytes for a state of Raft", f"{(peak - idle) / states:.0f}", "≤ 200", f"{states:,} states")

    def growth(self) -> None:
        def costs(*scenarios: str) -> dict[str, tuple[float, float]]:
            lines = run(self.programs / "bench_growth", "--json", "--runs", 1, *scenarios, folder=ROOT).output.splitlines()
            return {row["scenario"]: (row["seconds_longer"], row["seconds"]) for row in map(json.loads, lines)}

        # The worst of many single runs is mostly noise, so the worst three are measured again.
        first = costs()
        suspects = sorted(first, key=lambda name: first[name][0] / first[name][1])[-3:]
        turns = [costs(*suspects) for _ in range(self.turns)]
        worst = max(suspects, key=lambda name: statistics.median(turn[name][0] / turn[name][1] for turn in turns))
        print_ratio(f"ten times the duration, worst: `{worst}`", "≤ 12", "s", [turn[worst] for turn in turns])


PARTS = {part.__name__: part for part in (Bench.ns3, Bench.loop, Bench.claims, Bench.seeds, Bench.explore, Bench.growth)}


def main() -> None:
    parser = argparse.ArgumentParser(prog="./faultline speed", description=__doc__)
    parser.add_argument("parts", nargs="*", metavar="PART", help=f"of {', '.join(PARTS)}; default: all")
    parser.add_argument("--turns", type=int, default=5, help="default: 5")
    parser.add_argument("--build", type=Path, default=ROOT / "build/release", help="the build to measure")
    parser.add_argument("--release", type=Path, help=f"the simulate of {RELEASE}; default: built from git's history in build/speed")
    options = parser.parse_args()
    if options.turns < 1:
        parser.error("--turns: expected at least 1")
    for part in options.parts:
        if part not in PARTS:
            parser.error(f"there is no part {part}, expected one of {', '.join(PARTS)}")
    WORK.mkdir(parents=True, exist_ok=True)
    bench = Bench(options.build.resolve() / "bin", options.release and options.release.resolve(), options.turns)
    print_row("what", "figure", "aim", "from")
    print_row("---", "---", "---", "---")
    for part in options.parts or PARTS:
        PARTS[part](bench)


if __name__ == "__main__":
    main()
