"""Loads for the examples of real servers, and what they cost."""
import json
import os
import shutil
import subprocess
import time
from pathlib import Path

from timing import ROOT, WORK, NotMeasured, run

EXAMPLES = ROOT / "examples/servers"
OF_FAULTLINE = ("simulate", "faultline-machi")  # Linux cuts a name after 15 bytes


def plain_copy(example: str) -> Path:
    """Without `behaviour`, which the baseline does not know."""
    shutil.copytree(EXAMPLES, WORK / "servers", dirs_exist_ok=True)
    copy = WORK / f"servers/{example}.json"
    scenario = json.loads(copy.read_text())
    for system in scenario["systems"]:
        system["config"].pop("behaviour", None)
    copy.write_text(json.dumps(scenario))
    return copy


def steady_load(example: str, seconds: int) -> Path:
    """A copy of the example without faults, with 20 operations a second until its end."""
    source = plain_copy(example)
    if example.startswith("nats/"):
        run("env", "GO111MODULE=off", "GOPATH=/usr/share/gocode", "go", "build", "client.go", folder=source.parent)
    scenario = json.loads(source.read_text())
    del scenario["nemesis"], scenario["clients"][0]["think"]
    scenario["clients"][0].update(count=3, interval="150ms")
    scenario.update(duration=f"{seconds}s", quiet="0s", within={})
    steady = source.with_stem(f"{source.stem}-{seconds}s")
    steady.write_text(json.dumps(scenario))
    return steady


def one_system(name: str, config: dict[str, object], seconds: int, nodes: int = 1) -> Path:
    """A scenario without faults, whose commands may end with 0."""
    system = {"protocol": "servers", "nodes": nodes, "config": {"on_exit": "done", **config}}
    scenario = WORK / f"{name}.json"
    scenario.write_text(json.dumps({"name": name, "duration": f"{seconds}s", "quiet": "0s", "systems": [system]}))
    return scenario


def run_of(simulate: Path, scenario: Path) -> list[str]:
    return [str(simulate), "run", str(scenario), "--allow", "/bin/sh"]


def server_share(simulate: Path, scenario: Path) -> tuple[float, float]:
    """The CPU seconds of the whole run, and the user seconds of the traced programs.

    The kernel reports only the sum of all user time. Samples tell whose it is.
    """
    samples, times = WORK / "share.perf", WORK / "share.times"
    run("perf", "record", "--quiet", "--no-buildid", "-e", "cpu-clock:u", "-F", 1000, "-o", samples,
        "time", "-q", "-f", "%U %S", "-o", times, *run_of(simulate, scenario), accepted=(0, 3))
    user, system = map(float, times.read_text().split())
    names = run("perf", "script", "-i", samples, "-F", "comm").output.splitlines()
    of_programs = sum(name.strip() not in OF_FAULTLINE for name in names)
    if of_programs == 0:
        raise NotMeasured(f"perf has no sample of a program of {scenario}")
    return user + system, user * of_programs / len(names)


def seconds_and_peak(simulate: Path, scenario: Path) -> tuple[float, float]:
    """The CPU seconds of a run, and the peak in MiB of `simulate` alone. That of wait4 may be a server's."""
    child = subprocess.Popen(run_of(simulate, scenario), cwd=WORK, stdout=subprocess.DEVNULL)
    peak_kib = 0
    while True:
        ended, status, usage = os.wait4(child.pid, os.WNOHANG)
        if ended:
            break
        for line in Path(f"/proc/{child.pid}/status").read_text().splitlines():
            if line.startswith("VmHWM"):
                peak_kib = int(line.split()[1])
        time.sleep(0.02)
    child.returncode = os.waitstatus_to_exitcode(status)
    if child.returncode not in (0, 3):
        raise NotMeasured(f"the run of {scenario} ended with {child.returncode}")
    return usage.ru_utime + usage.ru_stime, peak_kib / 1024
