"""MPI programs under Faultline, its baseline and SimGrid. Runs alternate between the three."""
import shutil
from dataclasses import dataclass
from pathlib import Path
from typing import Iterator

from costs import Costs
from ratios import PEERS, ratio
from timing import ROOT, WORK, Finished, NotMeasured, Row, run

# A message crosses two links, so it takes 10 us and 1 ns a byte, as with mpirun.
PLATFORM = """<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1">
  <cluster id="cluster" prefix="host" suffix="" radical="0-255" speed="1Gf" bw="1GBps" lat="5us"/>
</platform>
"""


@dataclass
class Job:
    source: Path
    ranks: int
    arguments: list[str]

    def text(self) -> str:
        return f"`mpirun -n {self.ranks} ./{self.source.stem} {' '.join(self.arguments)}`"


def jobs(smoke: bool) -> list[Job]:
    halo = ROOT / "examples/mpi/halo.c"
    traffic = PEERS / "traffic.c"
    if smoke:
        return [Job(halo, 4, ["2"]), Job(traffic, 4, ["sums", "2"]), Job(traffic, 4, ["ring", "2"])]
    return [Job(halo, 256, ["200"]), Job(traffic, 256, ["sums", "50"]), Job(traffic, 16, ["ring", "20"])]


def faultline_command(simulate: Path, job: Job, program: str) -> list[object]:
    run(simulate, "cc", "-O2", job.source, "-o", program)
    # The first run may build modules.
    run(simulate, "mpirun", "-n", 1, f"./{program}", *job.arguments)
    return [simulate, "mpirun", "-n", job.ranks, f"./{program}", *job.arguments]


def simgrid_command(job: Job, program: str) -> list[object]:
    run("smpicc", "-O2", job.source, "-o", program)
    (WORK / "cluster.xml").write_text(PLATFORM)
    settings = ["--cfg=smpi/simulate-computation:no", "--log=root.thresh:error"]
    return ["smpirun", "-np", job.ranks, "-platform", "cluster.xml", *settings, f"./{program}", *job.arguments]


def check_outputs(job: Job, sides: list[Finished]) -> None:
    outputs = {side.output for side in sides}
    if len(outputs) != 1 or "" in outputs:
        raise NotMeasured(f"the sides of {job.text()} should print one result, and print {sorted(outputs)}")


@dataclass
class SimGrid:
    costs: Costs

    def simgrid(self) -> Iterator[Row]:
        if shutil.which("smpirun") is None:
            raise NotMeasured("there is no smpirun; --help says what is needed")
        yield "job", "to SimGrid", "medians", "to the baseline", "medians"
        for job in jobs(self.costs.smoke):
            commands = [faultline_command(self.costs.simulate, job, "mpi-now"),
                        faultline_command(self.costs.baseline, job, "mpi-baseline"),
                        simgrid_command(job, "mpi-simgrid")]
            to_simgrid = []
            to_baseline = []
            for _ in range(self.costs.turns):
                now, baseline, peer = [run(*command) for command in commands]
                check_outputs(job, [now, baseline, peer])
                to_simgrid.append((now.seconds, peer.seconds))
                to_baseline.append((now.seconds, baseline.seconds))
            _, *baseline_cells = ratio("", "s", to_baseline)
            yield *ratio(job.text(), "s", to_simgrid), *baseline_cells
