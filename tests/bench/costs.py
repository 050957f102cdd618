"""Where a user's CPU time goes, each beside its baseline. Runs alternate between the two sides."""
import shutil
import statistics
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import cached_property, partial
from pathlib import Path
from typing import Callable, Iterator

from figures import broadcast_nodes, broadcast_seconds, seeds_per_second
from idle import IDLE_SERVERS, idle_minute_in_node, idle_minute_natively
from ratios import HEADER, ratio
from server_growth import server_growth
from servers import one_system, plain_copy, run_of, seconds_and_peak, server_share, steady_load
from timing import ROOT, WORK, NotMeasured, Row, run
from window import idle_share, seconds_to_open

BASELINE = "6dc60fee"  # release 0.4.0
NEMESES = sorted(f"{path.parent.name}/nemesis" for path in ROOT.glob("scenarios/*/nemesis.json"))
SERVERS = ["redis/sentinel-replicas", "etcd/linearizable", "postgres/synchronous-commit"]

Turns = list[tuple[float, float]]


def summary(what: str, unit: str, by_scenario: dict[str, Turns]) -> Iterator[Row]:
    """A row for each scenario, the greatest ratio first, and one for all."""
    medians = {scenario: statistics.median(above / below for above, below in turns) for scenario, turns in by_scenario.items()}
    for scenario in sorted(medians, key=medians.__getitem__, reverse=True):
        yield ratio(f"`{scenario}`", unit, by_scenario[scenario])
    values = medians.values()
    yield f"**{what}**", f"{statistics.median(values):.2f} ({min(values):.2f} to {max(values):.2f})", f"{len(values)} systems"


@dataclass
class Costs:
    simulate: Path
    release: Path | None
    turns: int
    smoke: bool

    @cached_property
    def baseline(self) -> Path:
        if self.release:
            return self.release
        clone = WORK / BASELINE
        if not clone.exists():
            run("git", "cat-file", "-e", BASELINE, folder=ROOT)
            run("git", "clone", "--quiet", "--no-checkout", ROOT, clone)
        run("git", "checkout", "--quiet", BASELINE, folder=clone)
        run("env", "FAULTLINE_PRESET=release", "./faultline", "build", folder=clone)
        return clone / "build/release/bin/simulate"

    def alternate(self, above: Callable[[], float], below: Callable[[], float]) -> Turns:
        return [(above(), below()) for _ in range(self.turns)]

    def seeds_of_a_second(self, scenario: str) -> int:
        if self.smoke:
            return 1
        estimate = seeds_per_second(self.simulate, scenario, 10)
        return max(10, round(estimate))

    def sweeps(self) -> Iterator[Row]:
        def milliseconds(scenario: str, seeds: int, *settings: str) -> float:
            return 1000 / seeds_per_second(self.simulate, scenario, seeds, "requires=[]", *settings)

        turns = {}
        for scenario in NEMESES:
            sweep = partial(milliseconds, scenario, self.seeds_of_a_second(scenario))
            turns[scenario] = self.alternate(sweep, partial(sweep, 'checks=["clients.progress"]'))
        yield HEADER
        yield from summary("a sweep with claims to one without", "ms a seed", turns)

    def package(self) -> Iterator[Row]:
        archives = list(ROOT.glob("build/package/faultline-*.tar.gz"))
        if not archives:
            raise NotMeasured("there is no package; ./faultline package makes it")
        unpacked = WORK / "package"
        shutil.rmtree(unpacked, ignore_errors=True)
        unpacked.mkdir()
        run("tar", "-xzf", max(archives, key=lambda path: path.stat().st_mtime), "--strip-components", 1, folder=unpacked)
        packaged = unpacked / "bin/simulate"
        turns = {}
        for scenario in NEMESES:
            seeds = self.seeds_of_a_second(scenario)
            turns[scenario] = self.alternate(partial(seeds_per_second, packaged, scenario, seeds),
                                             partial(seeds_per_second, self.baseline, scenario, seeds))
        versions = " to ".join(run(side, "--version").output.strip() for side in (packaged, self.baseline))
        yield HEADER
        yield from summary(f"the package: {versions}", "seeds a second", turns)

    def viewer(self) -> Iterator[Row]:
        def seconds(command: str, *options: str) -> float:
            return run(self.simulate, command, "services/retry-storm", *options, accepted=(0, 1)).seconds

        turns = self.alternate(partial(seconds, "view", "--screenshot", "storm.png"), partial(seconds, "run"))
        yield HEADER
        yield ratio("`view services/retry-storm --screenshot` to its run", "s", turns)

    def window(self) -> Iterator[Row]:
        million = [str(ROOT / "tests/bench/million-events.json"), *(["--set", "duration=10s"] if self.smoke else [])]

        def screenshot_seconds() -> float:
            return run(self.simulate, "view", *million, "--screenshot", "million.png").seconds

        yield HEADER
        turns = self.alternate(partial(seconds_to_open, self.simulate, *million), screenshot_seconds)
        yield ratio("opening a million events in the window, to their screenshot", "s", turns)
        turns = [(100 * idle_share(self.simulate, "raft/partition", 1 if self.smoke else 10), 1.0) for _ in range(self.turns)]
        yield ratio("an idle window to 1 % of a core", "%", turns)

    def server_seeds(self) -> Iterator[Row]:
        def rate(simulate: Path, example: str, *settings: str) -> float:
            return seeds_per_second(simulate, str(plain_copy(example)), 1 if self.smoke else 5, *settings, allow="/bin/sh")

        yield HEADER
        for example in SERVERS:
            shortcuts = ["ends_when_decided=true"]
            if example.startswith("postgres/"):
                shortcuts.append("systems.0.config.reuse=setup")
            turns = self.alternate(partial(rate, self.simulate, example, *shortcuts), partial(rate, self.baseline, example))
            yield ratio(f"`{example}` with `ends_when_decided` and `reuse`, to the baseline", "seeds a second", turns)

    def sides(self) -> list[tuple[str, Path]]:
        return [("this build", self.simulate), ("the baseline", self.baseline)]

    def beside_baseline(self, what: str, measure: Callable[[Path], tuple[float, float]]) -> Iterator[Row]:
        turns = [[measure(simulate) for _, simulate in self.sides()] for _ in range(self.turns)]
        for (name, _), of_side in zip(self.sides(), zip(*turns)):
            yield ratio(f"{what}, in {name}", "s", list(of_side))

    def tracer(self) -> Iterator[Row]:
        yield HEADER
        for example in SERVERS:
            scenario = steady_load(example, 5 if self.smoke else 60)
            what = f"`{example}`: CPU time to the programs' user time"
            yield from self.beside_baseline(what, partial(server_share, scenario=scenario))

    def server_growth(self) -> Iterator[Row]:
        return server_growth(self.simulate, self.turns, self.smoke)

    def mapped(self) -> Iterator[Row]:
        def seconds(command: str, simulate: Path) -> float:
            scenario = one_system("commits", {"files": ["stores/commits.py", "stores/bolt"], "command": command}, seconds=10)
            return run(*run_of(simulate, scenario)).seconds

        def both(above: str, below: str, simulate: Path) -> tuple[float, float]:
            return seconds(above, simulate), seconds(below, simulate)

        shutil.copytree(ROOT / "tests/bench/stores", WORK / "stores", dirs_exist_ok=True)
        run("env", "GO111MODULE=off", "GOPATH=/usr/share/gocode", "go", "build", "bolt.go", folder=WORK / "stores")
        yield HEADER
        stores = [("a mapped file to an unmapped one", "python3 -S commits.py plain", "mapped", "written"),
                  ("LMDB with `MDB_WRITEMAP` to without", "python3 commits.py lmdb", "mapped", "written"),
                  ("a large store of bbolt to a small one", "./bolt", "large", "small")]
        for what, program, above, below in stores:
            yield from self.beside_baseline(f"200 commits: {what}", partial(both, f"{program} {above}", f"{program} {below}"))

    def idle(self) -> Iterator[Row]:
        """One turn, since the real minute takes a minute."""
        with ThreadPoolExecutor(len(IDLE_SERVERS)) as pool:
            natively = list(pool.map(idle_minute_natively, IDLE_SERVERS))
        yield HEADER
        for server, native in zip(IDLE_SERVERS, natively):
            for name, simulate in self.sides():
                turn = idle_minute_in_node(simulate, server), native
                yield ratio(f"an idle minute of {server} in {name}, to a native one", "s", [turn])

    def server_memory(self) -> Iterator[Row]:
        seconds = 2 if self.smoke else 30
        yield HEADER
        for name, simulate in self.sides():
            _, longer = seconds_and_peak(simulate, steady_load(SERVERS[0], 10 * seconds))
            _, shorter = seconds_and_peak(simulate, steady_load(SERVERS[0], seconds))
            yield ratio(f"memory of {name} at ten times the duration of `{SERVERS[0]}`", "MiB", [(longer, shorter)])

    def high_rate(self) -> Iterator[Row]:
        """Maelstrom runs in real time, so its side is the virtual time."""
        limit = 1 if self.smoke else 10
        yield HEADER
        for language, node in broadcast_nodes().items():
            for name, simulate in self.sides():
                turns = [broadcast_seconds(simulate, node, limit, "--node-count 3 --rate 1000") for _ in range(self.turns)]
                yield ratio(f"{language} nodes at `--rate 1000` in {name}: virtual time to CPU time", "s", turns)
