"""Seeded cases. Each has a theme, which makes one feature likely; all the others may be in it too."""

import random
from collections import Counter

from edits import CHANGES, MAIN, POD, VALUES, Edit, Json, claim_template, rolling

THEMES = ("volumes", "ports", "hostports", "drain", "autoscaler", "apply")
CORDON = {"key": "node.kubernetes.io/unschedulable", "operator": "Exists", "effect": "NoSchedule"}
TARGET = {"type": "AverageValue", "averageValue": "10"}
OBJECT = {"kind": "Service", "name": "s", "apiVersion": "v1"}
METRICS: list[Json] = [
    {"type": "External", "external": {"metric": {"name": "queue"}, "target": TARGET}},
    {"type": "Pods", "pods": {"metric": {"name": "rate"}, "target": TARGET}},
    {"type": "Object", "object": {"metric": {"name": "rate"}, "describedObject": OBJECT, "target": TARGET}},
]
CPU = {"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization", "averageUtilization": 50}}}
ADDRESSES: list[Json] = [{}, {}, {"hostIP": "0.0.0.0"}, {"hostIP": "127.0.0.1"}, {"hostIP": "127.0.0.2"}]
AMOUNTS: list[tuple[str, Json]] = [
    *(("minAvailable", amount) for amount in (0, 1, 1, 2, "34%", "50%", "100%")),
    *(("maxUnavailable", amount) for amount in (0, 1, 1, 2, "10%", "50%", "100%")),
]


def manifest(version: str, kind: str, name: str, spec: Json) -> Json:
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, "spec": spec}


def key_of(one: Json) -> str:
    return f"{one['kind'].lower()}/{one['metadata']['name']}"


class Case:
    def __init__(self, seed: int, used: Counter[str]) -> None:
        self.random = random.Random(seed)
        self.used = used
        self.theme = THEMES[seed % len(THEMES)]
        self.name = f"{self.theme}-{seed}"
        self.objects: list[Json] = []
        self.version = 1
        zones = self.random.choice(["a", "aa", "aa", "ab", "aaa", "aaa", "aab", "abc", "aabb"])
        # Unequal sizes leave the scheduler few ties to break at random. With close ones, a new pod goes to another node.
        close = self.chance(0.2, "volumes", 0.7)
        sizes = self.random.sample([1000, 1080, 1170, 1270] if close else [1000, 1500, 2300, 3600, 6000], len(zones))
        self.nodes: list[Json] = [{"name": f"m{n + 1}", "zone": zone, "millicores": sizes[n]} for n, zone in enumerate(zones)]

    def chance(self, usual: float, theme: str = "", in_theme: float = 0.9) -> bool:
        return self.random.random() < (in_theme if theme == self.theme else usual)

    def of_kind(self, *kinds: str) -> list[Json]:
        return [one for one in self.objects if one["kind"] in kinds]

    def protocol(self) -> Json:
        return self.random.choice([{}, {}, {}, {"protocol": "TCP"}, {"protocol": "UDP"}, {"protocol": "UDP"}])

    def host_port(self) -> Json:
        address = self.random.choice(ADDRESSES)
        return {"containerPort": 53, "hostPort": self.random.choice([53, 53, 53, 54]), **self.protocol(), **address}

    def container_ports(self, base: int) -> list[Json]:
        names = self.random.sample(["http", "dns", "admin"], self.random.randint(1, 2))
        return [{"name": name, "containerPort": base + n, **self.protocol()} for n, name in enumerate(names)]

    def pod(self, name: str, kind: str) -> Json:
        pick = self.random.choice
        main: Json = {"name": "main", "image": "app:1", "resources": {"requests": {"cpu": f"{pick([100, 150, 250])}m"}}}
        main["readinessProbe"] = {"exec": {"command": ["true"]}, "periodSeconds": 1}
        spec: Json = {"containers": [main]}
        if self.chance(0.3, "ports"):
            main["ports"] = self.container_ports(8080)
        if self.chance(0.1, "ports", 0.7):
            side: Json = {"name": "side", "image": "side:1", "ports": self.container_ports(9090)}
            if self.chance(0.3):
                spec["initContainers"] = [{**side, "restartPolicy": "Always"}]
            else:
                spec["containers"].append(side)
        if self.chance(0.1, "hostports"):
            if self.chance(0.15):
                spec["hostNetwork"] = True
                main.setdefault("ports", []).append({"containerPort": 53, **self.protocol()})
            else:
                pick(spec["containers"] + spec.get("initContainers", [])).setdefault("ports", []).append(self.host_port())
        if self.chance(0.1, "drain", 0.3):
            spec["tolerations"] = [pick([CORDON, {"operator": "Exists"}])]
        if kind != "DaemonSet" and self.chance(0.08, "volumes", 0.2):
            term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": name}}}
            spec["affinity"] = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}
        if kind in ("Deployment", "StatefulSet", "Job") and self.chance(0.1, "volumes", 0.7 if kind == "Deployment" else 0.2):
            spec["volumes"] = [{"name": "v", "persistentVolumeClaim": {"claimName": self.claim(name)}}]
            main["volumeMounts"] = [{"name": "v", "mountPath": "/v"}]
        return {"metadata": {"labels": {"app": name, "team": "t"}}, "spec": spec}

    def mode(self) -> str:
        return self.random.choice(["ReadWriteOnce"] * 4 + ["ReadWriteOncePod"] * 3 + ["ReadWriteMany"])

    def claim(self, workload: str) -> str:
        others = self.of_kind("PersistentVolumeClaim")
        if others and self.chance(0.2):
            return str(others[0]["metadata"]["name"])
        self.objects.append(manifest("v1", "PersistentVolumeClaim", "v" + workload, claim_template("", self.mode())["spec"]))
        return "v" + workload

    def strategy(self) -> Json:
        return self.random.choice([{"type": "Recreate"}, {"type": "Recreate"}, rolling(0, 1), rolling(1, 0), rolling("50%", "50%")])

    def workload(self, name: str, kind: str) -> Json:
        pod = self.pod(name, kind)
        if kind == "Pod":
            return {"apiVersion": "v1", "kind": kind, "metadata": {"name": name, **pod["metadata"]}, "spec": pod["spec"]}
        if kind == "Job":
            pod["spec"]["restartPolicy"] = "Never"
            pod["spec"]["containers"][0]["image"] = self.random.choice(["app:1", "done:1"])
            del pod["spec"]["containers"][1:]
            return manifest("batch/v1", kind, name, {"template": pod})
        spec: Json = {"selector": {"matchLabels": {"app": name}}, "template": pod}
        if kind != "DaemonSet" and self.chance(0.8):
            spec["replicas"] = self.random.choice([1, 1, 1, 2] if "volumes" in pod["spec"] else [1, 2, 2, 3, 4])
        if kind == "Deployment" and self.chance(0.5):
            spec["strategy"] = self.strategy()
        if kind == "StatefulSet":
            spec["serviceName"] = name
            if self.chance(0.4):
                spec["podManagementPolicy"] = "Parallel"
            if self.chance(0.4, "volumes"):
                spec["volumeClaimTemplates"] = [claim_template("data", self.mode())]
                pod["spec"]["containers"][0].setdefault("volumeMounts", []).append({"name": "data", "mountPath": "/data"})
        return manifest("apps/v1", kind, name, spec)

    def service_ports(self) -> list[Json]:
        targets = self.random.choices(["http", "http", "dns", "admin", 8080, 9090, 7000, None], k=self.random.choice([1, 1, 2]))
        return [
            {"name": f"p{n}", "port": 8080 + n, **self.protocol(), **({"targetPort": target} if target else {})}
            for n, target in enumerate(targets)
        ]

    def selector(self) -> Json:
        return self.random.choice([{"app": "a"}, {"app": "a"}, {"app": "b"}, {"team": "t"}, {"team": "t"}])

    def budget(self, name: str) -> Json:
        field, amount = self.random.choice(AMOUNTS)
        spec = {"selector": {"matchLabels": self.selector()}, field: amount}
        if self.chance(0.2):
            spec["unhealthyPodEvictionPolicy"] = "AlwaysAllow"
        return manifest("policy/v1", "PodDisruptionBudget", name, spec)

    def autoscaler(self, target: Json) -> Json:
        least = self.random.randint(1, 3)
        spec: Json = {
            "scaleTargetRef": {"apiVersion": "apps/v1", "kind": target["kind"], "name": target["metadata"]["name"]},
            "minReplicas": least,
            "maxReplicas": least + self.random.randint(0, 2),
            "metrics": [self.random.choice(METRICS)] + ([CPU] if self.chance(0.3) else []),
        }
        if self.chance(0.7):
            spec["behavior"] = {"scaleDown": {"stabilizationWindowSeconds": 0}}
        return manifest("autoscaling/v2", "HorizontalPodAutoscaler", "h", spec)

    def fill(self) -> None:
        kinds = [self.random.choice(["Deployment", "Deployment", "StatefulSet"])]
        others = ["Deployment", "Deployment", "StatefulSet", "StatefulSet", "DaemonSet", "DaemonSet", "Job", "Job", "Pod"]
        if self.chance(0.6, "hostports", 1) or self.theme == "drain":
            kinds.append(self.random.choice(others + ["Job"] * 4 * (self.theme == "drain")))
        for name, kind in zip("ab", kinds):
            self.objects.append(self.workload(name, kind))
        if self.chance(0.25, "ports", 1):
            self.objects.append(manifest("v1", "Service", "s", {"selector": self.selector(), "ports": self.service_ports()}))
        if self.chance(0.3, "drain", 1):
            self.objects.append(self.budget("p"))
            if self.chance(0.12):
                self.objects.append(self.budget("q"))
        if self.chance(0.15, "autoscaler", 1):
            self.objects.append(self.autoscaler(self.of_kind("Deployment", "StatefulSet")[0]))

    def image(self) -> str:
        self.version += 1
        return f"{'never' if self.chance(0.15) else 'app'}:{self.version}"

    def ordinary_edit(self, one: Json) -> Edit:
        pick = self.random.choice
        if one["kind"] == "Service":
            return {"spec/ports": self.service_ports()}
        if one["kind"] == "PodDisruptionBudget":
            field, amount = pick(AMOUNTS)
            return {"spec/minAvailable": None, "spec/maxUnavailable": None, "spec/" + field: amount}
        if one["kind"] == "HorizontalPodAutoscaler":
            least = pick([None, 2, 4])
            return {"spec/minReplicas": least, "spec/maxReplicas": (least or 1) + pick([0, 1])}
        edits: list[Edit] = [{}, {MAIN + "image": self.image()}, {POD + "tolerations": pick([None, [CORDON]])}]
        edits.append({MAIN + "env": pick([None, [{"name": "V", "value": str(self.version)}]])})
        if one["kind"] != "DaemonSet":
            edits += [{}, {"spec/replicas": None}, {"spec/replicas": None}, {"spec/replicas": self.random.randint(0, 4)}]
        if one["kind"] == "Deployment":
            edits.append({"spec/strategy": pick([None, self.strategy()]), MAIN + "image": self.image()})
        return pick(edits)

    def border_edit(self, table: dict[str, list[Edit]]) -> Json:
        """One of the edits that the cases so far have used least, so that each gets its turn."""
        choices = [(one, edit) for one in self.objects for edit in table[one["kind"]]]
        self.random.shuffle(choices)
        one, edit = min(choices, key=lambda choice: self.used[f"{choice[0]['kind']}{choice[1]}"])
        self.used[f"{one['kind']}{edit}"] += 1
        return {"edit": key_of(one), "fields": edit}

    def step(self, command: str) -> Json:
        pick = self.random.choice
        scalable = key_of(pick(self.of_kind("Deployment", "StatefulSet")))
        if command == "scale":
            return {"scale": scalable, "replicas": pick([0, 1, 1, 2, 3, 4, 6])}
        if command == "set":
            return {"edit": scalable, "fields": {MAIN + "image": self.image()}} if self.chance(0.5) else self.set_image(scalable)
        if command == "restart":
            return {"restart": scalable}
        if command == "drain":
            # A Job's back-off would race with the drains of the next nodes.
            if not self.of_kind("Job") and self.chance(0.3):
                return {"drain": "all", "for": "3s"}
            return {"drain": max(self.random.choices(self.nodes, k=3), key=lambda node: int(node["millicores"]))["name"]}
        one = pick([one for one in self.objects if one["kind"] not in ("Job", "Pod", "PersistentVolumeClaim")])
        one = self.of_kind("Deployment", "StatefulSet")[0] if self.chance(0.2, "apply", 0.7) else one
        return {"edit": key_of(one), "fields": self.ordinary_edit(one)}

    def set_image(self, target: str) -> Json:
        # Which container of several `set` means is Faultline's own rule, so those are restarted.
        pod = next(one for one in self.objects if key_of(one) == target)["spec"]["template"]["spec"]
        alone = len(pod["containers"]) == 1 and "initContainers" not in pod
        return {"set": target, "image": self.image()} if alone else {"restart": target}

    def steps(self) -> list[Json]:
        usual = ["scale", "set", "restart", "edit", "edit", "drain"]
        commands = {
            "volumes": ["set", "drain"],
            "ports": ["edit", "set"],
            "hostports": ["set", "scale"],
            "drain": ["drain", "edit"],
            "autoscaler": ["scale", "edit"],
            "apply": [self.random.choice(["scale", "set", "restart"]), "edit", "edit"],
        }[self.theme]
        while len(commands) < 4:
            more = self.random.choice(usual)
            if more != "drain" or more not in commands:
                commands.insert(self.random.randint(0, len(commands)), more)
        out = [self.step(command) for command in commands]
        out.insert(self.random.randint(0, len(out)), self.border_edit(CHANGES if self.chance(0.5, "apply") else VALUES))
        return [{"apply": self.objects}, *out, self.border_edit(VALUES)]


def cases(count: int) -> list[Json]:
    used: Counter[str] = Counter()
    out = []
    for seed in range(count):
        case = Case(seed, used)
        case.fill()
        out.append({"name": case.name, "nodes": case.nodes, "steps": case.steps()})
    return out
