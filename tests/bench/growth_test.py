"""growth_test.py SIMULATE: the cases of the benchmark of growth are complete and valid, and a useless pair of runs is refused."""
import json
import sys
import tempfile
from pathlib import Path

from growth import DIMENSIONS, Cost, Growth, Pair, only_the_start, scaled, scenario_of, systems_without_case
from growth_cases import CASES, DoesNotApply, Json
from timing import run


def check_cases(simulate: Path, folder: Path) -> None:
    assert systems_without_case(CASES) == []
    assert systems_without_case([case for case in CASES if case.name != "flake/clocks"]) == ["flake"]
    growth = Growth(simulate, release=None, turns=1, smoke=True, only=[])
    for number, case in enumerate(CASES):
        scenarios = {"start": only_the_start(scenario_of(case))}
        for dimension in DIMENSIONS:
            sizes = growth.sizes(case, dimension)
            if not isinstance(sizes, DoesNotApply):
                scenarios[dimension] = sizes[1]
        for name, scenario in scenarios.items():
            (folder / f"{number}-{name}.json").write_text(json.dumps(scenario))
    run(simulate, "validate", *sorted(folder.iterdir()), folder=folder)


def check_flaws(simulate: Path, folder: Path) -> None:
    def cost(scenario: Json) -> Cost:
        (folder / "run.json").write_text(json.dumps(scenario))
        return Cost(1, 1, json.loads(run(simulate, "run", "run.json", "--json", accepted=(0, 1), folder=folder).output))

    def flaw(dimension: str, small: Json, large: Json) -> str:
        return Pair("test", dimension, simulate, small, large, [(cost(small), cost(large))]).flaw() or "none"

    system = {"protocol": "crdt-g-counter", "nodes": 3, "config": {"edit_until": "2s", "edit_interval": "10ms", "elements": 8}}
    small: Json = {"name": "test", "systems": [system], "duration": "3s"}
    large = scaled(small, ("duration", "systems.0.config.edit_until"), 10)
    assert flaw("duration", small, large) == "none"
    assert "the load has stopped" in flaw("duration", small, scaled(small, ("duration",), 10))
    assert "did not happen" in flaw("outage", small, large)
    assert "the same" in flaw("keys", small, scaled(small, ("systems.0.config.elements",), 10))
    assert "violation" in flaw("duration", small, large | {"systems": [system | {"mutant": "gossips-too-often"}]})


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        check_cases(Path(sys.argv[1]).resolve(), Path(scratch))
        check_flaws(Path(sys.argv[1]).resolve(), Path(scratch))
