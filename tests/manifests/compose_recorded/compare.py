"""Holds Faultline's reading of compose files against that of Docker Compose. README.md has the method.

    compare.py check SIMULATE ANSWERS
    compare.py record COMPOSE ANSWERS FIRST_SEED LAST_SEED
"""

import json
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path
from typing import Any, Optional

from generate import Generator

Facts = dict[str, Any]

UNITS = {"ns": 1e-6, "us": 1e-3, "ms": 1, "s": 1e3, "m": 6e4, "min": 6e4, "h": 3.6e6, "d": 8.64e7}
POLICIES = {"any": "always", "none": "no", "": "no"}
HEALTH_TIMES = ["interval", "timeout", "start_period", "start_interval"]

# The intended differences, by a part of the error of the side that refuses.
ONLY_COMPOSE_REFUSES = {
    "variable from the shell": r"required variable \w+ is missing a value|error while interpolating .*parsing \"\"",
    "file that is not read": r"env file .* not found",
}
ONLY_FAULTLINE_REFUSES = {
    "restart policy that Docker refuses": r"restart: unknown value",
    "memory limit that Docker refuses": r"smallest memory limit",
    "wait for a disabled health check": r"whose health check is disabled",
}


def milliseconds(text: str) -> int:
    return round(sum(float(number) * UNITS[unit] for number, unit in re.findall(r"([0-9.]+)([a-z]+)", text)))


def health_facts(check: Facts) -> Facts:
    return {key: milliseconds(check.get(key, "")) for key in HEALTH_TIMES} | {"retries": check.get("retries")}


def stated(facts: Facts) -> Facts:
    return {key: value for key, value in facts.items() if value}


def compose_facts(service: Facts) -> Facts:
    """What `docker compose up` gives the daemon, from a service as `docker compose config` prints it."""
    deploy = service.get("deploy", {})
    limits = deploy.get("resources", {}).get("limits", {})
    policy, _, attempts = service.get("restart", "").partition(":")
    if "restart_policy" in deploy:
        policy, attempts = deploy["restart_policy"].get("condition", ""), deploy["restart_policy"].get("max_attempts")
    policy = POLICIES.get(policy, policy)
    check = service.get("healthcheck", {})
    disabled = check.get("disable") or check.get("test") == ["NONE"]
    return stated({
        "image": None if "build" in service else service.get("image"),
        "replicas": str(service.get("scale", deploy.get("replicas", 1))),
        "restart": policy + (f":{attempts}" if attempts and policy == "on-failure" else ""),
        "depends_on": {name: [on["condition"].split("_")[1], on["required"]] for name, on in service.get("depends_on", {}).items()},
        "health": {} if disabled else stated(health_facts(check)),
        "unchecked": bool(disabled),
        "grace": milliseconds(service.get("stop_grace_period", "")),
        "signal": service.get("stop_signal"),
        "init": service.get("init"),
        "cpus": limits.get("cpus") or service.get("cpus"),
        "memory": int(limits.get("memory") or service.get("mem_limit", 0)),
        "pids": limits.get("pids") or service.get("pids_limit"),
    })


def faultline_facts(service: Facts) -> Facts:
    limits = service.get("limits", {})
    attempts = service.get("max_restarts")
    return stated({
        "image": service.get("image"),
        "replicas": str(service.get("replicas", 1)),
        "restart": service.get("restart", "no") + (f":{attempts}" if attempts else ""),
        "depends_on": {on["service"]: [on.get("condition", "started"), on.get("required", True)]
                       for on in service.get("depends_on", [])},
        "health": stated(health_facts(service.get("healthcheck", {}))),
        "grace": milliseconds(service.get("stop_grace_period", "")),
        "signal": service.get("stop_signal"),
        "init": service.get("init"),
    } | {key: limits.get(key) for key in ["cpus", "memory", "pids"]})


def run_in_project(files: dict[str, str], command: list[str]) -> "subprocess.CompletedProcess[str]":
    """Without the environment, so that only the project's files set variables."""
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(scratch, "project")
        for name, text in files.items():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_text(text)
        done = subprocess.run(command, cwd=folder, env={"HOME": scratch}, capture_output=True, text=True, check=False)
        done.stderr = done.stderr.replace(f"{folder}/", "")
        return done


def record(compose: str, seed: int) -> Facts:
    files = Generator(seed).project()
    done = run_in_project(files, [compose, "config", "--format", "json"])
    if done.returncode != 0:
        lines = [line for line in done.stderr.splitlines() if line and "level=warning" not in line]
        return {"seed": seed, "files": files, "refused": " ".join(lines)[:200]}
    services = json.loads(done.stdout)["services"]
    return {"seed": seed, "files": files, "services": {name: compose_facts(it) for name, it in services.items()}}


def comparable(services: Facts, disabled: set[str]) -> Facts:
    """An optional dependency counts only if its profile is on, and no one waits for it to be healthy without a health check."""
    for service in services.values():
        service.pop("unchecked", None)
        depends_on = {name: on for name, on in service.get("depends_on", {}).items() if name in services}
        service["depends_on"] = {name: ["started", False] if name in disabled and on == ["healthy", False] else on
                                 for name, on in depends_on.items()}
    return services


def reason_in(reasons: dict[str, str], error: str) -> Optional[str]:
    return next((reason for reason, pattern in reasons.items() if re.search(pattern, " ".join(error.split()))), None)


def check(simulate: str, case: Facts) -> tuple[Optional[str], str]:
    """How the two agree, or None and how they differ."""
    named = [name for name in ["compose.yaml", "compose.override.yaml"] if name in case["files"]]
    done = run_in_project(case["files"], [simulate, "import", *named, "--out", "-"])
    if done.returncode not in (0, 2):
        return None, f"exit {done.returncode}: {done.stderr}"
    if "refused" in case and done.returncode == 2:
        return "both refuse", ""
    if "refused" in case:
        return reason_in(ONLY_COMPOSE_REFUSES, case["refused"]), "Compose: " + case["refused"]
    if done.returncode == 2:
        return reason_in(ONLY_FAULTLINE_REFUSES, done.stderr), "Faultline: " + done.stderr
    config = json.loads(done.stdout)["systems"][0]["config"]
    active = set(config.get("profiles", []))
    enabled = [it for it in config["services"] if not it.get("profiles") or "*" in active or active & set(it["profiles"])]
    disabled = {name for name, it in case["services"].items() if it.get("unchecked")}
    ours = comparable({it["name"]: faultline_facts(it) for it in enabled}, set())
    theirs = comparable(case["services"], disabled)
    differing = [f"{name}: {ours.get(name)}, but Compose: {theirs.get(name)}"
                 for name in ours | theirs if ours.get(name) != theirs.get(name)]
    return None if differing else "read alike", "\n".join(differing)


def main(mode: str, program: str, answers: str, *seeds: str) -> int:
    program = str(Path(program).resolve())
    if mode == "record":
        cases = [record(program, seed) for seed in range(int(seeds[0]), int(seeds[1]) + 1)]
        Path(answers).write_text("".join(json.dumps(case, separators=(",", ":")) + "\n" for case in cases))
        return 0
    counts: Counter[str] = Counter()
    for line in Path(answers).read_text().splitlines():
        case = json.loads(line)
        agreement, difference = check(program, case)
        counts[agreement or "DIFFERENT"] += 1
        if agreement is None:
            print(f"seed {case['seed']}: {difference}")
    for agreement, count in counts.most_common():
        print(f"{count} {agreement}")
    return 1 if counts["DIFFERENT"] else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
