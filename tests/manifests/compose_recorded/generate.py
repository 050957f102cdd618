"""Seeded compose projects that mix the features of the format. About half of them have a mistake."""

import json
import random
from dataclasses import dataclass
from typing import Any

Mapping = dict[str, Any]

NAMES = ["api", "db", "cache", "job", "proxy"]
CONDITIONS = ["service_started", "service_healthy", "service_completed_successfully"]
ENV_LINES = ["TAG=2", "TAG=", "export N=2", "N='3'", 'WAIT="1m5s" # a comment', "WAIT=${N:-4}s", "POLICY=always", "VOL=data",
             "COMPOSE_PROFILES=debug", "COMPOSE_PROFILES=tools, other", "COMPOSE_PROFILES=*", "COMPOSE_PROFILES=debug,tools"]
DECLARED: Mapping = {"networks": {"back": None}, "volumes": {"data": None}, "secrets": {"key": {"environment": "KEY"}},
                     "configs": {"site": {"content": "x"}}}
FIELDS: dict[str, list[Any]] = {
    "restart": ["no", "always", "on-failure", "on-failure:3", "unless-stopped", "${POLICY:-on-failure}", "${POLICY-no}"],
    "healthcheck": [{"test": "true"}, {"test": ["CMD", "true"], "interval": "5s", "retries": 5}, {"interval": "${WAIT:-1m30s}"},
                    {"timeout": "1500ms", "start_period": "1m", "start_interval": "2s"}, {"retries": "${N:-7}"},
                    {"disable": False}, {"test": ["CMD-SHELL", "echo $$HOME"], "timeout": "0.5s"}],
    "deploy": [{"replicas": 2}, {"replicas": "${N:-1}"}, {"replicas": 0}, {"restart_policy": {"condition": "on-failure"}},
               {"restart_policy": {"condition": "on-failure", "max_attempts": 4, "delay": "5s"}},
               {"restart_policy": {"condition": "any"}}, {"restart_policy": {"window": "1m"}},
               {"resources": {"limits": {"cpus": "0.5", "memory": "128M"}}}, {"resources": {"limits": {"pids": 50}}}],
    "stop_grace_period": ["3s", "1m", "${WAIT:-20s}"],
    "stop_signal": ["SIGINT", "SIGQUIT"],
    "init": [True, False, "${INIT:-true}"],
    "networks": [["back"], {"back": {"aliases": ["x"]}}, ["default", "back"]],
    "volumes": [["data:/data"], ["./src:/data:ro"], ["/cache"], ["${VOL:-./v}:/v"],
                [{"type": "volume", "source": "data", "target": "/d"}]],
    "secrets": [["key"], [{"source": "key", "target": "k"}]],
    "configs": [["site"]],
    "ports": [["80"], ["127.0.0.1::80/udp"], ["8000-8002:80"], [{"target": 80}]],
    "environment": [{"A": "${TAG:+x}", "B": None, "C": 1}, ["A=$$x", "B"]],
    "pre_start": [[{"command": ["true"]}]],
}
RARE_FIELDS: dict[str, list[Any]] = {
    "profiles": [["debug"], ["tools"], ["debug", "tools"]],
    "scale": [2, "${N:-2}"],
    "cpus": [0.5, "1.25"],
    "mem_limit": ["128m", "1.5g", 268435456],
    "pids_limit": [50],
    "container_name": ["fixed"],
}
MISTAKES: list[tuple[str, Any]] = [
    ("networks", ["nowhere"]), ("networks", {"nowhere": None}), ("volumes", ["lost:/data"]), ("secrets", ["lost"]),
    ("volumes", [{"type": "volume", "source": "lost", "target": "/l"}]), ("volumes", [{"source": "data", "target": "/l"}]),
    ("volumes", ["data::ro"]), ("configs", [{"source": "lost"}]), ("models", ["lost"]), ("network_mode", "host"),
    ("build", {"context": ".", "secrets": ["lost"]}), ("build", {"contxt": "."}), ("tmpfs", ["/data"]),
    ("depends_on", ["lost"]), ("depends_on", {"lost": {"condition": "service_started", "required": False}}),
    ("depends_on", ["proxy"]), ("depends_on", {"api": {"condition": "service_ready"}}), ("depends_on", {"api": {"required": True}}),
    ("depends_on", "api"), ("links", ["lost:alias"]), ("volumes_from", ["lost"]), ("pid", "service:lost"), ("extends", "lost"),
    ("extends", {"file": "lost.yaml", "service": "a"}), ("extends", {"file": "base.yaml"}), ("profiles", "debug"),
    ("healthcheck", {"interval": 30}), ("healthcheck", {"interval": "30"}), ("healthcheck", {"timeout": "1d"}),
    ("healthcheck", {"test": ["curl", "x"]}), ("healthcheck", {"retries": "many"}), ("healthcheck", {"intervall": "1s"}),
    ("healthcheck", {"disable": True}), ("healthcheck", {"test": ["NONE"]}), ("healthcheck", None), ("restart", False),
    ("restart", "sometimes"), ("deploy", {"replicas": -1}), ("deploy", {"resources": {"limits": {"memory": 134217728}}}),
    ("deploy", {"resources": {"limits": {"memory": "lots"}}}), ("deploy", {"restart_policy": {"delay": "soon"}}),
    ("deploy", {"update_config": {"paralelism": 1}}), ("mem_limit", "1m"), ("cpus", "half"), ("init", "maybe"),
    ("stop_grace_period", 10), ("ports", ["80:eighty"]), ("ports", ["70000:80"]), ("ports", "80:80"), ("environment", None),
    ("environment", {"A": {"b": 1}}), ("environment", {"A": "${"}), ("environment", {"A": "${LOST:?set it}"}),
    ("env_file", "lost.env"), ("image", "${LOST?set it}"), ("image", 7), ("user", 1000), ("command", {"a": 1}),
    ("post_start", [{"user": "root"}]), ("restarts", "always"), ("scale", "${LOST}"), ("logging", {"drivers": "local"}),
]


@dataclass
class Tagged:
    tag: str
    value: Any


def flow(value: Any) -> str:
    """YAML on one line. The key `<<` names an anchor."""
    if isinstance(value, Tagged):
        return f"{value.tag} {flow(value.value)}"
    if isinstance(value, dict):
        return "{" + ", ".join(f"<<: *{it}" if key == "<<" else f"{key}: {flow(it)}" for key, it in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(flow(it) for it in value) + "]"
    return "no" if value == "no" else json.dumps(value)


def document(services: Mapping, others: Mapping) -> str:
    lines = [f"{key}: {flow(value)}" for key, value in others.items()]
    return "\n".join([*lines, "services:", *(f"  {name}: {flow(it)}" for name, it in services.items())]) + "\n"


class Generator:
    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.names = NAMES[: self.random.randint(2, len(NAMES))]
        self.definitions: list[Mapping] = []

    def chance(self, share: float) -> bool:
        return self.random.random() < share

    def fields(self, share: float) -> Mapping:
        out = {key: self.random.choice(values) for key, values in FIELDS.items() if self.chance(share)}
        out |= {key: self.random.choice(values) for key, values in RARE_FIELDS.items() if self.chance(share / 3)}
        self.definitions.append(out)
        return out

    def depend(self, service: Mapping, name: str) -> None:
        earlier = self.names[: self.names.index(name)]
        chosen = [it for it in earlier if self.chance(0.5)]
        if chosen and self.chance(0.35):
            service["depends_on"] = chosen
        elif chosen:
            optional: list[Mapping] = [{}, {}, {"required": False}, {"restart": True}]
            service["depends_on"] = {it: {"condition": self.random.choice(CONDITIONS)} | self.random.choice(optional)
                                     for it in chosen}
        if earlier and self.chance(0.15):
            other = self.random.choice(earlier)
            key, value = self.random.choice([("links", [f"{other}:x"]), ("volumes_from", [other]), ("ipc", f"service:{other}")])
            service[key] = value

    def service(self, name: str) -> Mapping:
        out = self.fields(0.2)
        out["image"] = self.random.choice([name, name + ":${TAG:-1}", name + ":v${TAG-0}"])
        self.depend(out, name)
        return out

    def override(self, name: str) -> Mapping:
        out = self.fields(0.15)
        self.depend(out, name)
        for key in [key for key in out if self.chance(0.2)]:
            out[key] = Tagged("!override", out[key])
        resets = Tagged("!reset", None)
        inner = [("healthcheck", {"interval": resets}), ("deploy", {"resources": resets}), ("depends_on", {"api": resets})]
        whole = ["restart", "healthcheck", "depends_on", "profiles", "deploy", "volumes"]
        out |= {key: resets for key in whole if self.chance(0.08)}
        out |= {key: value for key, value in inner if self.chance(0.08)}
        return out

    def project(self) -> dict[str, str]:
        """The files by their names."""
        services = {name: self.service(name) for name in self.names}
        top: Mapping = {"x-usual": Tagged("&usual", self.fields(0.15))}
        top |= {key: value for key, value in DECLARED.items() if self.chance(0.97)}
        bases = {"root": self.fields(0.15), "app": self.override("api") | {"extends": "root"}}
        for name, service in services.items():
            if self.chance(0.2):
                service["<<"] = "usual"
            if self.chance(0.2):
                service["extends"] = {"file": "base.yaml", "service": self.random.choice(list(bases))}
            elif name != "api" and self.chance(0.12):
                service["extends"] = self.random.choice(["api", {"service": "api"}])
        files: dict[str, tuple[Mapping, Mapping]] = {"compose.yaml": (services, top)}
        if any(isinstance(it.get("extends"), dict) and "file" in it["extends"] for it in services.values()):
            files["base.yaml"] = (bases, {})
        if self.chance(0.3):
            top["include"] = [self.random.choice(["sub/more.yaml", {"path": "sub/more.yaml", "env_file": "sub/.env"}])]
            included = {"api": self.service("api"), "extra": self.service("api")}
            others: Mapping = {"include": ["../compose.yaml"]} if self.chance(0.08) else {"volumes": {"lost": None}}
            files["sub/more.yaml"] = (included, others)
            if self.chance(0.5):
                del services["api"]
        if self.chance(0.5):
            files["compose.override.yaml"] = ({name: self.override(name) for name in self.names[self.random.randint(0, 1):]}, {})
        if self.chance(0.45):
            key, value = self.random.choice(MISTAKES)
            self.random.choice([*self.definitions, *services.values()])[key] = value
        out = {name: document(*parts) for name, parts in files.items()}
        for name in [".env", "sub/.env"] if "sub/more.yaml" in files else [".env"]:
            out[name] = "".join(line + "\n" for line in ENV_LINES if self.chance(0.2))
        return out
