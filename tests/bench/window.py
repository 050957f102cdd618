"""The CPU time of the viewer's window under Xvfb, with software rendering. That of the X server is not counted."""
import os
import shutil
import subprocess
import tempfile
import time
from contextlib import contextmanager
from pathlib import Path
from typing import Iterator

from timing import WORK, NotMeasured

BUSY = 0.2  # a window that takes more of a core is still opening


@contextmanager
def display() -> Iterator[str]:
    if shutil.which("Xvfb") is None:
        raise NotMeasured("there is no Xvfb; --help says what is needed")
    command = "Xvfb -displayfd 1 -screen 0 1280x800x24 +extension GLX -noreset".split()
    with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as server:
        try:
            assert server.stdout is not None
            number = server.stdout.readline().strip()
            if not number:
                raise NotMeasured("Xvfb does not start")
            yield f":{number}"
        finally:
            server.terminate()


def cpu_seconds(viewer: subprocess.Popen) -> float:
    if viewer.poll() is not None:
        raise NotMeasured(f"the window has closed with {viewer.returncode}")
    after_name = Path(f"/proc/{viewer.pid}/stat").read_text().rpartition(")")[2].split()
    utime, stime = after_name[11:13]
    return (int(utime) + int(stime)) / os.sysconf("SC_CLK_TCK")


def share_of_core(viewer: subprocess.Popen, seconds: float) -> float:
    before = cpu_seconds(viewer)
    time.sleep(seconds)
    return (cpu_seconds(viewer) - before) / seconds


@contextmanager
def opened(simulate: Path, *arguments: str) -> Iterator[subprocess.Popen]:
    """A window with the default settings, once it has come to rest."""
    with display() as name, tempfile.TemporaryDirectory() as config:
        environment = {**os.environ, "DISPLAY": name, "XDG_CONFIG_HOME": config, "LIBGL_ALWAYS_SOFTWARE": "1"}
        environment.pop("WAYLAND_DISPLAY", None)
        with subprocess.Popen([simulate, "view", *arguments], cwd=WORK, env=environment) as viewer:
            try:
                time.sleep(1)
                while share_of_core(viewer, 1) > BUSY:
                    pass
                yield viewer
            finally:
                viewer.terminate()


def seconds_to_open(simulate: Path, *arguments: str) -> float:
    with opened(simulate, *arguments) as viewer:
        return cpu_seconds(viewer)


def idle_share(simulate: Path, scenario: str, seconds: float) -> float:
    with opened(simulate, scenario) as viewer:
        return share_of_core(viewer, seconds)
