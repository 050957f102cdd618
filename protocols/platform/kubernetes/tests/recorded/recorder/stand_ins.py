"""What is played by a script: the kubelets, and a CSI driver's provisioner and attacher."""

import ipaddress
import itertools
import queue
import time

from cluster import Cluster, background
from edits import Json

DRIVER = "disk.example.com"
ZONE = "topology.kubernetes.io/zone"
STORAGE = "/apis/storage.k8s.io/v1"


def now() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


class StandIns:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.events: dict[str, queue.Queue[tuple[str, Json]]] = {}  # by namespace, each with a thread
        self.handled: set[str] = set()  # each thing is done once, though the copy of its object lags
        self.addresses = itertools.count(1)
        self.in_use: dict[str, list[str]] = {}
        cluster.request("POST", f"{STORAGE}/csidrivers", {"metadata": {"name": DRIVER}, "spec": {"attachRequired": True}})
        meta = {"name": "disk", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}
        storage_class = {"metadata": meta, "provisioner": DRIVER, "volumeBindingMode": "WaitForFirstConsumer"}
        cluster.request("POST", f"{STORAGE}/storageclasses", storage_class)
        cluster.listener = self.notice

    def notice(self, resource: str, one: Json) -> None:
        if resource in ("pods", "nodes", "persistentvolumeclaims", "volumeattachments"):
            meta = one["metadata"]
            space = meta.get("namespace") or one["spec"].get("nodeName", meta["name"]).split(".")[0]
            self.events[space].put((resource, one))

    def busy(self, space: str) -> bool:
        return self.events[space].unfinished_tasks > 0

    def join(self, space: str, node: Json) -> None:
        if space not in self.events:
            self.events[space] = queue.Queue()
            background(self.work, space)
        name = f"{space}.{node['name']}"
        room = {"cpu": f"{node['millicores']}m", "memory": "16Gi", "pods": "110"}
        meta = {
            "name": name,
            "labels": {"case": space, "kubernetes.io/hostname": name, ZONE: node["zone"]},
            "annotations": {"volumes.kubernetes.io/controller-managed-attach-detach": "true"},
        }
        ready = {"type": "Ready", "status": "True", "lastHeartbeatTime": now()}
        status = {"capacity": room, "allocatable": room, "conditions": [ready]}
        self.cluster.request("POST", "/api/v1/nodes", {"metadata": meta, "status": status})

    def first_time(self, what: str, one: Json) -> bool:
        key = what + one["metadata"]["uid"]
        known = key in self.handled
        self.handled.add(key)
        return not known

    def work(self, space: str) -> None:
        while not self.cluster.stopped:
            resource, one = self.events[space].get()
            if resource == "pods" and "nodeName" in one["spec"]:
                self.kubelet(one["spec"]["nodeName"])
            elif resource == "nodes":
                self.kubelet(one["metadata"]["name"])
            elif resource == "persistentvolumeclaims":
                self.provision(one)
            elif resource == "volumeattachments" and self.first_time("attach", one):
                path = f"{STORAGE}/volumeattachments/{one['metadata']['name']}/status"
                self.cluster.request("PATCH", path, {"status": {"attached": True}})
            self.events[space].task_done()

    def provision(self, claim: Json) -> None:
        meta = claim["metadata"]
        node = meta.get("annotations", {}).get("volume.kubernetes.io/selected-node")
        if not node or not self.first_time("provision", claim):
            return
        name = f"{meta['namespace']}.{meta['name']}"
        spec = {
            "accessModes": claim["spec"]["accessModes"],
            "capacity": claim["spec"]["resources"]["requests"],
            "storageClassName": "disk",
            "claimRef": {key: meta[key] for key in ("namespace", "name", "uid")},
            "csi": {"driver": DRIVER, "volumeHandle": name},
        }
        if "ReadWriteMany" not in spec["accessModes"]:
            zone = self.cluster.all("nodes", meta["namespace"])[node]["metadata"]["labels"][ZONE]
            term = {"matchExpressions": [{"key": ZONE, "operator": "In", "values": [zone]}]}
            spec["nodeAffinity"] = {"required": {"nodeSelectorTerms": [term]}}
        self.cluster.request("POST", "/api/v1/persistentvolumes", {"metadata": {"name": name}, "spec": spec})

    def kubelet(self, node: str) -> None:
        space = node.split(".")[0]
        pods = [pod for pod in self.cluster.all("pods", space).values() if pod["spec"].get("nodeName") == node]
        live = [pod for pod in pods if "deletionTimestamp" not in pod["metadata"] and pod["status"]["phase"] != "Succeeded"]
        wanted = sorted({volume for pod in live for volume in volumes_of(pod)})
        # Like a kubelet, it declares a volume in use before it looks whether it is attached.
        if wanted != self.in_use.get(node, []):
            self.in_use[node] = wanted
            self.cluster.request("PATCH", f"/api/v1/nodes/{node}/status", {"status": {"volumesInUse": wanted}})
        for pod in pods:
            meta = pod["metadata"]
            path = f"/api/v1/namespaces/{space}/pods/{meta['name']}"
            if "deletionTimestamp" in meta:
                if self.first_time("end", pod):
                    self.cluster.request("DELETE", path, {"gracePeriodSeconds": 0, "preconditions": {"uid": meta["uid"]}})
            elif pod["status"]["phase"] == "Pending" and self.attached(node, pod) and self.first_time("start", pod):
                self.cluster.request("PATCH", f"{path}/status", {"metadata": {"uid": meta["uid"]}, "status": self.started(pod)})

    def attached(self, node: str, pod: Json) -> bool:
        if not volumes_of(pod):
            return True
        if not self.cluster.all("nodes", pod["metadata"]["namespace"])[node]["status"].get("volumesAttached"):
            return False
        status = self.cluster.request("GET", f"/api/v1/nodes/{node}")["status"]
        return volumes_of(pod) <= {volume["name"] for volume in status.get("volumesAttached", [])}

    def started(self, pod: Json) -> Json:
        image = pod["spec"]["containers"][0]["image"]
        ready = {"type": "Ready", "status": str(image.startswith("app:")), "lastTransitionTime": now()}
        address = str(ipaddress.IPv4Address("10.1.0.0") + next(self.addresses))
        phase = "Succeeded" if image.startswith("done:") else "Running"
        return {"phase": phase, "conditions": [ready], "podIP": address, "podIPs": [{"ip": address}]}


def volumes_of(pod: Json) -> set[str]:
    claims = [volume["persistentVolumeClaim"] for volume in pod["spec"].get("volumes", []) if "persistentVolumeClaim" in volume]
    return {f"kubernetes.io/csi/{DRIVER}^{pod['metadata']['namespace']}.{claim['claimName']}" for claim in claims}
