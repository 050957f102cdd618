"""Runs a program, and measures it together with its children."""
import os
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
WORK = ROOT / "build/speed"

Row = tuple[str, ...]


class NotMeasured(Exception):
    """A program is missing, or did not do the work that was to be timed."""


@dataclass
class Finished:
    output: str
    seconds: float  # of CPU time


def run(*command: object, accepted: tuple[int, ...] = (0,), folder: Path = WORK) -> Finished:
    words = [str(word) for word in command]
    if shutil.which(words[0]) is None:
        raise NotMeasured(f"there is no {words[0]}; --help says what is needed")
    child = subprocess.Popen(words, cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
    assert child.stdout is not None
    output = child.stdout.read()
    _, status, usage = os.wait4(child.pid, 0)
    child.returncode = os.waitstatus_to_exitcode(status)
    if child.returncode not in accepted:
        raise NotMeasured(f"{' '.join(words)} ended with {child.returncode}\n{output}")
    return Finished(output, usage.ru_utime + usage.ru_stime)


def run_with_peak(*command: object, accepted: tuple[int, ...] = (0,)) -> tuple[Finished, int]:
    """Also the peak of resident memory in bytes. That of a direct child would be at least that of this interpreter."""
    finished = run("time", "-q", "-f", "%M", "-o", "peak", *command, accepted=accepted)
    return finished, int((WORK / "peak").read_text()) * 1024
