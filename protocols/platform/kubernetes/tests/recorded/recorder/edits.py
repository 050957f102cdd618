"""Edits of a manifest at the border of what the API server accepts. Which side each is on is for the server to say."""

from typing import Any

Json = Any
Edit = dict[str, Json]  # a new value for each path; None removes the field

POD = "spec/template/spec/"
MAIN = POD + "containers/0/"


def rolling(surge: Json, unavailable: Json) -> Json:
    return {"type": "RollingUpdate", "rollingUpdate": {"maxSurge": surge, "maxUnavailable": unavailable}}


def claim_template(name: str, mode: str, size: str = "1Gi") -> Json:
    return {"metadata": {"name": name}, "spec": {"accessModes": [mode], "resources": {"requests": {"storage": size}}}}


def ports(*each: Json) -> Edit:
    return {MAIN + "ports": list(each)}


SELECTOR: list[Edit] = [
    {"spec/selector/matchLabels/tier": "x", "spec/template/metadata/labels/tier": "x"},
    {"spec/selector/matchExpressions": [{"key": "app", "operator": "Exists"}]},
    {"spec/template/metadata/labels/tier": "y"},
    {"spec/template/metadata/labels/app": "other"},
]

# Fields of which some cannot change.
CHANGES: dict[str, list[Edit]] = {
    "Deployment": [*SELECTOR, {"spec/revisionHistoryLimit": 5}, {"spec/progressDeadlineSeconds": 900}],
    "StatefulSet": [
        *SELECTOR,
        {"spec/podManagementPolicy": "Parallel"},
        {"spec/podManagementPolicy": "OrderedReady"},
        {"spec/podManagementPolicy": None},
        {"spec/serviceName": "other"},
        {"spec/volumeClaimTemplates": [claim_template("data", "ReadWriteOnce", "2Gi")]},
        {"spec/volumeClaimTemplates": [claim_template("data", "ReadWriteOncePod")]},
        {"spec/volumeClaimTemplates": [claim_template("logs", "ReadWriteOnce")]},
        {"spec/revisionHistoryLimit": 5},
        {"spec/minReadySeconds": 1},
        {"spec/persistentVolumeClaimRetentionPolicy": {"whenDeleted": "Delete"}},
    ],
    "DaemonSet": [*SELECTOR, {"spec/updateStrategy": {"type": "OnDelete"}}],
    "Job": [
        {MAIN + "image": "app:9"},
        {"spec/template/metadata/labels/tier": "x"},
        {"spec/completions": 5},
        {"spec/completionMode": "Indexed"},
        {"spec/parallelism": 2},
        {"spec/backoffLimit": 9},
        {"spec/activeDeadlineSeconds": 9000},
        {MAIN + "env": [{"name": "A", "value": "1"}]},
    ],
    "Pod": [
        {"spec/containers/0/env": [{"name": "A", "value": "1"}]},
        {"spec/containers/0/resources/requests/cpu": "15m"},
        {"spec/restartPolicy": "Never"},
        {"metadata/labels/tier": "x"},
    ],
    "Service": [{"spec/clusterIP": "None"}, {"spec/sessionAffinity": "ClientIP"}, {"spec/selector/app": "b"}],
    "PersistentVolumeClaim": [
        {"spec/accessModes": ["ReadWriteMany"]},
        {"spec/accessModes": ["ReadWriteOncePod"]},
        {"spec/storageClassName": "other"},
        {"spec/resources/requests/storage": "500Mi"},
        {"spec/volumeMode": "Block"},
        {"metadata/labels": {"tier": "x"}},
    ],
    "PodDisruptionBudget": [{"spec/selector": {"matchLabels": {"app": "b"}}}, {"spec/selector": {}}],
    "HorizontalPodAutoscaler": [{"spec/scaleTargetRef/name": "nobody"}],
}

TEMPLATE: list[Edit] = [
    ports({"containerPort": 0}),
    ports({"containerPort": 65536}),
    ports({"containerPort": 65535}),
    ports({"containerPort": 80, "hostPort": 70000}),
    ports({"containerPort": 80, "protocol": "tcp"}),
    ports({"containerPort": 80, "name": "a-name-of-sixteen"}),
    ports({"containerPort": 80, "name": "HTTP"}),
    ports({"containerPort": 80, "name": "8080"}),
    ports({"containerPort": 80, "name": "a--b"}),
    ports({"containerPort": 80, "name": "web"}, {"containerPort": 81, "name": "web"}),
    ports({"containerPort": 80, "hostPort": 90}, {"containerPort": 81, "hostPort": 90}),
    ports({"containerPort": 80, "hostPort": 90}, {"containerPort": 81, "hostPort": 90, "protocol": "UDP"}),
    {POD + "hostNetwork": True, **ports({"containerPort": 80, "hostPort": 81})},
    {MAIN + "name": "Main"},
    {MAIN + "image": ""},
    {MAIN + "imagePullPolicy": "Sometimes"},
    {MAIN + "resources": {"requests": {"cpu": "2"}, "limits": {"cpu": "1"}}},
    {MAIN + "resources/requests/memory": "-1Mi"},
    {MAIN + "resources/requests/memory": "1GB"},
    {MAIN + "volumeMounts": [{"name": "nowhere", "mountPath": "/x"}]},
    {MAIN + "env": [{"name": "A", "value": 1}]},
    {MAIN + "env": [{"name": "", "value": "1"}]},
    {MAIN + "livenessProbe": {"tcpSocket": {"port": 80}, "successThreshold": 2}},
    {MAIN + "livenessProbe": {"tcpSocket": {"port": 80}, "httpGet": {"port": 80}}},
    {MAIN + "livenessProbe": {"periodSeconds": 5}},
    {MAIN + "livenessProbe": {"tcpSocket": {"port": 0}}},
    {MAIN + "livenessProbe": {"httpGet": {"port": "80"}}},
    {MAIN + "livenessProbe": {"httpGet": {"port": 80, "scheme": "FTP"}}},
    {MAIN + "livenessProbe": {"grpc": {"port": "grpc"}}},
    {MAIN + "readinessProbe/periodSeconds": -1},
    {MAIN + "readinessProbe/timeoutSeconds": 0},
    {MAIN + "readinessProbe/terminationGracePeriodSeconds": 5},
    {MAIN + "lifecycle": {"preStop": {"sleep": {"seconds": 60}}}},
    {MAIN + "lifecycle": {"preStop": {"sleep": {"seconds": 1}, "exec": {"command": ["true"]}}}},
    {MAIN + "lifecycle": {"preStop": {}}},
    {MAIN + "readinesProbe": {}},
    {POD + "restartPolicy": "Never"},
    {POD + "activeDeadlineSeconds": 100},
    {POD + "dnsPolicy": "Cluster"},
    {POD + "containers": []},
    {POD + "initContainers": [{"name": "main", "image": "done:1"}]},
    {POD + "initContainers": [{"name": "init", "image": "done:1", "readinessProbe": {"tcpSocket": {"port": 80}}}]},
    {POD + "volumes": [{"name": "x", "emptyDir": {}, "persistentVolumeClaim": {"claimName": "v"}}]},
    {POD + "volumes": [{"name": "x", "persistentVolumeClaim": {"claimName": ""}}]},
    {POD + "tolerations": [{"key": "k", "operator": "Exists", "value": "v"}]},
    {POD + "tolerations": [{"operator": "Equal", "value": "v"}]},
    {POD + "tolerations": [{"key": "k", "effect": "NoSchedule", "tolerationSeconds": 5}]},
    {POD + "topologySpreadConstraints": [{"maxSkew": 0, "topologyKey": "z", "whenUnsatisfiable": "ScheduleAnyway"}]},
    {POD + "affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [{"topologyKey": ""}]}}},
    {POD + "affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": []}}}},
    {"spec/template/metadata/labels/tier": "not valid"},
    {"spec/minReadySeconds": -1},
]

# Values of which most are invalid.
VALUES: dict[str, list[Edit]] = {
    "Deployment": [
        *TEMPLATE,
        {"spec/replicas": -1},
        {"spec/replicas": "2"},
        {"spec/strategy": rolling(0, 0)},
        {"spec/strategy": rolling("0%", "0%")},
        {"spec/strategy": rolling("200%", "100%")},
        {"spec/strategy": rolling(1, "101%")},
        {"spec/strategy": rolling("1", 1)},
        {"spec/strategy": {**rolling(1, 1), "type": "Recreate"}},
        {"spec/minReadySeconds": 2, "spec/progressDeadlineSeconds": 2},
    ],
    "StatefulSet": [
        *TEMPLATE[::4],
        {"spec/updateStrategy": {"type": "Recreate"}},
        {"spec/updateStrategy": {"rollingUpdate": {"partition": -1}}},
        {"spec/updateStrategy": {"type": "OnDelete", "rollingUpdate": {"partition": 1}}},
    ],
    "DaemonSet": [
        {"spec/updateStrategy": rolling(1, 1)},
        {"spec/updateStrategy": rolling(0, 0)},
        {"spec/updateStrategy": rolling(1, 0)},
        {"spec/replicas": 2},
    ],
    "Job": [{"spec/parallelism": -1}, {"spec/backoffLimit": -1}, {"spec/ttlSecondsAfterFinished": -1}],
    "Pod": [{"metadata/labels/tier": "-x"}],
    "Service": [
        {"spec/ports": [{"port": 80}, {"port": 81}]},
        {"spec/ports": [{"name": "x", "port": 80}, {"name": "x", "port": 81}]},
        {"spec/ports/0/port": 0},
        {"spec/ports/0/targetPort": 65536},
        {"spec/ports/0/targetPort": "8080"},
        {"spec/ports/0/targetPort": "Not_a_name"},
        {"spec/ports/0/protocol": "HTTP"},
        {"spec/ports/0/nodePort": 30080},
        {"spec/ports": []},
        {"spec/type": "Internal"},
        {"spec/externalTrafficPolicy": "Local"},
    ],
    "PersistentVolumeClaim": [
        {"metadata/name": "w", "spec/accessModes": ["ReadWriteOncePod", "ReadWriteOnce"]},
        {"metadata/name": "w", "spec/accessModes": ["ReadWriteMany", "ReadWriteOnce"]},
        {"metadata/name": "w", "spec/accessModes": []},
        {"metadata/name": "w", "spec/accessModes": ["ReadWrite"]},
        {"metadata/name": "w", "spec/resources": None},
        {"metadata/name": "w", "spec/resources/requests/storage": "0"},
    ],
    "PodDisruptionBudget": [
        {"spec/minAvailable": 1, "spec/maxUnavailable": 1},
        {"spec/minAvailable": None, "spec/maxUnavailable": None},
        {"spec/minAvailable": "101%", "spec/maxUnavailable": None},
        {"spec/minAvailable": None, "spec/maxUnavailable": -1},
        {"spec/minAvailable": "1", "spec/maxUnavailable": None},
        {"spec/unhealthyPodEvictionPolicy": "Always"},
        {"spec/selector": {"matchExpressions": [{"key": "app", "operator": "In"}]}},
    ],
    "HorizontalPodAutoscaler": [
        {"spec/minReplicas": 0},
        {"spec/minReplicas": 5, "spec/maxReplicas": 4},
        {"spec/maxReplicas": None},
        {"spec/metrics": [{"type": "External"}]},
        {"spec/metrics": [{"type": "Resource", "resource": {"name": "cpu", "target": {"type": "Utilization"}}}]},
        {"spec/behavior": {"scaleDown": {"stabilizationWindowSeconds": 3601}}},
        {"spec/behavior": {"scaleUp": {"policies": [{"type": "Pods", "value": 0, "periodSeconds": 15}]}}},
        {"spec/behavior": {"scaleUp": {"policies": [{"type": "Pods", "value": 1, "periodSeconds": 1801}]}}},
    ],
}
