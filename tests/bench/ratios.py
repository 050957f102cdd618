"""Comparisons in which runs alternate between two sides. A ratio is the median of all turns, followed by their range."""
import json
import statistics
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Callable, Iterator

from timing import ROOT, WORK, NotMeasured, Row, run, run_with_peak

PEERS = ROOT / "tests/bench/peers"
HEADER = ("what", "ratio", "medians")


def ratio(what: str, unit: str, turns: list[tuple[float, float]]) -> Row:
    ratios = [above / below for above, below in turns]
    sides = " / ".join(f"{statistics.median(side):.4g}" for side in zip(*turns))
    return what, f"{statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})", f"{sides} {unit}"


@dataclass
class Ratios:
    programs: Path
    turns: int

    def compare(self, what: str, above: Callable[[], float], below: Callable[[], float]) -> Row:
        return ratio(what, "ns", [(above(), below()) for _ in range(self.turns)])

    def engine(self, workload: str) -> tuple[float, float]:
        """Nanoseconds an event, in Faultline and in the reference loop."""
        row = json.loads(run(self.programs / "bench_engine", "--json", "--runs", 1, "--only", workload).output)
        return row["ns_per_event"], row["floor_ns"]

    def event_ns(self, workload: str) -> float:
        return self.engine(workload)[0]

    def ns3(self) -> Iterator[Row]:
        def peer_ns(arguments: str, events: int, scheduler: str) -> float:
            return float(run(WORK / "ns3", scheduler, *arguments.split(), events).output)

        run("g++", "-O2", "-std=c++17", PEERS / "ns3.cc", "-lns3-core", "-o", "ns3")
        yield HEADER
        for workload, arguments in [("pingpong", "pingpong 2 1"), ("phold 1024x1", "phold 1024 1"),
                                    ("phold 65536x16", "phold 65536 16"), ("timers", "timers 1024 1")]:
            best = min(["PriorityQueue", "Heap", "Map"], key=partial(peer_ns, arguments, 500_000))
            yield self.compare(f"speed to ns-3 ({best}): {workload}",
                               partial(peer_ns, arguments, 2_000_000, best), partial(self.event_ns, workload))

    def loop(self) -> Iterator[Row]:
        yield HEADER
        for workload in ["pingpong", "phold 1024x1", "timers"]:
            yield ratio(f"time to the reference loop: {workload}", "ns", [self.engine(workload) for _ in range(self.turns)])

    def claims(self) -> Iterator[Row]:
        yield HEADER
        yield self.compare("Raft, an event with claims to without",
                           partial(self.event_ns, "raft5, 1 clients, claims"), partial(self.event_ns, "raft5, 1 clients"))

    def explore(self) -> Iterator[Row]:
        search = [self.programs / "simulate", "explore", "--jobs", 1, "--json"]
        run("spin", "-a", PEERS / "lamport.pml")
        run("cc", "-O2", "-w", "-DSAFETY", "-DNOREDUCE", "-DNOFAIR", "-DNOBOUNDCHECK", "-DNOCOMP", "-o", "pan", "pan.c")
        turns = []
        for _ in range(self.turns):
            ours = run(*search, PEERS / "lamport.json")
            spin = run(WORK / "pan", "-E", "-n", "-m100", "-w22")
            states = json.loads(ours.output)["states"]
            if f" {states} states, stored" not in spin.output:
                raise NotMeasured(f"explore has {states} states, so the two models differ\n{spin.output}")
            turns.append((ours.seconds, spin.seconds))
        yield HEADER
        yield ratio(f"`explore`, time to SPIN: {states:,} states", "s", turns)

        yield self.liveness()

        _, idle = run_with_peak(*search, "explore/raft-election", "--depth", 0, accepted=(0, 3))
        report, peak = run_with_peak(*search, "explore/raft-election", accepted=(0, 3))
        states = json.loads(report.output)["states"]
        yield "`explore`, bytes for a state of Raft", f"{(peak - idle) / states:.0f}", f"{states:,} states"

    def liveness(self) -> Row:
        """A token ring. `explore` checks the requests of all nodes, and SPIN those of one."""
        nodes = 15
        models = ROOT / "examples/liveness"
        includes = [f"-I{ROOT}", f"-I{self.programs.parent / 'include'}"]
        run("c++", "-std=c++23", "-O2", "-shared", "-fPIC", *includes, models / "models.cpp", "-o", "models.so")
        run("spin", f"-DN={nodes}", "-DWRONG=0", "-a", models / "ring.pml")
        run("cc", "-O2", "-w", "-DNFAIR=5", "-DNOREDUCE", "-DNOBOUNDCHECK", "-o", "pan", "pan.c")
        ring = {"name": "ring", "systems": [{"protocol": "ring", "nodes": nodes}], "duration": "1s"}
        (WORK / "ring.json").write_text(json.dumps(ring))
        turns = []
        for _ in range(self.turns):
            ours = run(self.programs / "simulate", "explore", "ring.json", "--load", "./models.so", "--liveness", "--json")
            spin = run(WORK / "pan", "-a", "-f", "-n", "-m4000000", "-w22")
            if "errors: 0" not in spin.output or "depth too small" in spin.output:
                raise NotMeasured(f"SPIN has not searched all states\n{spin.output}")
            turns.append((ours.seconds, spin.seconds))
        return ratio(f"`explore --liveness`, time to SPIN: {json.loads(ours.output)['states']:,} states", "s", turns)
