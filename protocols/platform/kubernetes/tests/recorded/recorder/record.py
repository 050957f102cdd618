"""record.py PROGRAMS FILE: runs the generated cases on a real control plane, and adds one recording of each to FILE."""

import argparse
import copy
import json
import re
import subprocess
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import generate
import state
from cluster import Cluster, background
from edits import Edit, Json
from stand_ins import StandIns, now

QUIET = 8  # seconds: longer than the autoscaler's period, and than the 5 s after which a drain tries again
LONGEST_STEP = 400


def edited(one: Json, fields: Edit) -> Json:
    out = copy.deepcopy(one)
    for path, value in fields.items():
        *parents, last = path.split("/")
        at = out
        for part in parents:
            at = at[int(part)] if isinstance(at, list) else at.setdefault(part, {})
        if value is None:
            at.pop(last, None)
        else:
            at[last] = copy.deepcopy(value)
    return out


def confined(one: Json, space: str) -> Json:
    """The object with its pods kept to the nodes of its case."""
    if one["kind"] == "Pod":
        return edited(one, {"spec/nodeSelector/case": space})
    return edited(one, {"spec/template/spec/nodeSelector/case": space}) if "template" in one["spec"] else one


def refusal(message: str) -> str:
    """The field that the server names, or else its kind of complaint."""
    field = re.search(r"(?:is invalid: \[?|^\* )((?:spec|metadata)[\w.\[\]]*)", message, re.MULTILINE)
    if field:
        return field[1]
    for words in ("unknown field", "cannot unmarshal", "quantities must match", "unrecognized type", "is forbidden", "is invalid"):
        if words in message:
            return words
    return "FAILED"  # kubectl has not reached a verdict; the test does not take such a recording


class Pulse:
    """Scales a Deployment up and down. A slow machine is quiet too; a beat shows that work gets through all the queues."""

    def __init__(self, cluster: Cluster, stand_ins: StandIns) -> None:
        self.cluster = cluster
        self.beats = 0
        cluster.request("POST", "/api/v1/namespaces", {"metadata": {"name": "pulse"}})
        stand_ins.join("pulse", {"name": "m1", "zone": "a", "millicores": 1000})
        pod = {"metadata": {"labels": {"app": "a"}}, "spec": {"containers": [{"name": "main", "image": "app:1"}]}}
        one = generate.manifest("apps/v1", "Deployment", "a", {"selector": {"matchLabels": {"app": "a"}}, "template": pod})
        cluster.request("POST", "/apis/apps/v1/namespaces/pulse/deployments", confined(one, "pulse"))
        background(self.run)

    def run(self) -> None:
        while not self.cluster.stopped:
            replicas = 1 - self.beats % 2
            self.cluster.request("PATCH", "/apis/apps/v1/namespaces/pulse/deployments/a", {"spec": {"replicas": replicas}})
            time.sleep(2)
            while self.cluster.all("deployments", "pulse").get("a", {}).get("status", {}).get("readyReplicas", 0) != replicas:
                time.sleep(0.2)
            self.beats += 1


class Recording:
    turns = threading.Semaphore(8)  # of the commands that end by themselves

    def __init__(self, cluster: Cluster, pulse: Pulse, stand_ins: StandIns, case: Json) -> None:
        self.cluster = cluster
        self.stand_ins = stand_ins
        self.pulse = pulse
        self.case = case
        self.space: str = case["name"]
        self.files: dict[str, Json] = {}  # as they were last accepted
        self.drain = ""
        self.last_denied = 0.0  # when a budget last refused an eviction
        self.draining: subprocess.Popen[str] | None = None

    def kubectl(self, *words: str, given: str = "") -> str:
        """Its complaint, if it fails."""
        with self.turns:
            process = self.cluster.kubectl(self.space, *words)
            errors = process.communicate(given)[1]
        return errors if process.returncode != 0 else ""

    def path_of(self, one: Json) -> str:
        group = "/api/v1" if one["apiVersion"] == "v1" else f"/apis/{one['apiVersion']}"
        return f"{group}/namespaces/{self.space}/{one['kind'].lower()}s"

    def create(self, one: Json) -> None:
        """The request that `kubectl apply` sends for a new object."""
        self.files[generate.key_of(one)] = one
        sent = edited(confined(one, self.space), {"metadata/namespace": self.space, "metadata/annotations": {}})
        sent["metadata"]["annotations"] = {"kubectl.kubernetes.io/last-applied-configuration": json.dumps(sent)}
        self.cluster.request("POST", self.path_of(one) + "?fieldValidation=Strict", sent)

    def patch(self, key: str, subresource: str, fields: Edit) -> None:
        one = self.files[key]
        self.cluster.request("PATCH", f"{self.path_of(one)}/{one['metadata']['name']}{subresource}", edited({}, fields))

    def apply(self, one: Json) -> str:
        errors = self.kubectl("apply", "-f", "-", given=json.dumps(confined(one, self.space)))
        if not errors:
            self.files[generate.key_of(one)] = one
        return errors

    def drain_nodes(self, step: Json) -> None:
        for name in [node["name"] for node in self.case["nodes"] if step["drain"] in ("all", node["name"])]:
            node = f"{self.space}.{name}"
            self.draining = self.cluster.kubectl(self.space, "drain", node, "--ignore-daemonsets", "--force")
            for line in self.draining.stderr or ():
                if "will retry" in line:
                    self.last_denied = time.monotonic()
            if self.draining.wait() != 0:
                self.drain = "drain failed"
                return
            if "for" in step:
                time.sleep(int(step["for"].removesuffix("s")))
                self.cluster.request("PATCH", f"/api/v1/nodes/{node}", {"spec": {"unschedulable": False}})
        self.drain = ""

    def act(self, step: Json) -> str:
        if "edit" in step:
            return self.apply(edited(self.files[step["edit"]], step["fields"]))
        if "set" in step:
            return self.kubectl("set", "image", step["set"], f"main={step['image']}")
        for one in step.get("apply", []):
            self.create(one)
        if "scale" in step:
            self.patch(step["scale"], "/scale", {"spec/replicas": step["replicas"]})
        if "restart" in step:
            self.patch(step["restart"], "", {"spec/template/metadata/annotations": {"kubectl.kubernetes.io/restartedAt": now()}})
        if "drain" in step:
            self.drain = "drain waits"
            background(self.drain_nodes, step)
        return ""

    def rest(self) -> list[str]:
        start = time.monotonic()
        seen: object = None
        since, beats = start, self.pulse.beats
        while time.monotonic() - start < LONGEST_STEP:
            lines = state.lines(self.cluster, self.space) + ([self.drain] if self.drain else [])
            current = (lines, {pod["metadata"]["uid"] for pod in self.cluster.all("pods", self.space).values()})
            if current != seen or state.has_work(self.cluster, self.space) or self.stand_ins.busy(self.space):
                seen, since, beats = current, time.monotonic(), self.pulse.beats
            elif time.monotonic() - since >= QUIET and self.pulse.beats - beats >= 3:
                if self.drain != "drain waits" or self.last_denied >= since + QUIET:
                    return lines
            time.sleep(1)
        return ["restless"]

    def run(self) -> list[str]:
        out: list[str] = []
        try:
            for step in self.case["steps"]:
                errors = self.act(step)
                if errors:
                    print(f"{self.space}, step {len(out)}: {errors.strip().splitlines()[-1][-300:]}", flush=True)
                out.append(f"refused {refusal(errors)}" if errors else "; ".join(self.rest()))
        finally:
            if self.draining:
                self.draining.kill()
        return out


def record(programs: Path, cases: list[Json]) -> None:
    with tempfile.TemporaryDirectory() as folder:
        cluster = Cluster(programs, Path(folder))
        try:
            cluster.start()
            stand_ins = StandIns(cluster)
            pulse = Pulse(cluster, stand_ins)
            for case in cases:
                cluster.request("POST", "/api/v1/namespaces", {"metadata": {"name": case["name"]}})
                for node in case["nodes"]:
                    stand_ins.join(case["name"], node)
            # A new node is tainted until the controller has seen it.
            while pulse.beats < 2 or any(one["spec"].get("taints") for one in cluster.all("nodes", cases[-1]["name"]).values()):
                time.sleep(1)
            with ThreadPoolExecutor(len(cases)) as pool:
                for case, steps in zip(cases, pool.map(lambda case: Recording(cluster, pulse, stand_ins, case).run(), cases)):
                    case["times"] = case.get("times", 0) + 1
                    if steps not in case.setdefault("recordings", []):
                        case["recordings"].append(steps)
        finally:
            cluster.stop()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="the folder of etcd, kubectl and the three programs of the control plane")
    parser.add_argument("file", type=Path, help="its cases are recorded once more; if it is missing, they are generated")
    parser.add_argument("--cases", type=int, default=204, help="how many to generate")
    parser.add_argument("--together", type=int, default=102, help="how many share a control plane")
    parser.add_argument("--only", default="", help="a regular expression for the names of the cases to record")
    options = parser.parse_args()
    known = options.file.exists()
    cases = [json.loads(line) for line in options.file.read_text().splitlines()] if known else generate.cases(options.cases)
    chosen = [case for case in cases if re.search(options.only, case["name"])]
    while chosen:
        record(options.programs.resolve(), chosen[:options.together])
        del chosen[:options.together]
        options.file.write_text("".join(json.dumps(case, separators=(",", ":")) + "\n" for case in cases))


if __name__ == "__main__":
    main()
