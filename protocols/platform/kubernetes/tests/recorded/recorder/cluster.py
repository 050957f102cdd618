"""A real control plane on loopback, and a copy of its objects that watches keep current."""

import http.client
import json
import os
import secrets
import socket
import ssl
import subprocess
import threading
import time
from collections import defaultdict
from collections.abc import Callable
from pathlib import Path

from edits import Json

CONTROLLERS = (
    "deployment,replicaset,statefulset,daemonset,job,disruption,endpointslice,nodelifecycle,"
    "horizontalpodautoscaling,persistentvolume-binder,attachdetach,pvc-protection"
)
GROUPS = {
    **dict.fromkeys(["pods", "nodes", "services", "persistentvolumeclaims"], "/api/v1"),
    **dict.fromkeys(["deployments", "replicasets", "statefulsets", "daemonsets"], "/apis/apps/v1"),
    "jobs": "/apis/batch/v1",
    "poddisruptionbudgets": "/apis/policy/v1",
    "endpointslices": "/apis/discovery.k8s.io/v1",
    "volumeattachments": "/apis/storage.k8s.io/v1",
}


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])


def background(work: Callable[..., None], *arguments: object) -> threading.Thread:
    thread = threading.Thread(target=work, args=arguments, daemon=True)
    thread.start()
    return thread


class Cluster:
    def __init__(self, programs: Path, folder: Path) -> None:
        self.programs = programs
        self.folder = folder
        self.port = free_port()
        self.token = secrets.token_hex(16)
        self.processes: list[subprocess.Popen[bytes]] = []
        self.local = threading.local()
        self.trust: ssl.SSLContext | None = None
        self.stopped = False
        self.lock = threading.Lock()
        # By resource and namespace, then by name. A node counts as in the namespace of its label `case`.
        self.objects: dict[tuple[str, str], dict[str, Json]] = defaultdict(dict)
        self.listener: Callable[[str, Json], None] = lambda resource, one: None

    def launch(self, program: str, *flags: str) -> None:
        with (self.folder / f"{program}.log").open("w") as log:
            environment = {"GOGC": "400"}
            command = [str(self.programs / program), *flags]
            self.processes.append(subprocess.Popen(command, cwd=self.folder, env=environment, stdout=log, stderr=log))

    def start(self) -> None:
        subprocess.run(["openssl", "genrsa", "-out", "sa.key", "2048"], cwd=self.folder, check=True, capture_output=True)
        plane = secrets.token_hex(16)
        (self.folder / "tokens.csv").write_text(f"{self.token},admin,1,system:masters\n{plane},plane,2\n")
        server = {"server": f"https://127.0.0.1:{self.port}", "certificate-authority": "certs/apiserver.crt"}
        for name, token in (("admin", self.token), ("plane", plane)):
            config = {
                "clusters": [{"name": "c", "cluster": server}],
                "users": [{"name": "u", "user": {"token": token}}],
                "contexts": [{"name": "x", "context": {"cluster": "c", "user": "u"}}],
            }
            (self.folder / name).write_text(json.dumps({"apiVersion": "v1", "kind": "Config", "current-context": "x", **config}))
        clients, peers = (f"http://127.0.0.1:{free_port()}" for _ in range(2))
        self.launch(
            "etcd",
            *(f"--listen-client-urls={clients}", f"--advertise-client-urls={clients}", f"--listen-peer-urls={peers}"),
            *(f"--initial-advertise-peer-urls={peers}", f"--initial-cluster=default={peers}"),
        )
        self.launch(
            "kube-apiserver",
            *(f"--etcd-servers={clients}", f"--secure-port={self.port}", "--bind-address=127.0.0.1"),
            *("--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--cert-dir=certs"),
            *("--token-auth-file=tokens.csv", "--authorization-mode=RBAC", "--service-cluster-ip-range=10.96.0.0/16"),
            *("--service-account-key-file=sa.key", "--service-account-signing-key-file=sa.key"),
            *("--service-account-issuer=https://127.0.0.1", "--disable-admission-plugins=ServiceAccount"),
            "--enable-priority-and-fairness=false",
        )
        deadline = time.monotonic() + 180
        while not self.ready():
            if time.monotonic() > deadline:
                raise TimeoutError("the API server is not ready")
            time.sleep(1)
        self.authorize_plane()
        common = ("--kubeconfig=plane", "--secure-port=0", "--leader-elect=false", "--kube-api-qps=500", "--kube-api-burst=500")
        self.launch("kube-scheduler", *common)
        self.launch(
            "kube-controller-manager",
            *common,
            f"--controllers={CONTROLLERS}",
            "--horizontal-pod-autoscaler-sync-period=4s",
            "--concurrent-horizontal-pod-autoscaler-syncs=20",
            "--pvclaimbinder-sync-period=4s",
            "--node-monitor-grace-period=24h",  # so the nodes need no heartbeats
        )
        for resource in GROUPS:
            background(self.watch, resource)

    def authorize_plane(self) -> None:
        """The scheduler and the controllers may do all but write events, which would be a quarter of all writes."""
        groups = [group["name"] for group in self.request("GET", "/apis")["groups"] if group["name"] != "events.k8s.io"]
        core = [resource["name"] for resource in self.request("GET", "/api/v1")["resources"] if resource["name"] != "events"]
        rules = [{"apiGroups": groups, "resources": ["*"], "verbs": ["*"]}, {"apiGroups": [""], "resources": core, "verbs": ["*"]}]
        rbac = "/apis/rbac.authorization.k8s.io/v1"
        self.request("POST", f"{rbac}/clusterroles", {"metadata": {"name": "plane"}, "rules": rules})
        binding = {"roleRef": {"kind": "ClusterRole", "name": "plane"}, "subjects": [{"kind": "User", "name": "plane"}]}
        self.request("POST", f"{rbac}/clusterrolebindings", {"metadata": {"name": "plane"}, **binding})

    def stop(self) -> None:
        self.stopped = True
        for process in reversed(self.processes):
            process.kill()
            process.wait()

    def ready(self) -> bool:
        try:
            return self.send(self.connect(), "GET", "/readyz").status == 200
        except OSError:
            self.trust = None  # the certificate may have been half written
            return False

    def connect(self) -> http.client.HTTPSConnection:
        self.trust = self.trust or ssl.create_default_context(cafile=self.folder / "certs/apiserver.crt")
        return http.client.HTTPSConnection("127.0.0.1", self.port, context=self.trust)

    def send(self, link: http.client.HTTPSConnection, method: str, path: str, body: Json = None) -> http.client.HTTPResponse:
        form = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": form}
        link.request(method, path, None if body is None else json.dumps(body), headers)
        return link.getresponse()

    def request(self, method: str, path: str, body: Json = None) -> Json:
        """None if the object is gone, or another has its name."""
        if time.monotonic() - getattr(self.local, "used", -60.0) > 60:  # the server closes idle connections
            self.local.link = self.connect()
        self.local.used = time.monotonic()
        response = self.send(self.local.link, method, path, body)
        answer = json.load(response)
        if response.status in (404, 409) or (response.status == 422 and "metadata.uid" in answer["message"]):
            return None
        if response.status >= 300:
            raise RuntimeError(f"{method} {path}: {answer['message']}")
        return answer

    def watch(self, resource: str) -> None:
        version = "0"
        while not self.stopped:
            try:
                for line in self.send(self.connect(), "GET", f"{GROUPS[resource]}/{resource}?watch=1&resourceVersion={version}"):
                    event = json.loads(line)
                    one = event["object"]
                    meta = one["metadata"]
                    version = meta["resourceVersion"]
                    with self.lock:
                        known = self.objects[resource, meta.get("namespace") or meta.get("labels", {}).get("case", "")]
                        known[meta["name"]] = one
                        if event["type"] == "DELETED":
                            del known[meta["name"]]
                    self.listener(resource, one)
            except (OSError, http.client.HTTPException):
                time.sleep(1)

    def all(self, resource: str, space: str) -> dict[str, Json]:
        with self.lock:
            return dict(self.objects[resource, space])

    def kubectl(self, space: str, *words: str) -> subprocess.Popen[str]:
        command = [str(self.programs / "kubectl"), "--kubeconfig=admin", f"--namespace={space}", *words]
        environment = {"HOME": os.fspath(self.folder), "GOGC": "off", "GOMAXPROCS": "1"}
        pipe = subprocess.PIPE
        return subprocess.Popen(command, cwd=self.folder, env=environment, text=True, stdin=pipe, stdout=pipe, stderr=pipe)
