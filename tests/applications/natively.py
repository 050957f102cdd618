#!/usr/bin/env python3
"""Confirms on the real kernel that each mistake shows after its fault, and that its twin recovers. It needs root.

    natively.py FOLDER [NAME...]           the fault of applications.tsv, on each application and its twin
    natively.py FOLDER [NAME...] --round   every fault of every service, one after another, on each twin

FOLDER holds the images. Each run has namespaces of its own, so it reaches no other network and leaves no process behind.
"""
import argparse
import collections
import ctypes
import http.client
import json
import os
import re
import shutil
import signal
import socket
import struct
import subprocess
import sys
import tarfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

sys.dont_write_bytecode = True
import images  # noqa: E402

FAULTS = ("kill", "stop", "pause", "cut-off", "move")
GRACE = 10  # seconds from the stop signal to SIGKILL
PATIENCE = 90  # longer than every back-off
WINDOW = 10  # of one observation
HTTP_TIMEOUT = 4
WORKS = "works"
SCRATCH = Path("/run")  # a tmpfs in the run's mount namespace
SUBNET = "10.77.0."
UNSHARE = shutil.which("unshare")
NSENTER = shutil.which("nsenter")


def run(*command):
    subprocess.run(command, check=True)


def ip(words):
    run("ip", *words.split())


def in_background(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def wait_for(condition, what):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(what)
        time.sleep(1)


def unpack(archive, folder):
    """Returns the image's configuration."""
    with tarfile.open(archive) as layout:
        def blob(descriptor):
            return layout.extractfile(images.pack.blob_name(descriptor))
        index = json.load(layout.extractfile("index.json"))
        manifest = json.load(blob(index["manifests"][0]))
        folder.mkdir(parents=True)
        for layer in manifest["layers"]:
            subprocess.run(["tar", "-x", "--numeric-owner", "-C", folder], input=blob(layer).read(), check=True)
        return json.load(blob(manifest["config"]))["config"]


def resolver_socket(namespace):
    """A socket at the address of Docker's resolver. It stays in the network namespace in which it was made."""
    def enter(file):
        if ctypes.CDLL(None, use_errno=True).setns(file.fileno(), 0) != 0:
            raise OSError(ctypes.get_errno(), "setns")
    with open("/proc/thread-self/ns/net") as own, open(namespace) as other:
        enter(other)
        resolver = socket.socket(type=socket.SOCK_DGRAM)
        enter(own)
    resolver.bind(("127.0.0.11", 53))
    return resolver


def serve_names(resolver, addresses):
    while True:
        query, client = resolver.recvfrom(512)
        end = query.index(0, 12)
        address = addresses.get(query[13:end].decode())  # the name of a service is one label
        record = b""
        if address and query[end + 1:end + 3] == b"\0\1":  # type A
            record = struct.pack("!HHHIH", 0xc00c, 1, 1, 600, 4) + socket.inet_aton(address)
        flags = 0x8180 if address else 0x8183  # NXDOMAIN
        resolver.sendto(query[:2] + struct.pack("!5H", flags, 1, bool(record), 0, 0) + query[12:end + 5] + record, client)


class Container:
    """As under Docker, the command is process 1, files outlive a restart, and only a running container has a name and a link."""

    def __init__(self, name, service, archive, folder, host, addresses):
        self.name = name
        self.service = service
        self.host = host  # the last number of its address
        self.addresses = addresses
        self.root = SCRATCH / "roots" / name
        self.log = SCRATCH / f"{name}.log"
        self.link = f"v-{name}"
        self.starts = 0
        self.ended = threading.Event()
        self.config = unpack(archive, self.root)
        run("mount", "--bind", self.root, self.root)  # RabbitMQ runs `df`, which looks for a mount point
        self.variables = dict(variable.split("=", 1) for variable in self.config["Env"]) | service.get("environment", {})
        (self.root / "etc/hosts").write_text(f"127.0.0.1 localhost {name}\n")
        (self.root / "etc/resolv.conf").write_text("nameserver 127.0.0.11\n")
        (self.root / "proc").mkdir()
        (self.root / "dev/shm").mkdir(parents=True)
        (self.root / "dev/shm").chmod(0o1777)
        devices = [f"/dev/{device}:/dev/{device}" for device in ("null", "zero", "random", "urandom")]
        for volume in devices + service.get("volumes", []):
            source, target = volume.split(":")[:2]
            inside = self.root / target.lstrip("/")
            inside.parent.mkdir(parents=True, exist_ok=True)
            inside.touch()
            run("mount", "--bind", "-o", "ro", folder / source, inside)

    def start(self):
        self.starts += 1
        namespace = f"{self.name}-{self.starts}"
        address = SUBNET + str(self.host)
        ip(f"netns add {namespace}")
        ip(f"link add name {self.link} type veth peer name eth0 address 02:42:00:00:00:{self.host:02x} netns {namespace}")
        ip(f"link set {self.link} master br0 up")
        for words in (f"address add {address}/24 dev eth0", "link set eth0 up", "link set lo up"):
            ip(f"-netns {namespace} {words}")
        in_background(serve_names, resolver_socket(f"/run/netns/{namespace}"), self.addresses)
        self.addresses[self.name] = address
        user = images.POSTGRES_USER if self.config.get("User") == "postgres" else 0
        directory = self.service.get("working_dir", self.config.get("WorkingDir", "/"))
        command = [NSENTER, f"--net=/run/netns/{namespace}", UNSHARE, "--pid", "--fork", "--ipc", "--mount-proc",
                   f"--root={self.root}", f"--wd={directory}", f"--setuid={user}", f"--setgid={user}",
                   *self.service.get("command", self.config.get("Cmd"))]
        with open(self.log, "a") as log:
            self.process = subprocess.Popen(command, env=self.variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.stopped_by_fault = False
        self.ended.clear()
        in_background(self.supervise)

    def supervise(self):
        self.process.wait()
        del self.addresses[self.name]
        ip(f"link delete {self.link}")
        if self.service.get("restart") == "always" and not self.stopped_by_fault:
            time.sleep(1)
            self.start()
        else:
            self.ended.set()

    def processes(self):
        """Its main process comes first."""
        found = []
        for link in Path("/proc").glob("[0-9]*/root"):
            with suppress(FileNotFoundError, ProcessLookupError):
                if link.samefile(self.root):
                    found.append(int(link.parts[2]))
        return sorted(found)

    def signal_all(self, number):
        for process in self.processes():
            with suppress(ProcessLookupError):
                os.kill(process, number)

    def end(self, number):
        self.stopped_by_fault = True
        main = self.processes()[0]
        os.kill(main, number)
        if not self.ended.wait(GRACE):
            os.kill(main, signal.SIGKILL)
            self.ended.wait()

    def suffer(self, fault, outage):
        if fault == "pause":
            self.signal_all(signal.SIGSTOP)
            time.sleep(outage)
            self.signal_all(signal.SIGCONT)
        elif fault == "cut-off":
            ip(f"link set {self.link} nomaster")
            time.sleep(outage)
            ip(f"link set {self.link} master br0")
        else:
            self.end(signal.Signals[self.config.get("StopSignal", "SIGTERM") if fault == "stop" else "SIGKILL"])
            time.sleep(outage)
            if fault == "move":
                self.host += 100
            self.start()

    def healthy(self):
        if "healthcheck" not in self.service:
            return True
        kind, *words = self.service["healthcheck"]["test"]
        command = ["sh", "-c", *words] if kind == "CMD-SHELL" else words
        processes = self.processes()
        if not processes:
            return False
        enter = [NSENTER, f"--target={processes[0]}", "--net", "--pid", "--mount", "--root", "--wd"]
        return subprocess.run(enter + command, env=self.variables, capture_output=True, timeout=30).returncode == 0

    def get(self, path):
        """The status and the body. Without an answer, a symptom replaces the status."""
        port = int(self.service["ports"][0].rpartition(":")[2])
        connection = http.client.HTTPConnection(SUBNET + str(self.host), port, timeout=HTTP_TIMEOUT)
        try:
            connection.request("GET", path)
            response = connection.getresponse()
            return response.status, response.read().decode()
        except TimeoutError:
            return "hangs", ""
        except (OSError, http.client.HTTPException):
            return "refuses", ""
        finally:
            connection.close()

    def paths(self):
        """Those that a stranger can find."""
        found = ["/", *re.findall(r'href="(/[^"]*)"', self.get("/")[1])]
        status, document = self.get("/openapi.json")
        if status == 200 and '"openapi"' in document:
            found += [path for path, methods in json.loads(document)["paths"].items() if "get" in methods]
        return found

    def jobs_done(self):
        return len(re.findall(r"\bdone\b", self.log.read_text()))


def compose(name, fixed):
    services = images.services(name)
    if fixed:
        for service, fields in images.services(name, "fixed.yaml").items():
            services[service].update(fields)
    return services


class Application:
    def __init__(self, row, fixed, folder):
        services = compose(row["name"], fixed)
        archives = images.archives(row["name"], folder)
        addresses = {}
        self.containers = {name: Container(name, service, archives[name], images.HERE / row["name"], host, addresses)
                           for host, (name, service) in enumerate(services.items(), 2)}
        self.sufferer = self.containers[row["sufferer"]]
        self.jobs = set()
        self.statuses = {}  # the latest of each path
        self.payload = collections.Counter()

    def up(self):
        """Each file lists a service after those that it depends on."""
        for container in self.containers.values():
            dependencies = container.service.get("depends_on")
            for name, terms in dependencies.items() if isinstance(dependencies, dict) else ():
                other = self.containers[name]
                if terms["condition"] == "service_healthy":
                    wait_for(other.healthy, f"{name} is unhealthy")
                else:
                    wait_for(lambda: other.process.poll() == 0, f"{name} has not succeeded")
                    self.jobs.add(name)
            container.start()
        in_background(self.count_payload)
        if "ports" not in self.sufferer.service:
            wait_for(self.sufferer.jobs_done, "no job is done")
            return
        wait_for(lambda: self.sufferer.get("/")[0] == 200, "GET / fails")
        for path in self.sufferer.paths():
            in_background(self.send_requests, path)

    def send_requests(self, path):
        while True:
            self.statuses[path] = self.sufferer.get(path)[0]
            time.sleep(1)

    def count_payload(self):
        """The TCP payload between the sufferer and the other services."""
        sniffer = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(3))  # ETH_P_ALL
        own = socket.inet_aton(SUBNET + "1")
        while True:
            packet, (link, protocol, direction, *_) = sniffer.recvfrom(100)
            is_tcp = protocol == 0x800 and packet[9] == socket.IPPROTO_TCP
            if link == self.sufferer.link and is_tcp and own not in (packet[12:16], packet[16:20]):
                headers = 20 + 4 * (packet[32] >> 4)
                way = "received" if direction == socket.PACKET_OUTGOING else "sent"
                self.payload[way] += int.from_bytes(packet[2:4], "big") - headers

    def observe(self):
        """Watches for WINDOW seconds, and returns WORKS or a symptom as applications.tsv writes it."""
        before = self.sufferer.jobs_done()
        self.payload.clear()
        time.sleep(WINDOW)
        for name, container in self.containers.items():
            prefix = "" if container is self.sufferer else f"{name} "
            if name not in self.jobs and container.ended.is_set():
                return f"{prefix}exits {container.process.returncode}"
            if not container.healthy():
                return f"{prefix}unhealthy"
        for path, status in sorted(self.statuses.items()):
            if status != 200:
                return f"answers {status} {path}" if isinstance(status, int) else f"{status} {path}"
        return WORKS if self.statuses or self.sufferer.jobs_done() > before else "idles"

    def recovery(self):
        """The first observation that is WORKS, or the last within PATIENCE."""
        for _ in range(PATIENCE // WINDOW):
            state = self.observe()
            if state == WORKS:
                break
        return state

    def report(self, label, state, expected):
        verdict = "ok" if state == expected else f"FAILED, expected {expected}"
        print(f"{label}: {state} (bytes sent {self.payload['sent']}, received {self.payload['received']}): {verdict}", flush=True)
        return state == expected


def try_table_fault(application, label, outage, row, fixed):
    fault, victim = row["fault"].split()
    application.containers[victim].suffer(fault, outage)
    time.sleep(PATIENCE)
    return application.report(f"{label}, {row['fault']}", application.observe(), WORKS if fixed else row["symptom"])


def try_round(application, label, outage):
    for name, container in application.containers.items():
        for fault in () if name in application.jobs else FAULTS:
            container.suffer(fault, outage)
            if not application.report(f"{label}, {fault} {name}", application.recovery(), WORKS):
                return False
    return True


def run_inside(row, variant, args):
    run("mount", "-t", "tmpfs", "-o", "mode=755", "scratch", SCRATCH)
    ip("link add name br0 address 02:42:00:00:00:01 type bridge")
    ip(f"address add {SUBNET}1/24 dev br0")
    ip("link set br0 up")
    label = f"{row['name']} {variant}"
    fixed = variant == "twin"
    application = Application(row, fixed, args.folder)
    passed = False
    try:
        application.up()
        if not application.report(f"{label}, no fault", application.observe(), WORKS):
            return 1
        if args.round:
            passed = try_round(application, label, args.outage)
        else:
            passed = try_table_fault(application, label, args.outage, row, fixed)
    finally:
        for log in () if passed else sorted(SCRATCH.glob("*.log")):
            print(f"--- {label}: {log.name}", *log.read_text().splitlines()[-20:], sep="\n", flush=True)
    return 0 if passed else 1


def run_in_namespaces(name, variant, args):
    command = [UNSHARE, "--net", "--pid", "--mount-proc", "--fork", "--kill-child",
               sys.executable, __file__, args.folder, name, "--inside", variant, f"--outage={args.outage}"]
    if args.round:
        command.append("--round")
    return subprocess.run(command).returncode


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=Path)
    parser.add_argument("names", nargs="*")
    parser.add_argument("--round", action="store_true")
    parser.add_argument("--outage", type=float, default=5, help="the seconds for which a fault lasts")
    parser.add_argument("--jobs", type=int, default=6, help="runs at a time; they mostly wait")
    parser.add_argument("--inside", choices=("mistake", "twin"), help=argparse.SUPPRESS)
    args = parser.parse_intermixed_args()
    table = images.table()
    for name in set(args.names) - set(table):
        parser.error(f"{name} is not in applications.tsv")
    if args.inside:
        if os.getpid() != 1:
            parser.error("--inside would change the mounts and the network of this machine")
        return run_inside(table[args.names[0]], args.inside, args)
    if os.getuid() != 0 or not (UNSHARE and NSENTER and shutil.which("ip")):
        print("skipped: it needs root, and the Debian packages util-linux and iproute2", file=sys.stderr)
        return images.SKIPPED
    names = args.names or list(table)
    ready = [name for name in names if images.archives_or_skip(name, args.folder)]
    variants = ["twin"] if args.round else ["mistake", "twin"]
    with ThreadPoolExecutor(args.jobs) as pool:
        runs = [pool.submit(run_in_namespaces, name, variant, args) for name in ready for variant in variants]
    if any(one.result() for one in runs):
        return 1
    return 0 if ready == names else images.SKIPPED


if __name__ == "__main__":
    sys.exit(main())
