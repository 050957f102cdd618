"""How the cost of an event grows with the duration, the length of an outage, the clients and the keys, in each stock system."""
import copy
import json
import math
import re
import statistics
import sys
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Iterator

from growth_cases import CASES, Case, DoesNotApply, Json, Paths
from ratios import ratio
from timing import ROOT, WORK, NotMeasured, Row, run_with_peak

TIMES = 10
MAX_GROWTH = 2
DIMENSIONS = ["duration", "outage", "clients", "keys"]
MIN_EVENTS = 20_000  # a smaller run is lengthened, because its cost would vanish in that of the start
MIN_SECONDS = 0.005  # less CPU time or memory than these is noise
MIN_BYTES = 1 << 20
MAX_NODES_AT_START = 300
MAX_SECONDS_TO_REPEAT = 3
TIMEOUT = 60
# A longer run with fewer times the events than this has run out of load.
MIN_TIMES_THE_EVENTS = 4
NANOSECONDS = {"s": 10**9, "ms": 10**6, "us": 10**3, "ns": 1}


def nanoseconds(duration: str) -> int:
    parts = re.fullmatch(r"(\d+)([a-z]+)", duration)
    assert parts, duration
    return int(parts[1]) * NANOSECONDS[parts[2]]


def places(value: Any, path: list[str]) -> Iterator[tuple[Json, str]]:
    """Each object that has the field at the end of the path, with the name of that field."""
    step, *rest = path
    if isinstance(value, list):
        for element in value if step == "*" else [value[int(step)]]:
            yield from places(element, rest)
    elif step in value and rest:
        yield from places(value[step], rest)
    elif step in value:
        yield value, step


def scaled(scenario: Json, paths: Paths, factor: int) -> Json:
    larger = copy.deepcopy(scenario)
    for path in paths:
        found = list(places(larger, path.split(".")))
        if not found:
            raise NotMeasured(f"{scenario['name']} has no {path}")
        for owner, name in found:
            value = owner[name]
            owner[name] = f"{nanoseconds(value) * factor}ns" if isinstance(value, str) else value * factor
    return larger


def without(scenario: Json, *names: str) -> Json:
    return {name: value for name, value in scenario.items() if name not in names}


def scenario_of(case: Case) -> Json:
    # Bounds and expectations are meant for the stock size.
    stock = json.loads((ROOT / f"scenarios/{case.scenario}.json").read_text())
    scenario = without(stock, "within", "requires", "promises", "expect", "captions")
    scenario.setdefault("quiet", f"{min(5 * 10**9, nanoseconds(scenario['duration']) // 2)}ns")
    for path, value in case.settings.items():
        *steps, name = path.split(".")
        owner: Any = scenario
        for step in steps:
            owner = owner[int(step)] if isinstance(owner, list) else owner.setdefault(step, {})
        owner[name] = copy.deepcopy(value)
    return scenario


def longer(case: Case, scenario: Json, factor: int) -> Json:
    assert not isinstance(case.load, DoesNotApply)
    return scaled(scenario, ("duration", "quiet", *case.load), factor)


def with_outage(scenario: Json, fault: Json) -> Json:
    """One fault for 60 % of the run. The rest grows with it, so that both sizes have the same mix of events."""
    tenth = nanoseconds(scenario["duration"]) // 10
    calm = without(scenario, "nemesis", "swarm", "core")
    return calm | {"faults": [fault | {"at": f"{tenth}ns", "for": f"{6 * tenth}ns"}], "quiet": f"{3 * tenth}ns"}


def only_the_start(scenario: Json) -> Json:
    """It loads the same modules, and ends at once. Setting up many nodes counts as work."""
    start = copy.deepcopy(without(scenario, "faults", "nemesis", "swarm", "core"))
    start.update(duration="1ns", quiet="0s")
    start["clients"] = [without(group, "from", "until") for group in start.get("clients", [])]
    for system in start["systems"]:
        if isinstance(system.get("nodes"), int):
            system["nodes"] = min(system["nodes"], MAX_NODES_AT_START)
    return start


def systems_without_case(cases: list[Case]) -> list[str]:
    def protocols(scenarios: Iterator[Json]) -> set[str]:
        return {system["protocol"] for scenario in scenarios for system in scenario.get("systems", [])}

    stock = protocols(json.loads(path.read_text()) for path in ROOT.glob("scenarios/*/*.json"))
    return sorted(stock - protocols(map(scenario_of, cases)))


@dataclass
class Cost:
    seconds: float
    peak: int  # bytes
    report: Json

    @property
    def events(self) -> int:
        return int(self.report["events"])


def cost_of(simulate: Path, scenario: Json) -> Cost:
    (WORK / "growth.json").write_text(json.dumps(scenario))
    finished, peak = run_with_peak("timeout", TIMEOUT, simulate, "run", "growth.json", "--json", accepted=(0, 1, 3))
    return Cost(finished.seconds, peak, json.loads(finished.output))


@dataclass
class Pair:
    """A scenario at two sizes, and their costs in each turn, beyond the cost of the start."""
    name: str
    dimension: str
    simulate: Path
    small: Json
    large: Json
    turns: list[tuple[Cost, Cost]] = field(default_factory=list)

    def measure(self) -> None:
        # Two starts, because the first may have to build a module or to read it from the disk.
        start = min((cost_of(self.simulate, only_the_start(self.small)) for _ in range(2)), key=lambda cost: cost.seconds)

        def beyond_start(scenario: Json) -> Cost:
            cost = cost_of(self.simulate, scenario)
            return Cost(max(cost.seconds - start.seconds, MIN_SECONDS), max(cost.peak - start.peak, MIN_BYTES), cost.report)

        self.turns.append((beyond_start(self.small), beyond_start(self.large)))

    def flaw(self) -> str | None:
        """Why the two runs say nothing about growth."""
        small, large = self.turns[0]
        for cost in (small, large):
            if cost.report["violation"]:
                return f"a violation of {cost.report['violation']}"
            if cost.report["verdict"] != "ok":
                return f"a run is {cost.report['verdict']}: {json.dumps(cost.report['undecided_by'])}"
            if self.dimension == "outage" and not cost.report["faults"]:
                return "the outage did not happen"
        if all(small.report[part] == large.report[part] for part in ("digest", "measures")):
            return "both runs are the same"
        if self.dimension in ("duration", "outage") and large.events < MIN_TIMES_THE_EVENTS * small.events:
            return f"the load has stopped: {small.events:,} and {large.events:,} events"
        return None

    def seconds_per_event(self, side: int) -> float:
        return statistics.median(turn[side].seconds / turn[side].events for turn in self.turns)

    def bytes_per_event(self, side: int) -> float:
        return statistics.median(turn[side].peak / turn[side].events for turn in self.turns)

    def time_growth(self) -> float:
        return self.seconds_per_event(1) / self.seconds_per_event(0)

    def memory_growth(self) -> float:
        return self.bytes_per_event(1) / self.bytes_per_event(0)

    def growth(self) -> float:
        return max(self.time_growth(), self.memory_growth())

    def grows(self) -> bool:
        return self.growth() > MAX_GROWTH

    def seconds(self) -> list[tuple[float, float]]:
        return [(large.seconds, small.seconds) for small, large in self.turns]

    def total_growth(self) -> float:
        return statistics.median(large / small for large, small in self.seconds())

    def row(self) -> Row:
        small, large = self.turns[0]
        return (f"`{self.name}`", self.dimension, f"{small.events:,} to {large.events:,}",
                f"{self.seconds_per_event(0) * 1e6:.1f} to {self.seconds_per_event(1) * 1e6:.1f}", f"{self.time_growth():.1f}",
                f"{self.bytes_per_event(0):,.0f} to {self.bytes_per_event(1):,.0f}", f"{self.memory_growth():.1f}")


HEADER = ("system", "ten times the", "events", "CPU µs an event", "growth", "peak bytes an event", "growth")


def remark(what: str, dimension: str, text: str) -> Row:
    return (what, dimension, text) + ("",) * (len(HEADER) - 3)


@dataclass
class Growth:
    simulate: Path
    release: Path | None
    turns: int
    smoke: bool
    only: list[str]  # parts of the names of cases; empty: all
    flaws: list[str] = field(default_factory=list)

    def long_enough(self, case: Case, scenario: Json, fault: Json | None = None) -> Json:
        if self.smoke or not case.may_lengthen or isinstance(case.load, DoesNotApply):
            return scenario
        events = cost_of(self.simulate, with_outage(scenario, fault) if fault else scenario).events
        return longer(case, scenario, math.ceil(MIN_EVENTS / events))

    def sizes(self, case: Case, dimension: str) -> tuple[Json, Json] | DoesNotApply:
        scenario = scenario_of(case)
        if dimension == "outage":
            if isinstance(case.outage, DoesNotApply):
                return case.outage
            small = self.long_enough(case, scenario, case.outage)
            return with_outage(small, case.outage), with_outage(longer(case, small, TIMES), case.outage)
        paths = {"duration": case.load, "clients": case.clients, "keys": case.keys}[dimension]
        if isinstance(paths, DoesNotApply):
            return paths
        small = self.long_enough(case, scenario)
        return small, longer(case, small, TIMES) if dimension == "duration" else scaled(small, paths, TIMES)

    def repeat(self, *pairs: Pair) -> None:
        for turn in range(self.turns):
            for pair in pairs:
                if len(pair.turns) <= turn:
                    pair.measure()

    def measured(self, case: Case, dimension: str) -> Pair | Row:
        """The pair, or a row that says why there is none."""
        try:
            sizes = self.sizes(case, dimension)
            if isinstance(sizes, DoesNotApply):
                return remark(f"`{case.name}`", dimension, f"does not apply: {sizes.reason}")
            pair = Pair(case.name, dimension, self.simulate, *sizes)
            pair.measure()
            flaw = pair.flaw()
        except NotMeasured as reason:
            flaw = str(reason).splitlines()[0]
        if flaw:
            self.flaws.append(f"{case.name}, {dimension}: {flaw}")
            return remark(f"`{case.name}`", dimension, f"**not measured**: {flaw}")
        # A short run is noisy, so a suspect gets all turns, unless it is too long for noise to matter.
        if pair.grows() and pair.turns[0][1].seconds < MAX_SECONDS_TO_REPEAT:
            self.repeat(pair)
        return pair

    def beside_release(self, what: str, pair: Pair) -> Iterator[Row]:
        sides = {"this build": pair}
        if self.release:
            sides["the release"] = Pair(pair.name, pair.dimension, self.release, pair.small, pair.large)
        self.repeat(*sides.values())
        for name, side in sides.items():
            _, growth, seconds = ratio(what, "s", side.seconds())
            yield remark(f"**{what}**", name, side.flaw() or f"{growth} times the CPU time: {seconds}")

    def offline_replica(self) -> Iterator[Row]:
        small = json.loads((ROOT / "tests/bench/offline.json").read_text())
        large = scaled(small, ("duration", "faults.0.for", "systems.0.config.edit_until"), 4)
        yield from self.beside_release("four times the partition of `offline.json`",
                                       Pair("offline.json", "partition", self.simulate, small, large))

    def worst_duration(self, pairs: list[Pair]) -> Iterator[Row]:
        # The worst of many single runs is mostly noise, so the worst few are measured again.
        others = [pair for pair in pairs if pair.dimension == "duration" and not pair.grows()]
        suspects = sorted(others, key=Pair.total_growth)[-5:]
        self.repeat(*suspects)
        if suspects:
            worst = max(suspects, key=Pair.total_growth)
            yield from self.beside_release(f"ten times the duration, the worst within twofold: `{worst.name}`", worst)

    def growth(self) -> Iterator[Row]:
        if missing := systems_without_case(CASES):
            raise NotMeasured(f"tests/bench/growth_cases.py has no case with {', '.join(missing)}")
        cases = [case for case in CASES if not self.only or any(word in case.name for word in self.only)]
        if not cases:
            raise NotMeasured(f"--only: expected a part of one of {', '.join(case.name for case in CASES)}")
        yield HEADER
        pairs = []
        for number, case in enumerate(cases, 1):
            for dimension in DIMENSIONS:
                result = self.measured(case, dimension)
                if isinstance(result, Pair):
                    pairs.append(result)
                row = result.row() if isinstance(result, Pair) else result
                print(f"speed: {number}/{len(cases)} {' | '.join(filter(None, row))}", file=sys.stderr)
                yield row
        if any(case.scenario.startswith("crdt/") for case in cases):
            yield from self.offline_replica()
        yield from self.worst_duration(pairs)
        growing = [f"`{pair.name}` ({pair.dimension}, {pair.growth():.1f})" for pair in pairs if pair.grows()]
        yield remark("**more than twofold**", "", ", ".join(growing) or "nothing")
