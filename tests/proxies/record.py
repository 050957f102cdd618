"""record.py: runs nginx and HAProxy before small backends on 127.0.0.1, in all settings side by side, and prints what they did."""
import asyncio
import csv
import json
import math
import re
import socket
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

from settings import ARRIVALS_MS, END_MS, SETTINGS, Backend, Setting

LOOPBACK = "127.0.0.1"
MAX_LAG_S = 0.25  # a load that is later than this is another load


class Server:
    """A backend. It holds its port also while it is dead, so that no other program gets the requests."""

    def __init__(self, backend: Backend) -> None:
        self.backend = backend
        self.busy = 0
        self.troubled = False
        self.connections: set[socket.socket] = set()
        self.loop = asyncio.get_running_loop()
        with socket.socket() as probe:
            probe.bind((LOOPBACK, 0))
            self.port: int = probe.getsockname()[1]
        # Linux lets a socket that stops listening keep its port only if it has asked for that very port.
        self.listener = socket.socket()
        self.listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.listener.bind((LOOPBACK, self.port))
        self.listener.setblocking(False)
        if backend.trouble == "unreachable":  # with a full backlog, the kernel drops each SYN
            self.listener.listen(0)
            self.connections.add(socket.create_connection((LOOPBACK, self.port)))
        else:
            self.listen()

    def listen(self) -> None:
        self.listener.listen(128)
        self.loop.add_reader(self.listener, self.accept)

    def set_troubled(self, troubled: bool) -> None:
        self.troubled = troubled
        if self.backend.trouble != "dead":
            return
        if not troubled:
            self.listen()
            return
        self.loop.remove_reader(self.listener)
        self.listener.shutdown(socket.SHUT_RD)
        for connection in list(self.connections):
            self.close(connection)

    def accept(self) -> None:
        connection, _ = self.listener.accept()
        self.connections.add(connection)
        self.loop.add_reader(connection, self.read, connection)

    def read(self, connection: socket.socket) -> None:
        try:
            request = connection.recv(4096)
        except ConnectionError:
            request = b""
        trouble = self.backend.trouble if self.troubled else ""
        if not request:
            self.close(connection)
        elif self.busy == self.backend.workers:
            self.answer(connection, 503)
        elif trouble != "hanging":
            self.busy += 1
            self.loop.call_later(self.backend.service_ms / 1000, self.finish, connection, 500 if trouble == "failing" else 200)

    def finish(self, connection: socket.socket, status: int) -> None:
        self.busy -= 1
        self.answer(connection, status)

    def answer(self, connection: socket.socket, status: int) -> None:
        try:
            connection.send(b"HTTP/1.1 %d -\r\nContent-Length: 0\r\nConnection: close\r\n\r\n" % status)
        except OSError:
            pass  # the proxy has hung up, or the server has died
        self.close(connection)

    def close(self, connection: socket.socket) -> None:
        if connection in self.connections:
            self.connections.remove(connection)
            self.loop.remove_reader(connection)
            connection.close()


class Trial:
    """One setting: its backends, and what its callers saw."""

    def __init__(self, setting: Setting, folder: Path) -> None:
        self.setting = setting
        self.front = folder / setting.name  # the proxy's socket
        self.servers = [Server(backend) for backend in setting.backends]
        self.took: list[float] = []  # of the requests that got a 200
        self.failed = 0

    async def ask(self) -> None:
        loop = asyncio.get_running_loop()
        began = loop.time()
        with socket.socket(socket.AF_UNIX) as caller:
            caller.connect(str(self.front))
            caller.send(b"GET / HTTP/1.1\r\nHost: web\r\nConnection: close\r\n\r\n")
            caller.setblocking(False)
            try:
                answer = await loop.sock_recv(caller, 4096)
            except ConnectionError:
                answer = b""
        if answer.startswith(b"HTTP/1.1 200"):
            self.took.append(loop.time() - began)
        else:
            self.failed += 1

    def result(self, attempts: list[int], retries: int) -> dict[str, object]:
        took = sorted(self.took) or [0]
        p50, p99 = (round(1000 * took[math.ceil(share * len(took)) - 1]) for share in (0.5, 0.99))
        return {"attempts": attempts, "retries": retries, "failed": self.failed, "p50_ms": p50, "p99_ms": p99}


def nginx_config(trials: list[Trial], folder: Path) -> str:
    lines = ["daemon off; master_process off;", f"pid {folder}/nginx.pid;", "events { worker_connections 1000; }", "http {",
             "log_format tries $upstream_addr;"]
    lines += [f"{kind}_temp_path {folder}/temp;" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")]
    for trial in trials:
        setting = trial.setting
        lines += [f"upstream {setting.name} {{ {setting.balance}"]
        lines += [f"server {LOOPBACK}:{server.port} {setting.options_of(n)};" for n, server in enumerate(trial.servers)]
        lines += ["}", f"server {{ listen unix:{trial.front}; access_log {trial.front}.log tries;",
                  f"location / {{ proxy_pass http://{setting.name}; {setting.directives} }} }}"]
    return "\n".join(lines + ["}\n"])


def nginx_result(trial: Trial) -> dict[str, object]:
    requests = [re.findall(r":(\d+)", line) for line in Path(f"{trial.front}.log").read_text().splitlines()]
    attempts = [sum(ports.count(str(server.port)) for ports in requests) for server in trial.servers]
    return trial.result(attempts, sum(len(ports[1:]) for ports in requests))


# HAProxy has no timeouts by default. It gets those that the preset assumes.
def haproxy_config(trials: list[Trial], folder: Path) -> str:
    lines = ["global", "nbthread 1", "maxconn 1000", f"stats socket {folder}/stats", "log stdout format raw local0 info",
             "defaults", "mode http", "log global", 'log-format "retries %b %rc"', "timeout connect 60s", "timeout client 60s",
             "timeout server 60s"]
    for trial in trials:
        setting = trial.setting
        lines += [f"listen {setting.name}", f"bind unix@{trial.front}", *setting.directives.split(";")]
        lines += [f"server web-{n + 1} {LOOPBACK}:{server.port} {setting.options_of(n)}" for n, server in enumerate(trial.servers)]
    return "\n".join(lines) + "\n"


def haproxy_result(trial: Trial, folder: Path) -> dict[str, object]:
    with socket.socket(socket.AF_UNIX) as stats:
        stats.connect(str(folder / "stats"))
        stats.sendall(f"show stat {trial.setting.name} 4 -1\n".encode())  # 4: its servers
        attempts = [int(row["connect"]) + int(row["reuse"] or 0) for row in csv.DictReader(stats.makefile())]
    retries = re.findall(rf"^retries {trial.setting.name} \+?(\d+)$", (folder / "haproxy.out").read_text(), re.MULTILINE)
    return trial.result(attempts, sum(map(int, retries)))


def start(stack: ExitStack, command: list[str], config: str, folder: Path) -> None:
    path = folder / f"{command[0]}.conf"
    path.write_text(config)
    with open(folder / f"{command[0]}.out", "w") as out:
        process = stack.enter_context(subprocess.Popen([*command, str(path)], stdout=out, stderr=out))
    stack.callback(process.kill)


async def await_sockets(trials: list[Trial], folder: Path) -> None:
    for _ in range(100):
        if all(trial.front.exists() for trial in trials):
            return
        await asyncio.sleep(0.1)
    sys.exit("a proxy has not started:\n" + "".join(path.read_text() for path in folder.glob("*.out")))


async def put_load(trials: list[Trial]) -> None:
    loop = asyncio.get_running_loop()
    zero = loop.time() + 1 - time.time() % 1  # nginx counts failures in whole seconds of the wall clock
    for server in (server for trial in trials for server in trial.servers):
        loop.call_at(zero + server.backend.since_ms / 1000, server.set_troubled, True)
        loop.call_at(zero + server.backend.until_ms / 1000, server.set_troubled, False)
    requests = []
    for arrival in ARRIVALS_MS:
        due = zero + arrival / 1000
        await asyncio.sleep(due - loop.time())
        if loop.time() - due > MAX_LAG_S:
            sys.exit(f"the load is {loop.time() - due:.2f} s late: this machine is too busy for a recording")
        requests += [loop.create_task(trial.ask()) for trial in trials]
    await asyncio.wait_for(asyncio.gather(*requests), zero + END_MS / 1000 - loop.time())
    await asyncio.sleep(0.5)  # for the last lines of the logs


def version_of(proxy: str) -> str:
    said = subprocess.run([proxy, "-v"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=True).stdout
    return str(re.findall(r"\d+\.\d+\.\d+", said)[0])


async def record() -> dict[str, object]:
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        trials = [Trial(setting, folder) for setting in SETTINGS]
        of_nginx = [trial for trial in trials if trial.setting.proxy == "nginx"]
        of_haproxy = [trial for trial in trials if trial.setting.proxy == "haproxy"]
        start(stack, ["nginx", "-e", "stderr", "-c"], nginx_config(of_nginx, folder), folder)
        start(stack, ["haproxy", "-db", "-f"], haproxy_config(of_haproxy, folder), folder)
        await await_sockets(trials, folder)
        await put_load(trials)
        results: dict[str, object] = {"versions": {proxy: version_of(proxy) for proxy in ("nginx", "haproxy")}}
        results |= {trial.setting.name: nginx_result(trial) for trial in of_nginx}
        results |= {trial.setting.name: haproxy_result(trial, folder) for trial in of_haproxy}
    return results


if __name__ == "__main__":
    rows = [f"{json.dumps(name)}: {json.dumps(result)}" for name, result in asyncio.run(record()).items()]
    print("{\n" + ",\n".join(rows) + "\n}")
