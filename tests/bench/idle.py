"""What a server costs that has started and has nothing to do, in a node and on the real kernel."""
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Iterator

from servers import one_system, run_of
from timing import ROOT, WORK, NotMeasured

START_SECONDS = 40
SEARCHED = "/usr/local/bin:/usr/sbin:/usr/bin:/bin"
RABBITMQ = "/usr/lib/rabbitmq/bin/rabbitmq-server"
# Each has its program, and a command that keeps all files in the current folder.
IDLE_SERVERS = {
    "RabbitMQ": (RABBITMQ, "RABBITMQ_NODENAME=rabbit@localhost RABBITMQ_MNESIA_BASE=$PWD/data RABBITMQ_LOG_BASE=$PWD/log "
                           f"RABBITMQ_ENABLED_PLUGINS_FILE=$PWD/plugins {RABBITMQ}"),
    "a JVM with ZooKeeper": ("java", "java -Xmx256m -Dzookeeper.admin.enableServer=false -cp /usr/share/java/zookeeper.jar "
                                     "org.apache.zookeeper.server.ZooKeeperServerMain 2181 data"),
    "MongoDB": ("mongod", "mongod --dbpath . --nounixsocket --quiet")}


def idle_script(server: str, seconds: int) -> str:
    """Its last `sleep` marks the time that is measured."""
    program, command = IDLE_SERVERS[server]
    found = shutil.which(program, path=f"{SEARCHED}:{os.environ['PATH']}")
    if found is None:
        raise NotMeasured(f"there is no {program}")
    return f"export PATH={SEARCHED}:{Path(found).parent}; {command} & sleep {START_SECONDS}; kill -0 $! && sleep {seconds}s"


def family_of(pid: int) -> Iterator[int]:
    yield pid
    for children in Path(f"/proc/{pid}/task").glob("*/children"):
        for child in children.read_text().split():
            yield from family_of(int(child))


def cpu_seconds_of(pid: int) -> float:
    """With that of the children that it has waited for."""
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    process_clock = ~pid << 3 | 2  # as clock_getcpuclockid(3) gives it
    return time.clock_gettime(process_clock) + (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")


def seconds_of_a_minute(command: list[str], folder: Path, seconds: int, pause: float) -> float:
    child = subprocess.Popen(command, cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    mark = f"sleep\0{seconds}s\0".encode()
    readings = []
    while child.poll() is None:
        time.sleep(pause)
        try:
            family = list(family_of(child.pid))
            reading = sum(map(cpu_seconds_of, family))
            if any(Path(f"/proc/{pid}/cmdline").read_bytes() == mark for pid in family):
                readings.append(reading)
        except OSError:  # a process has just ended
            continue
    if len(readings) < 2:
        raise NotMeasured(f"the server has ended early: {' '.join(command)}")
    return (max(readings) - readings[0]) * 60 / seconds


def idle_minute_in_node(simulate: Path, server: str) -> float:
    """The mean of five, since one passes too fast to be watched from outside."""
    seconds = 300
    scenario = one_system("idle", {"command": idle_script(server, seconds), "date": "2026-01-01"}, START_SECONDS + seconds)
    return seconds_of_a_minute(run_of(simulate, scenario), WORK, seconds, pause=0.03)


def idle_minute_natively(server: str) -> float:
    """On one core, as in a node. It has a network of its own, and its processes end with the script."""
    alone = [sys.executable, str(ROOT / "tests/linux/natively.py"), "unshare", "--map-current-user", "--pid", "--fork",
             "--mount-proc", "taskset", "--cpu-list", str(min(os.sched_getaffinity(0)))]
    with tempfile.TemporaryDirectory() as folder:
        return seconds_of_a_minute([*alone, "sh", "-c", idle_script(server, 60)], Path(folder), 60, pause=0.5)
