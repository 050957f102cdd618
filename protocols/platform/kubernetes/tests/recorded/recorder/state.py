"""The state of one case's namespace, as the lines that the test compares."""

from collections import Counter

from cluster import Cluster
from edits import Json

# The scheduler also counts the nodes of the other cases, so its words about selectors and cordons say nothing.
OBSTACLES = {
    "Insufficient cpu": "cpu",
    "free ports": "host_port",
    "anti-affinity": "anti_affinity",
    "PersistentVolume's node affinity": "volume_zone",
    "ReadWriteOncePod": "volume_in_use",
}


def condition(one: Json, name: str) -> Json:
    return next((it for it in one["status"].get("conditions") or [] if it["type"] == name), {})


def pod_line(pod: Json) -> str:
    meta = pod["metadata"]
    ordinal = "apps.kubernetes.io/pod-index" in meta["labels"]
    name = meta["name"] if ordinal else meta["name"].split("-")[0]
    start = f"pod {name} {pod['spec']['containers'][0]['image']}"
    if "nodeName" not in pod["spec"]:
        message = condition(pod, "PodScheduled").get("message", "").split("preemption:")[0]
        return " ".join([start, "pending", *(word for text, word in OBSTACLES.items() if text in message)])
    running = "ready" if condition(pod, "Ready").get("status") == "True" else "unready"
    state = {"Pending": "unattached", "Running": running, "Succeeded": "done"}[pod["status"]["phase"]]
    return f"{start} {'terminating' if 'deletionTimestamp' in meta else state} @{pod['spec']['nodeName'].split('.')[1]}"


def budget_line(name: str, budget: Json) -> str:
    if condition(budget, "DisruptionAllowed").get("reason") == "SyncFailed":
        return f"budget {name} SyncFailed"
    status = budget["status"]
    return f"budget {name} {status['currentHealthy']}/{status['expectedPods']} allows {status['disruptionsAllowed']}"


def lines(cluster: Cluster, space: str) -> list[str]:
    out = [pod_line(pod) for pod in cluster.all("pods", space).values()]
    sets = Counter(name.split("-")[0] for name in cluster.all("replicasets", space))
    for name, one in cluster.all("deployments", space).items():
        out.append(f"deployment {name} {one['spec']['replicas']} sets {sets[name]}")
    out += [f"statefulset {name} {one['spec']['replicas']}" for name, one in cluster.all("statefulsets", space).items()]
    out += [budget_line(name, one) for name, one in cluster.all("poddisruptionbudgets", space).items()]
    nodes = cluster.all("nodes", space)
    out += [f"cordoned {name.split('.')[1]}" for name, one in nodes.items() if one["spec"].get("unschedulable")]
    for one in cluster.all("endpointslices", space).values():
        ready = [endpoint for endpoint in one.get("endpoints") or [] if endpoint["conditions"]["ready"]]
        out += [f"endpoint {port['name']} {port['port']}" for port in one.get("ports") or [] for _ in ready]
    return [line if count == 1 else f"{line} *{count}" for line, count in sorted(Counter(out).items())]


def has_work(cluster: Cluster, space: str) -> bool:
    """Whether a controller is known to have more to do, however long nothing has changed."""
    for resource in ("deployments", "replicasets", "statefulsets", "daemonsets"):
        for one in cluster.all(resource, space).values():
            if one["status"].get("observedGeneration") != one["metadata"]["generation"]:
                return True
    for pod in cluster.all("pods", space).values():
        if "deletionTimestamp" in pod["metadata"] or not ("nodeName" in pod["spec"] or condition(pod, "PodScheduled")):
            return True
    # A Job waits for 10 s or more before it replaces a pod.
    jobs = cluster.all("jobs", space).values()
    return any(not job["status"].get("active") and not job["status"].get("conditions") for job in jobs)
