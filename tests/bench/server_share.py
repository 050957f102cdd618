"""How much of the CPU time of a run of real servers is the programs' own user time. It needs perf and GNU time."""
from pathlib import Path

from timing import WORK, NotMeasured, run

OF_FAULTLINE = ("simulate", "faultline-machi")  # Linux cuts a name after 15 bytes


def server_share(simulate: Path, scenario: Path, *options: object) -> tuple[float, float]:
    """The CPU seconds of the whole run, and the user seconds of the traced programs.

    The kernel reports only the sum of all user time. Samples tell whose it is.
    """
    samples, times = WORK / "share.perf", WORK / "share.times"
    run("perf", "record", "--quiet", "--no-buildid", "-e", "cpu-clock:u", "-F", 1000, "-o", samples,
        "time", "-q", "-f", "%U %S", "-o", times,
        simulate.resolve(), "run", scenario.resolve(), "--allow", "/bin/sh", *options, accepted=(0, 3))
    user, system = map(float, times.read_text().split())
    names = run("perf", "script", "-i", samples, "-F", "comm").output.splitlines()
    of_programs = sum(name.strip() not in OF_FAULTLINE for name in names)
    if of_programs == 0:
        raise NotMeasured(f"perf has no sample of a program of {scenario}")
    return user + system, user * of_programs / len(names)
