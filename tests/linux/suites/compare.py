"""compare.py SIMULATE [SUITE[:PATTERN]...]: CPython's and Go's own tests, on Linux and in a node.

A test that passes on Linux must pass in a node, unless differences.tsv gives the reason. It works in the current folder, and
leaves the output of each suite there.
"""
import concurrent.futures
import json
import os
import re
import shutil
import subprocess
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
CPYTHON = ("test_os test_posix test_fileio test_fcntl test_mmap test_shutil test_socket test_tempfile test_select test_selectors "
           "test_poll test_epoll test_subprocess test_threading test_signal test_time test_resource").split()
GO = "os os/exec os/signal net syscall time sync".split()


def prepare(suite, folder):
    """Fills the folder with what run_tests.py needs."""
    os.makedirs(folder)
    shutil.copy(f"{HERE}/run_tests.py", folder)
    if suite not in GO:
        return
    source = subprocess.check_output(["go", "env", "GOROOT"], text=True).strip() + f"/src/{suite}"
    shutil.copytree(source, folder, dirs_exist_ok=True)
    subprocess.run(["go", "test", "-c", "-vet=off", "-tags=timetzdata", "-o", f"{folder}/tests", suite], check=True)
    # Not in a variable: there a name such as TestStd0xParseError looks like a generated key, which a log masks.
    with open(f"{folder}/tests.txt", "w") as listed:
        subprocess.run([sys.executable, f"{HERE}/../natively.py", "./tests", "-test.list=^Test"], cwd=folder, stdout=listed,
                       check=True)


def results_in(path):
    return {name: result for result, name in re.findall(r"^RESULT (\w+) (\S+)$", open(path, errors="replace").read(), re.M)}


def on_linux(folder, line):
    shutil.copytree(f"{folder}/files", f"{folder}/native", symlinks=True)
    with open(f"{folder}/on-linux", "w") as out:
        subprocess.run([sys.executable, f"{HERE}/../natively.py", "sh", "-c", line], cwd=f"{folder}/native",
                       stdin=subprocess.DEVNULL, stdout=out, stderr=out)
    return results_in(f"{folder}/on-linux")


def in_node(simulate, folder, line):
    config = {"files": ["files"], "command": f"cd files && {line}", "on_exit": "done", "cpu_seconds": 30}
    with open(f"{folder}/scenario.json", "w") as file:
        json.dump({"name": "suite", "duration": "9h", "quiet": "9h", "within": {"servers.service-returns": "9h"},
                   "systems": [{"protocol": "servers", "nodes": 1, "config": config}]}, file)
    run = subprocess.run([simulate, "run", "scenario.json", "--allow", "/bin/sh", "--trace", "trace.jsonl"], cwd=folder,
                         capture_output=True, text=True)
    with open(f"{folder}/in-node", "w") as out:
        out.writelines(event.get("text", "") + "\n" for event in map(json.loads, open(f"{folder}/trace.jsonl"))
                       if event["kind"] == "note")
        out.write(run.stdout + run.stderr)
    return results_in(f"{folder}/in-node")


def main():
    simulate, asked = sys.argv[1], sys.argv[2:] or CPYTHON + GO
    reasons = dict(line.rstrip("\n").split("\t") for line in open(f"{HERE}/differences.tsv") if not line.startswith("#"))
    # On Linux most of the time goes into sleeps.
    with concurrent.futures.ThreadPoolExecutor(4) as native, concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as nodes:
        runs = []
        for entry in asked:
            suite, _, pattern = entry.partition(":")
            folder = os.path.abspath(suite.replace("/", "-"))
            prepare(suite, f"{folder}/files")
            line = f"python3 run_tests.py {suite} '{pattern}'"
            runs.append((suite, native.submit(on_linux, folder, line), nodes.submit(in_node, simulate, folder, line)))
    unexplained = 0
    totals = {"CPython": [0, 0], "Go": [0, 0]}
    for suite, linux, node in runs:
        passing = [name for name, result in linux.result().items() if result == "pass"]
        different = [name for name in passing if node.result().get(name) != "pass"]
        print(f"{suite}: {len(passing) - len(different)} of {len(passing)}")
        for name in different:
            reason = next((reason for pattern, reason in reasons.items() if re.fullmatch(pattern, name)), None)
            unexplained += reason is None
            print(f"  {node.result().get(name, 'not run')} {name}: {reason or 'UNEXPLAINED'}")
        unexplained += not passing
        total = totals["Go" if suite in GO else "CPython"]
        total[0] += len(passing) - len(different)
        total[1] += len(passing)
    for language, (passed, of) in totals.items():
        print(f"{language}: {passed} of the {of} that pass on Linux")
    sys.exit(1 if unexplained else 0)


main()
