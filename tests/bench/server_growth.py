"""How the cost of a system call of a real server grows with the file, the log, the connections and the threads of load.c."""
import re
import statistics
from dataclasses import dataclass
from pathlib import Path
from typing import Iterator

from servers import one_system, run_of
from timing import ROOT, WORK, NotMeasured, Row, run, run_with_peak

TIMES = 10
MAX_GROWTH = 2


@dataclass(frozen=True)
class Load:
    what: str
    kind: str
    size: int
    nodes: int = 1
    behaviour: str = "linux-host"

    def scenario(self, size: int) -> Path:
        config = {"files": ["load"], "command": f"./load {self.kind} {size}", "behaviour": self.behaviour}
        return one_system(f"load-{size}", config, seconds=600, nodes=self.nodes)


LOADS = [Load("pages of a file that is written", "written-file", 2048),
         Load("pages of a file that is mapped", "mapped-file", 2048),
         Load("lines of output", "output", 5000),
         Load("lines of a log that is synced", "synced-log", 5000),
         Load("connections", "connections", 100, nodes=2),
         Load("connections of containers", "connections", 100, nodes=2, behaviour="docker"),
         Load("threads that wait for locks", "locking-threads", 100),
         Load("threads that wait for files", "reading-threads", 100),
         Load("threads that wait in `flock`", "flock-threads", 5)]


@dataclass
class Cost:
    seconds: float
    peak_bytes: int


def cost_of(simulate: Path, scenario: Path, turns: int) -> Cost:
    runs = [run_with_peak(*run_of(simulate, scenario)) for _ in range(turns)]
    return Cost(statistics.median(finished.seconds for finished, _ in runs), max(peak for _, peak in runs))


def calls_of(simulate: Path, load: Load, size: int) -> int:
    """It also shows that the work ends within the run."""
    run(*run_of(simulate, load.scenario(size)), "--trace", "load.jsonl")
    counts = re.findall(r'"text":"load: (\d+) calls', (WORK / "load.jsonl").read_text())
    if len(counts) != load.nodes:
        raise NotMeasured(f"load {load.kind} {size} has not ended")
    return sum(map(int, counts))


def server_growth(simulate: Path, turns: int, smoke: bool) -> Iterator[Row]:
    """The time of a run without load is subtracted. The memory is that of the largest process."""
    run("cc", "-O2", "-pthread", ROOT / "tests/bench/load.c", "-o", "load")
    yield "ten times the", "size", "µs a call", "growth", "peak in MiB", "bytes a call", "growth"
    growing = []
    for load in LOADS:
        size = max(1, load.size // TIMES) if smoke else load.size
        empty = cost_of(simulate, load.scenario(0), turns)
        times, peaks, shares = [], [], []
        for each in (size, TIMES * size):
            calls = calls_of(simulate, load, each)
            cost = cost_of(simulate, load.scenario(each), turns)
            times.append(max(cost.seconds - empty.seconds, 1e-3) / calls * 1e6)
            peaks.append(cost.peak_bytes >> 20)
            shares.append(cost.peak_bytes / calls)
        time_growth, memory_growth = times[1] / times[0], shares[1] / shares[0]
        if max(time_growth, memory_growth) > MAX_GROWTH:
            growing.append(load.what)
        yield (load.what, f"{size:,}", f"{times[0]:.0f} to {times[1]:.0f}", f"{time_growth:.2f}", f"{peaks[0]} to {peaks[1]}",
               f"{shares[0]:,.0f} to {shares[1]:,.0f}", f"{memory_growth:.2f}")
    yield f"**more than twofold:** {', '.join(growing) or 'none'}", *[""] * 6
