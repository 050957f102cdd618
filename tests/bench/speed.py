#!/usr/bin/env python3
"""Measures Faultline, and prints the tables of docs/project/figures-speed.md. Use an idle machine.

It needs GNU time, Go, the programs of examples/servers, and the test data.
On Debian, the part ns3 also needs libns3-dev and libgsl-dev, explore needs spin, tracer needs linux-perf, and window needs xvfb.
The part mapped needs python3-lmdb and golang-github-coreos-bbolt-dev, and idle needs rabbitmq-server, zookeeper and mongod.
The part simgrid needs libsimgrid-dev, and package measures what ./faultline package has made.
A part that cannot be measured does not stop the others, and makes the exit code 1.
"""
import argparse
import re
import sys
from pathlib import Path
from typing import Iterable

from costs import BASELINE, Costs
from failing import Failing
from figures import Figures
from growth import Growth
from ratios import Ratios
from simgrid import SimGrid
from timing import ROOT, WORK, NotMeasured, Row

PAGE = ROOT / "docs/project/figures-speed.md"
# The methods of Figures, and their sections of the page.
HEADINGS = {"machine": "The machine", "seeds": "Sweeps", "runs": "Runs", "building": "Building", "servers": "Real servers",
            "maelstrom": "Maelstrom nodes", "checkers": "History checkers", "drill": "Drill", "services": "Services",
            "kubernetes": "Kubernetes", "cloud": "Cloud", "serverless": "Serverless functions", "actors": "Actors",
            "text": "Replicated text", "mpi": "MPI"}
USUAL = [part for part in HEADINGS if part != "building"]
RATIOS = ["ns3", "explore", "loop", "claims", "growth"]
COSTS = ["sweeps", "package", "growth", "server_growth", "server_seeds", "tracer", "server_memory", "mapped", "idle",
         "high_rate", "viewer", "window"]


def markdown(rows: Iterable[Row]) -> str:
    header, *body = rows
    return "".join(f"| {' | '.join(row)} |\n" for row in [header, ["---"] * len(header), *body])


def update_page(heading: str, table: str) -> None:
    page = PAGE.read_text()
    section = re.search(rf"^## {heading}\n(?:(?![|#]).*\n)*((?:\|.*\n)+)", page, re.MULTILINE)
    if section is None:
        sys.exit(f"speed: {PAGE} has no table under the heading {heading}")
    PAGE.write_text(page[:section.start(1)] + table + page[section.end(1):])


def read_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./faultline speed", description=__doc__)
    parser.add_argument("parts", nargs="*", metavar="PART",
                        help=f"default: {', '.join(USUAL)}. Only on request: building, failing, simgrid; "
                             f"the ratios {', '.join(RATIOS)}; and costs, which stands for {', '.join(COSTS)}")
    parser.add_argument("--cold-build", action="store_true", help="add the part building: the demo in a clone, without ccache")
    parser.add_argument("--turns", type=int, default=3, help="repetitions of each sweep and ratio; default: 3")
    parser.add_argument("--build", type=Path, default=ROOT / "build/release", help="the build to measure")
    parser.add_argument("--release", type=Path,
                        help="another simulate, which the parts seeds and growth measure too. It is also the baseline of the "
                             f"costs, for which commit {BASELINE} is built otherwise")
    parser.add_argument("--only", action="append", default=[], metavar="SYSTEM",
                        help="the part growth measures only the cases with this in their name. You can repeat this option")
    purpose = parser.add_mutually_exclusive_group()
    purpose.add_argument("--update", action="store_true", help="also write the tables into the page, except those of ratios")
    purpose.add_argument("--smoke", action="store_true", help="shorten the long loads, to test this script")
    options = parser.parse_args()
    if options.turns < 1:
        parser.error("--turns: expected at least 1")
    known = dict.fromkeys([*HEADINGS, *RATIOS, "costs", *COSTS, "failing", "simgrid"])
    for part in options.parts:
        if part not in known:
            parser.error(f"there is no part {part}, expected one of {', '.join(known)}")
    options.parts = [part for word in options.parts for part in (COSTS if word == "costs" else [word])]
    return options


def main() -> int:
    options = read_options()
    WORK.mkdir(parents=True, exist_ok=True)
    programs = options.build.resolve() / "bin"
    figures = Figures(programs, options.release and options.release.resolve(), options.turns, options.smoke)
    ratios = Ratios(programs, options.turns)
    costs = Costs(figures.simulate, figures.release, options.turns, options.smoke)
    growth = Growth(figures.simulate, figures.release, options.turns, options.smoke, options.only)
    sources = [figures, ratios, costs, Failing(costs), SimGrid(costs), growth]
    status = 0
    for part in (options.parts or USUAL) + (["building"] if options.cold_build else []):
        print(f"speed: measuring {part}", file=sys.stderr)
        source = next(source for source in sources if hasattr(source, part))
        try:
            table = markdown(getattr(source, part)())
        except NotMeasured as reason:
            print(f"speed: {part} was not measured: {reason}", file=sys.stderr)
            status = 1
            continue
        print(f"## {HEADINGS.get(part, part)}\n\n{table}", flush=True)
        if options.update and part in HEADINGS:
            update_page(HEADINGS[part], table)
    for flaw in growth.flaws:
        print(f"speed: growth was not measured for {flaw}", file=sys.stderr)
        status = 1
    return status


if __name__ == "__main__":
    sys.exit(main())
