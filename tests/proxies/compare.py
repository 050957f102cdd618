"""compare.py SIMULATE RECORDING [SETTING...]: runs the presets, and exits with 1 if one differs from the recording."""
import json
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from settings import ARRIVALS_MS, END_MS, SERVICE_MS, SETTINGS, Backend, Setting

# A count may differ by 3 and 3 % of it, since real events that are a millisecond apart can change places. A time may differ by
# 200 ms and 5 % of it.
COUNT_MARGIN = (3, 0.03)
TIME_MARGIN = (200, 0.05)

CLAIMS = ["request-ends-once", "only-available-hosts", "refused-only-without-hosts", "weights-are-exact", "loads-are-true",
          "attempts-are-bounded", "hosts-are-not-overfilled"]


def faults_of(node: str, backend: Backend) -> list[dict[str, object]]:
    since, length = f"{backend.since_ms}ms", f"{backend.until_ms - backend.since_ms}ms"
    if backend.trouble in ("dead", "unreachable"):
        lasts: dict[str, object] = {"for": length} if backend.until_ms < END_MS else {}
        kind = "kill" if backend.trouble == "dead" else "crash"
        return [{"at": since, kind: node} | lasts]
    config: dict[str, object] = {"service_time": f"{backend.service_ms}ms", "workers": backend.workers}
    if backend.trouble == "failing":
        config["failures"] = "100%"
    if backend.trouble == "hanging":
        config.update(brownout_at=since, brownout_for=length, brownout_factor=END_MS // SERVICE_MS)
    # The one way to give a node settings of its own. It is back before the first request.
    return [] if backend == Backend() else [{"at": "100ms", "for": "1ms", "upgrade": node, "config": config}]


def scenario_of(setting: Setting) -> dict[str, object]:
    web = {"service_time": f"{SERVICE_MS}ms", "service_distribution": "fixed", "workers": Backend().workers, "queue": 0}
    balancer: dict[str, object] = {"preset": setting.proxy, "mode": "request", **setting.config}
    patience: dict[str, object] = {"through": "lb", "retry_after": f"{END_MS}ms", "give_up_after": f"{END_MS}ms"}
    clients: list[dict[str, object]] = [{**patience, "arrivals": {"times": [f"{arrival}ms" for arrival in ARRIVALS_MS]}}]
    if balancer["mode"] == "connection":  # a caller has one connection, so each request needs a caller of its own
        clients = [{**patience, "arrivals": {"times": [f"{arrival}ms"]}} for arrival in ARRIVALS_MS]
    return {
        "name": setting.name,
        "systems": [{"name": "web", "protocol": "service", "nodes": len(setting.backends), "config": web},
                    {"name": "lb", "protocol": "balancer", "nodes": 1, "config": balancer}],
        "network": {"latency": "100us"},
        "clients": clients,
        "faults": [fault for n, backend in enumerate(setting.backends) for fault in faults_of(f"web-{n + 1}", backend)],
        "duration": f"{END_MS}ms",
        "quiet": "0s",
        "checks": [f"balancer.{claim}" for claim in CLAIMS],
    }


def simulated(simulate: str, setting: Setting) -> dict[str, Any]:
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump(scenario_of(setting), file)
        file.flush()
        run = subprocess.run([simulate, "run", file.name, "--json"], capture_output=True, text=True)
    if run.returncode not in (0, 3):  # in some settings no request can succeed
        sys.exit(f"{setting.name}: exit code {run.returncode}\n{run.stderr}{run.stdout[:1000]}")
    report = json.loads(run.stdout)
    clients, measures = report["clients"], report["measures"]
    return {
        "attempts": [int(count) for count in measures["balancer.attempts"].split()],
        "retries": measures["balancer.retries"],
        "failed": len(ARRIVALS_MS) - clients["ok"],
        "p50_ms": round(1000 * (clients.get("p50_seconds") or 0)),
        "p99_ms": round(1000 * (clients.get("p99_seconds") or 0)),
    }


def near(real: int, model: int, margin: tuple[int, float], slack: int = 0) -> bool:
    return abs(real - model) <= margin[0] + margin[1] * real + slack


def differences(setting: Setting, real: dict[str, Any], model: dict[str, Any]) -> list[str]:
    pairs = zip(real["attempts"], model["attempts"], strict=True)
    slack_in_attempts = setting.slack * int(str(setting.config.get("attempts", 4)))  # each of these requests may use all
    agrees = {
        "attempts": all(near(*pair, COUNT_MARGIN, slack_in_attempts) for pair in pairs),
        "retries": near(real["retries"], model["retries"], COUNT_MARGIN, slack_in_attempts),
        "failed": near(real["failed"], model["failed"], COUNT_MARGIN, setting.slack),
        "p50_ms": near(real["p50_ms"], model["p50_ms"], TIME_MARGIN),
        "p99_ms": near(real["p99_ms"], model["p99_ms"], TIME_MARGIN),
    }
    return [figure for figure, holds in agrees.items() if not holds]


def main(simulate: str, recording: str, *names: str) -> int:
    recorded = json.loads(Path(recording).read_text())
    by_name = {setting.name: setting for setting in SETTINGS}
    chosen = [by_name[name] for name in names] or SETTINGS
    agreeing = 0
    for setting in chosen:
        real, model = recorded[setting.name], simulated(simulate, setting)
        wrong = differences(setting, real, model)
        agreeing += not wrong
        print(setting.name, "DIFFERS in " + ", ".join(wrong) if wrong else "agrees")
        print(f"  real   {json.dumps(real)}\n  preset {json.dumps(model)}")
        if setting.slack:
            print(f"  {setting.slack} more requests may differ: {setting.why}")
    print(f"{agreeing} of {len(chosen)} settings agree")
    return 0 if agreeing == len(chosen) else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) > 2 else __doc__)
