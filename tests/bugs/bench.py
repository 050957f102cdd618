#!/usr/bin/env python3
"""Measures how soon the ready-made nemesis finds known bugs, and checks that it does not accuse their controls.

A control is the correct twin of a small server, or the fixed version of a real one. The group `newest` has no known bugs: its
violations are only listed. README.md describes the cases.

Exit code: 1 if a control is accused, or with --must-find if a bug is missed; otherwise 2 if a build or `simulate` has failed."""
import argparse
import collections
import concurrent.futures
import dataclasses
import json
import math
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
GROUPS = ("small", "public", "replicated", "newest")
# A case that says nothing else is a set behind small/frame.h.
DEFAULTS = {
    "nodes": 1,
    "config": {"command": "exec ./server", "port": 7000, "client": "exec ./client"},
    "clients": {"count": 3, "workload": "set", "think": "100ms", "until": "32s", "reads": "0%"},
    "scenario": {"duration": "50s", "quiet": "20s"},
}
TIMED_OUT = 124  # the exit code of timeout(1)
ROW = "{:<26} {:<8} {:>6} {:>8}   {}"


class MissingPackage(Exception):
    pass


@dataclasses.dataclass
class Run:
    seed: int
    cpu_seconds: float
    verdict: str  # ok, violation, undecided, or error if there is no report
    claim: str = ""
    message: str = ""

    def shows(self, symptoms):
        return self.verdict == "violation" and self.claim in symptoms and bool(re.search(symptoms[self.claim], self.message))

    def headline(self):
        return re.split("[;\n]", self.message)[0]


def merged(base, changes):
    if not isinstance(base, dict) or not isinstance(changes, dict):
        return changes
    return base | {key: merged(base.get(key), value) for key, value in changes.items()}


def load_cases():
    cases = {}
    for group in GROUPS:
        entries = json.loads((HERE / group / "cases.json").read_text())
        common = merged(DEFAULTS, entries.pop("*", {})) | {"group": group}
        cases |= {name: merged(common, entry) for name, entry in entries.items()}
    return cases


def require_debian(package):
    query = ["dpkg-query", "--show", "--showformat=${Status}", package]
    if not shutil.which(query[0]) or subprocess.run(query, capture_output=True).stdout != b"install ok installed":
        raise MissingPackage(f"needs Debian's {package}")


def install_conda(packages, root):
    """Returns a prefix with these packages, named after the first."""
    prefix = root / packages[0].replace("=", "-")
    if all(any(prefix.glob(f"conda-meta/{package.replace('=', '-')}-*.json")) for package in packages):
        return prefix
    needs = f"needs conda-forge's {' '.join(packages)}"
    if not shutil.which("micromamba"):
        raise MissingPackage(f"{needs}, and micromamba to install it")
    create = ["micromamba", "create", "--yes", "--prefix", prefix, "--override-channels", "-c", "conda-forge"]
    result = subprocess.run(create + packages, capture_output=True, text=True)
    if result.returncode != 0:
        raise MissingPackage(f"{needs}: {' '.join(result.stderr.split())[-200:]}")
    return prefix


def compile_c(source, program, flags=()):
    if not shutil.which("cc"):
        raise MissingPackage("needs a C compiler")
    subprocess.run(["cc", "-w", "-pthread", "-o", program, source, *flags], check=True)
    return program.name


def prepare(name, case, folder, conda_root):
    """Fills the folder with scenario.json and the files that it names."""
    for package in case.get("debian", []):
        require_debian(package)
    config = dict(case["config"])
    flags = [f"-l{library}" for library in case.get("libraries", [])]
    if "conda" in case:
        prefix = install_conda(case["conda"], conda_root)
        config["env"] = [f"PATH={prefix}/bin:/usr/sbin:/usr/bin:/bin", *config.get("env", [])]
        flags += [f"-I{prefix}/include", f"-L{prefix}/lib", f"-Wl,-rpath,{prefix}/lib"]

    folder.mkdir(parents=True, exist_ok=True)
    sources = HERE / case["group"]
    config["files"] = [Path(shutil.copy(sources / file, folder)).name for file in config.get("files", [])]
    if "source" in case:
        config["files"].append(compile_c(sources / case["source"], folder / "server", flags))
    if config["client"].startswith(DEFAULTS["config"]["client"]):
        config["files"].append(compile_c(HERE / "small/client.c", folder / "client"))
    nodes = [f"s-{index + 1}" for index in range(case["nodes"])]
    system = {"name": "s", "protocol": "servers", "nodes": nodes, "config": config}
    scenario = {"name": name, "systems": [system], "clients": [case["clients"]], **case["scenario"]}
    (folder / "scenario.json").write_text(json.dumps(scenario, indent=1) + "\n")


def run_command(options, folder, seed):
    limit = ["timeout", "--foreground", "--kill-after=10", str(options.seed_limit)]
    return [*limit, options.simulate, "run", folder / "scenario.json", "--allow", "/bin/sh", "--seed", str(seed)]


def run_seed(options, folder, seed):
    """Keeps the report, unless every claim holds."""
    report_file = folder / f"report-{seed}.json"
    command = [*run_command(options, folder, seed), "--json"]
    with report_file.open("w") as output, subprocess.Popen(command, stdout=output, stderr=subprocess.PIPE) as process:
        errors = process.stderr.read().decode(errors="replace")
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    cpu_seconds = usage.ru_utime + usage.ru_stime
    if process.returncode == TIMED_OUT:
        return Run(seed, cpu_seconds, "error", "--seed-limit", f"no verdict within {options.seed_limit}s; CPU time not counted")
    text = report_file.read_text(errors="replace")
    if process.returncode not in (0, 1, 3) or not text.startswith("{"):
        return Run(seed, cpu_seconds, "error", f"exit code {process.returncode}", " ".join((errors or text).split()))
    report = json.loads(text)
    if report["verdict"] == "ok":
        report_file.unlink()
        return Run(seed, cpu_seconds, "ok")
    claims = {claim["name"]: claim for claim in report["claims"]}
    undecided = [name for name, claim in claims.items() if claim["status"] == "undecided"] + report.get("undecided_by", [])
    name = report["violation"] or next(iter(undecided), "")
    return Run(seed, cpu_seconds, report["verdict"], name, claims.get(name, {}).get("message", "not checked"))


def sweep(options, folder, seeds, stop_at):
    """Returns the runs in the order of their seeds, up to the first with the symptoms `stop_at`.

    `simulate sweep` cannot stop at one particular message, and its CPU time includes the search for decisive events."""
    deadline = time.monotonic() + options.time_limit
    runs, running, waiting = [], collections.deque(), iter(seeds)
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        while not (runs and runs[-1].shows(stop_at)):
            while len(running) < options.jobs and time.monotonic() < deadline and (seed := next(waiting, None)) is not None:
                running.append(pool.submit(run_seed, options, folder, seed))
            if not running:
                break
            runs.append(running.popleft().result())
    return runs


def by_cause(runs, symptoms):
    causes = collections.defaultdict(list)
    for run in runs:
        if run.verdict != "ok":
            kind = "the bug" if run.shows(symptoms) else run.verdict
            causes[kind, run.claim, re.sub(r"\d[\d.]*(?:[mun]?s\b)?", "N", run.headline())].append(run)
    return causes


def keep_bundles(options, folder, runs):
    """Writing a bundle repeats the run, so this is not measured, and only the first seed of each cause gets one."""
    for first, *_ in by_cause(runs, {}).values():
        if first.verdict == "violation":
            bundle = folder / f"bundle-{first.seed}.json"
            result = subprocess.run([*run_command(options, folder, first.seed), "--bundle", bundle], stdout=subprocess.DEVNULL)
            if result.returncode != 1:
                print(f"{bundle}: the repeated run has exit code {result.returncode}, not 1")


def print_causes(role, runs, symptoms):
    for (kind, claim, _), alike in by_cause(runs, symptoms).items():
        print(f"    {role}, {kind}, seed {' '.join(str(run.seed) for run in alike)}: {claim}: {alike[0].headline()[:300]}")


def measure(name, case, options):
    """Prints the row of a case, and returns what it adds to the totals."""
    symptoms = case.get("symptoms", {})
    runs, skipped = {"subject": [], "control": []}, {}
    for role, seeds, stop_at in ("subject", options.seeds, symptoms), ("control", options.control_seeds, {}):
        if not seeds or (role == "control" and role not in case):
            continue
        folder = options.work / name / role
        try:
            with_nemesis = merged({"scenario": {"nemesis": {}}}, case)
            prepare(name, merged(with_nemesis, case.get(role, {})), folder, options.prefix)
            runs[role] = sweep(options, folder, seeds, stop_at)
            if not symptoms:
                keep_bundles(options, folder, runs[role])
        except MissingPackage as missing:
            skipped[role] = missing

    subject, control = runs["subject"], runs["control"]
    if not subject:
        result = "SKIPPED" if "subject" in skipped else "-"
    elif not symptoms:
        result = "swept"
    else:
        result = "found" if subject[-1].shows(symptoms) else "MISSED"
    accused = sum(run.shows(symptoms) for run in control)
    if control:
        control_result = f"{accused} of {len(control)} {'ACCUSED' if accused else 'accused'}"
    else:
        control_result = "SKIPPED" if "control" in skipped else "-"
    print(ROW.format(name, result, len(subject), f"{sum(run.cpu_seconds for run in subject):.1f}", control_result))
    for role, missing in skipped.items():
        print(f"    {role} {missing}")
    others = [run for run in subject if not run.shows(symptoms)]
    print_causes("subject", others, symptoms)
    print_causes("control", control, symptoms)
    verdicts = [run.verdict for run in others + control if not run.shows(symptoms)]
    return collections.Counter([result.lower(), *verdicts], accused=accused, incomplete=int(bool(skipped)))


def seed_range(text):
    if text == "none":
        return range(0)
    first, _, last = text.partition("..")
    seeds = range(int(first), int(last or first) + 1)
    if not seeds or seeds[0] < 0:
        raise ValueError(text)
    return seeds


def duration(text):
    match = re.fullmatch(r"([1-9]\d*)(s|min|h)?", text)
    if not match:
        raise ValueError(text)
    return int(match[1]) * {"s": 1, "min": 60, "h": 3600}[match[2] or "s"]


def parse_options(cases):
    def absolute(text):
        return Path(text).resolve()

    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("simulate", metavar="SIMULATE", help="the program `simulate`")
    add("names", metavar="NAME", nargs="*", default=["small"],
        help=f"a group ({', '.join(GROUPS)}; default: small) or a case ({', '.join(cases)})")
    add("--seeds", metavar="A..B", type=seed_range,
        help="the seeds that look for a bug, or `none` (default: 1..20, or with --time-limit as many as fit)")
    add("--control-seeds", metavar="A..B", type=seed_range, default="1..20",
        help="the seeds of each control, or `none` (default: %(default)s)")
    add("--time-limit", metavar="DURATION", type=duration, default=math.inf,
        help="the wall-clock time after which a sweep starts no further seed, such as 30s or 5min")
    add("--seed-limit", metavar="DURATION", type=duration, default="5min",
        help="the wall-clock time after which a run is ended and listed as an error (default: %(default)s)")
    add("--jobs", metavar="N", type=int, default=1, help="seeds that run at the same time (default: %(default)s)")
    add("--work", metavar="DIR", type=absolute, help="for scenarios, reports and bundles (default: a new temporary folder)")
    add("--prefix", metavar="DIR", type=absolute, default="/opt/faultline-bugs",
        help="for conda-forge's packages; nodes see only /opt, /usr and /home (default: %(default)s)")
    add("--must-find", action="store_true", help="exit with 1 if a bug is missed")
    options = parser.parse_intermixed_args()
    if unknown := [name for name in options.names if name not in cases and name not in GROUPS]:
        parser.error(f"no such case or group: {', '.join(unknown)}")
    if not shutil.which(options.simulate):
        parser.error(f"no such program: {options.simulate}")
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    if options.seeds is None:
        options.seeds = range(1, 21 if options.time_limit == math.inf else sys.maxsize)
    options.work = options.work or Path(tempfile.mkdtemp(prefix="faultline-bugs-"))
    return options


def main():
    sys.stdout.reconfigure(line_buffering=True)
    cases = load_cases()
    options = parse_options(cases)
    totals = collections.Counter()
    print(ROW.format("case", "bug", "seeds", "CPU s", "seeds of the control"))
    for name, case in cases.items():
        if name in options.names or case["group"] in options.names:
            try:
                totals += measure(name, case, options)
            except subprocess.CalledProcessError:
                print(ROW.format(name, "ERROR", "", "", "it does not compile"))
                totals["error"] += 1
    print("\ncases: {found} found, {missed} missed, {swept} swept, {incomplete} with a missing package".format_map(totals))
    print("seeds: {accused} accused, {violation} other violations, {undecided} undecided, {error} errors".format_map(totals))
    print(f"files: {options.work}/CASE/{{subject,control}}/{{scenario,report-SEED,bundle-SEED}}.json")
    if totals["accused"] or (options.must_find and totals["missed"]):
        return 1
    return 2 if totals["error"] else 0


if __name__ == "__main__":
    sys.exit(main())
