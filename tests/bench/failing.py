"""What a red sweep costs beside a green one: the same seeds of one scenario, with and without its bug."""
import json
import statistics
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Iterator

from costs import Costs
from timing import ROOT, WORK, NotMeasured, Row, run

# For each kind of claim, runs that fail after few events and after many.
MUTANTS = [("queue-expired-receipt-deletes", "always"), ("chain-dead-found-late", "always"), ("paxos-stale-promise", "always"),
           ("raft-votes-not-voters", "always"), ("ranges-lease-not-awaited", "always"),
           ("election-announced-forever", "eventually"), ("election-refusal-ignored", "eventually"),
           ("isr-change-sent-once", "eventually"),
           ("chain-read-unconfirmed", "history"), ("raft-lease-over-transfer", "history")]
SEEDS = [10, 100]
ONLY_FEW_SEEDS = ["isr-change-sent-once"]  # a hundred of its seeds would double the time of this part
COLUMNS = ["red to green", "red, s", "decisive events"]
LOCK = ROOT / "examples/protocol"


@dataclass
class Case:
    name: str
    kind: str
    scenario: Path
    cure: list[str]  # the settings that remove the bug
    source: Path | None = None  # of a user's module


def mutant_case(name: str, kind: str) -> Case:
    scenario = ROOT / f"scenarios/mutants/{name}.json"
    systems = json.loads(scenario.read_text())["systems"]
    return Case(name, kind, scenario, [f"systems.{i}.mutant=" for i, system in enumerate(systems) if system.get("mutant")])


@cache
def module_for(simulate: Path, source: Path) -> Path:
    """A module fits only the program whose headers it was compiled with: those of an installation, or of a build tree."""
    prefix = simulate.parents[1]
    module = WORK / f"{source.stem}{str(prefix).replace('/', '-')}.so"
    folders = [prefix / "include/faultline", prefix / "include", prefix.parent.parent]
    run("g++", "-std=c++23", "-O1", "-shared", "-fPIC", *(f"-I{folder}" for folder in folders), source, "-o", module)
    return module


@dataclass
class Measured:
    ratio: float
    seconds: float  # of the red sweep
    decisive: int  # events that its report names


def sweep(simulate: Path, case: Case, seeds: int, settings: list[str], verdict: str) -> tuple[float, int]:
    load = ["--load", module_for(simulate, case.source)] if case.source else []
    sets = [f"--set={setting}" for setting in ["requires=[]", *settings]]
    finished = run(simulate, "sweep", case.scenario, "--seeds", f"1..{seeds}", "--jobs", 1, "--json", *load, *sets, accepted=(0, 1))
    report = json.loads(finished.output)
    if report["verdict"] != verdict:
        raise NotMeasured(f"{case.name} with {seeds} seeds has the verdict {report['verdict']}, expected {verdict}")
    return finished.seconds, sum(len(group["decisive"]) for group in report["groups"])


def measure(simulate: Path, case: Case, seeds: int, turns: int) -> Measured:
    sweep(simulate, case, 2, case.cure, "ok")  # a build tree builds its modules on first use
    ratios, times = [], []
    for _ in range(turns):
        red, decisive = sweep(simulate, case, seeds, [], "violation")
        green, _ = sweep(simulate, case, seeds, case.cure, "ok")
        ratios.append(red / green)
        times.append(red)
    return Measured(statistics.median(ratios), statistics.median(times), decisive)


def totals(column: tuple[Measured, ...]) -> Row:
    ratios = [measured.ratio for measured in column]
    return (f"{statistics.median(ratios):.1f} ({max(ratios):.1f})", f"{sum(measured.seconds for measured in column):.2f}",
            str(sum(measured.decisive for measured in column)))


@dataclass
class Failing:
    costs: Costs

    def failing(self) -> Iterator[Row]:
        """The number of decisive events stands beside each ratio, because a search that finds nothing is cheap."""
        cases = [mutant_case(name, kind) for name, kind in MUTANTS]
        cases.append(Case("lock", "always", LOCK / "lock.json", ["network.duplicate=0%"], LOCK / "lock.cpp"))
        yield "bug", "claim", "seeds", *COLUMNS, *(f"baseline: {column}" for column in COLUMNS)
        for seeds in SEEDS[:1] if self.costs.smoke else SEEDS:
            rows = []
            for case in cases[:1] if self.costs.smoke else cases:
                if seeds > SEEDS[0] and case.name in ONLY_FEW_SEEDS:
                    continue
                # The baseline's red sweeps take most of the time, so it gets one turn.
                sides = [measure(self.costs.simulate, case, seeds, self.costs.turns), measure(self.costs.baseline, case, seeds, 1)]
                rows.append(sides)
                cells = [cell for side in sides for cell in (f"{side.ratio:.1f}", f"{side.seconds:.2f}", str(side.decisive))]
                yield f"`{case.name}`", case.kind, str(seeds), *cells
            yield "**median (worst); sums**", "", str(seeds), *(cell for column in zip(*rows) for cell in totals(column))
