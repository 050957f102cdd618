"""python3 probes [PATTERN]: prints what each probe finds, each in a process and a folder of its own.

No probe says what is right. The test runs them on Linux and in a node, and compares.
"""
import importlib
import inspect
import os
import re
import signal
import sys
import traceback

from common import outcome

MODULES = "files", "pipes", "tcp", "udp", "descriptors", "processes", "signals", "times", "host", "sequences"
PATIENCE = 60


def run(name, probe):
    os.mkdir(name)
    os.chdir(name)
    signal.alarm(PATIENCE)
    try:
        found = outcome(probe)
    except Exception:
        found = traceback.format_exc()
    for line in found if inspect.isgenerator(found) else [found]:
        print(f"{name}: {line}", flush=True)


def main():
    pattern = sys.argv[1] if len(sys.argv) > 1 else ""
    for module in map(importlib.import_module, MODULES):
        for name, probe in vars(module).items():
            full = f"{module.__name__}.{name}"
            is_probe = inspect.isfunction(probe) and probe.__module__ == module.__name__ and name[0] != "_"
            if not is_probe or not re.search(pattern, full):
                continue
            if os.fork() == 0:
                try:
                    run(full, probe)
                except BaseException:
                    traceback.print_exc()
                    os._exit(1)
                os._exit(0)
            if status := os.wait()[1]:
                print(f"{full}: BROKEN, with the status {status}", flush=True)


main()
