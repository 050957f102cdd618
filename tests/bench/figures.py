"""The tables of docs/project/figures-speed.md. Each yields its header, and then its rows."""
import json
import os
import re
import statistics
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Iterator

from servers import seconds_and_peak, steady_load
from timing import ROOT, WORK, NotMeasured, Row, run, run_with_peak

BENCH = ROOT / "tests/bench"
COST = ("load", "CPU time, memory")
PACE = "virtual seconds per CPU second"


def rounded(number: float) -> str:
    return f"{number:,.0f}" if number >= 10 else f"{number:#.2g}".rstrip(".")


def cost(*command: object, accepted: tuple[int, ...] = (0,)) -> str:
    finished, peak = run_with_peak(*command, accepted=accepted)
    return f"{rounded(finished.seconds)} s, {peak >> 20} MiB"


def matches(pattern: str, output: str) -> list:
    found = re.findall(pattern, output, re.MULTILINE)
    if not found:
        raise NotMeasured(f"expected {pattern} in\n{output}")
    return found


def seeds_per_second(simulate: Path, scenario: str, seeds: int, *settings: str, allow: str = "") -> float:
    options = [word for setting in settings for word in ("--set", setting)]
    if allow:
        options += ["--allow", allow]
    # A short sweep need not reach all that its scenario requires.
    sweep = run(simulate, "sweep", scenario, "--seeds", f"1..{seeds}", "--jobs", 1, "--json", *options, accepted=(0, 1, 3))
    report = json.loads(sweep.output)
    if report["failed"] > 0 or report["seeds"] != seeds:
        raise NotMeasured(f"{simulate} did not run all seeds of {scenario} to their end")
    return seeds / sweep.seconds


def broadcast_nodes() -> dict[str, Path]:
    """By language."""
    examples = ROOT / "examples/maelstrom"
    run("go", "build", "-o", "broadcast", examples / "broadcast.go")
    return {"Python": examples / "broadcast_retry.py", "Go": WORK / "broadcast"}


def broadcast_seconds(simulate: Path, node: Path, limit: int, flags: str) -> tuple[float, float]:
    """The virtual seconds of a test with its quiet time, and its CPU seconds."""
    test = run(simulate, "maelstrom", "test", "-w", "broadcast", "--bin", node, "--time-limit", limit, *flags.split())
    return limit + 15, test.seconds


@dataclass
class Figures:
    programs: Path
    release: Path | None
    turns: int
    smoke: bool

    @property
    def simulate(self) -> Path:
        return self.programs / "simulate"

    def size(self, full: int, smoke: int) -> int:
        return smoke if self.smoke else full

    def benchmark(self, name: str) -> str:
        return run(self.programs / f"bench_{name}", "--json", "--runs", 1, *(["--smoke"] if self.smoke else [])).output

    def script(self, name: str) -> list[object]:
        return ["env", f"SIMULATE={self.simulate}", "sh", BENCH / name]

    def machine(self) -> Iterator[Row]:
        models = re.findall(r"^model name\s*: (.*)", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
        yield "CPU", "cores", "build"
        yield models[0] if models else os.uname().machine, str(os.cpu_count()), run(self.simulate, "--version").output.strip()

    def seeds(self) -> Iterator[Row]:
        others = [self.release] if self.release else []
        sides = [self.simulate, *others]
        yield "scenario", "seeds per second", *map(str, others)
        for scenario, seeds in [("raft/nemesis", 60), ("kubernetes/nemesis", 15), ("storefront/three-regions", 5)]:
            for simulate in sides:
                seeds_per_second(simulate, scenario, 1)  # builds missing modules
            turns = [[seeds_per_second(simulate, scenario, self.size(seeds, 1)) for simulate in sides] for _ in range(self.turns)]
            yield f"`{scenario}`", *(rounded(statistics.median(side)) for side in zip(*turns))

    def runs(self) -> Iterator[Row]:
        yield COST
        for scenario, load in [("raft/partition --seed 7", "the demo, five servers for 30 s"),
                               ("broker/hundred-partitions", "a million records"),
                               ("swim/thousand", "1,000 members for 95 s")]:
            yield f"`{scenario}`: {load}", cost(self.simulate, "run", *scenario.split())

    def building(self) -> Iterator[Row]:
        with tempfile.TemporaryDirectory(dir=WORK) as clone:
            run("git", "clone", "--quiet", ROOT, clone)
            began = time.monotonic()
            demo = run("env", "CCACHE_DISABLE=1", "FAULTLINE_PRESET=release", "./faultline", "demo", folder=Path(clone))
            elapsed = time.monotonic() - began
        yield "wall-clock time", "CPU time"
        yield f"{elapsed:.0f} s", f"{demo.seconds:.0f} s"

    def servers(self) -> Iterator[Row]:
        virtual_seconds = self.size(60, 5)
        yield "example", PACE
        for example in ["redis/sentinel-replicas", "nats/kills", "etcd/linearizable", "postgres/synchronous-commit",
                        "zookeeper/later-power-loss"]:
            cpu_seconds, _ = seconds_and_peak(self.simulate, steady_load(example, virtual_seconds))
            yield f"`{example}`", rounded(virtual_seconds / cpu_seconds)

    def maelstrom(self) -> Iterator[Row]:
        nodes = broadcast_nodes()
        yield "node", PACE
        for language, flags in [("Python", "--node-count 3 --rate 10"), ("Go", "--node-count 3 --rate 10"),
                                ("Go", "--node-count 25 --rate 100 --latency 100")]:
            virtual_seconds, cpu_seconds = broadcast_seconds(self.simulate, nodes[language], self.size(20, 1), flags)
            yield f"{language}, `{flags}`", rounded(virtual_seconds / cpu_seconds)

    def checkers(self) -> Iterator[Row]:
        yield "history", "CPU time"
        seconds = [row["judge_s"] for row in map(json.loads, self.benchmark("objects").splitlines())]
        yield "set, queue, stack or priority queue", f"{rounded(min(seconds))} to {rounded(max(seconds))} s"
        judged = {row["setting"]: row["judge_s"] for row in json.loads(self.benchmark("transactions").splitlines()[-1])}
        for setting in ["list-append, 10 processes, 32 writes a key", "rw-register, 32 writes a key, limit 2 GiB"]:
            yield setting, f"{rounded(judged[setting])} s"

    def drill(self) -> Iterator[Row]:
        manifest = ROOT / os.environ.get("FAULTLINE_DATA", "../shared/data") / "platform/kubernetes/online-boutique.yaml"
        if not manifest.exists():
            raise NotMeasured(f"there is no {manifest} (see docs/project/test-data.md)")
        yield COST
        yield "Online Boutique: 12 workloads, with fixes", cost(self.simulate, "drill", manifest, "--jobs", 1, accepted=(0, 1))

    def services(self) -> Iterator[Row]:
        rate = self.size(7000, 100)
        yield COST
        yield f"50 services of 20 instances, {rate:,} client requests a second for 10 s", cost(*self.script("services.sh"), rate)

    def kubernetes(self) -> Iterator[Row]:
        nodes = self.size(500, 30)
        yield COST
        yield f"{nodes:,} nodes, {10 * nodes:,} pods", cost(*self.script("kubernetes.sh"), nodes)

    def cloud(self) -> Iterator[Row]:
        yield COST
        yield "40,000 instances on 20,000 hosts for a minute", cost(self.simulate, "run", BENCH / "cloud.json")

    def serverless(self) -> Iterator[Row]:
        day = cost(self.simulate, "run", BENCH / "serverless.json", "--set", f"duration={self.size(24, 1)}h")
        yield COST
        yield "a million invocations of 1,000 functions in a day", day

    def actors(self) -> Iterator[Row]:
        yield "program", "messages per CPU second"
        for program, actors, rate in matches(r"^(\S+): (\d+) actors, .* ([\d.]+) million", self.benchmark("actors")):
            yield f"`{program}`, {int(actors):,} actors", f"{rate} million"

    def text(self) -> Iterator[Row]:
        rows = {row["bench"]: row for row in map(json.loads, self.benchmark("crdt").splitlines())}
        yield "edits", "CPU time"
        for name, how in [("paper", "by one writer"), ("together", "by two concurrent writers"), ("scattered", "at random places")]:
            yield f"{rows[name]['edits']:,} {how}", f"{rounded(rows[name]['ms'])} ms"

    def mpi(self) -> Iterator[Row]:
        run(self.simulate, "cc", "-O2", ROOT / "examples/mpi/halo.c", "-o", "halo")
        command = f"mpirun -n {self.size(256, 4)} ./halo 200"
        yield "`examples/mpi/halo.c`", "CPU time"
        yield f"`{command}`", f"{rounded(run(self.simulate, *command.split()).seconds)} s"
