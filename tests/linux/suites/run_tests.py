"""run_tests.py SUITE [PATTERN]: runs the tests of a module of CPython, or of a package of Go, each in a process of its own.

It prints "RESULT pass NAME" for each, or fail, or skip. Tests whose source names an outside address are left out.
"""
import contextlib
import glob
import importlib
import inspect
import os
import re
import select
import signal
import sys
import unittest

PATIENCE = 90
OUTSIDE = re.compile(r"""["'\[](?!127\.|0\.0\.0\.0)(\d{1,3}\.){3}\d{1,3}\b|\w\.(com|org|net|example|invalid)\b[:."']|["'\[]2001:""")
ENDS_THE_RUN = ("test_stress_modifying_handlers",)  # in a node, so it comes last
PASSED, FAILED, SKIPPED = 0, 1, 77


def in_process(name, work):
    pid = os.fork()
    if pid == 0:
        os.setsid()
        os._exit(work())
    handle = os.pidfd_open(pid)
    select.select([handle], [], [], PATIENCE)
    os.close(handle)
    with contextlib.suppress(ProcessLookupError):
        os.killpg(pid, signal.SIGKILL)
    code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    print(f"\nRESULT {'pass' if code == PASSED else 'skip' if code == SKIPPED else 'fail'} {name}", flush=True)


def cases_in(suite):
    for entry in suite:
        yield from cases_in(entry) if isinstance(entry, unittest.TestSuite) else [entry]


def names_outside_address(case):
    for name in case._testMethodName, "_" + case._testMethodName:  # the second is the other thread of a test of sockets
        with contextlib.suppress(AttributeError, OSError, TypeError):
            if OUTSIDE.search(inspect.getsource(getattr(case, name))):
                return True
    return False


def cpython(module, pattern):
    from test import support
    support.use_resources = []  # no network, and nothing that takes minutes

    def run(case):
        result = unittest.TestResult()
        unittest.TestSuite([case]).run(result)
        for _, text in result.errors + result.failures:
            print(text, flush=True)
        return FAILED if not result.wasSuccessful() else SKIPPED if result.skipped else PASSED

    cases = cases_in(unittest.defaultTestLoader.loadTestsFromModule(importlib.import_module("test." + module)))
    for case in sorted(cases, key=lambda case: case.id().endswith(ENDS_THE_RUN)):
        if re.search(pattern, case.id()) and not names_outside_address(case):
            in_process(case.id().removeprefix("test."), lambda: run(case))


def go(package, pattern):
    """The folder has the package's sources, its tests as the program `tests`, and their names in tests.txt."""
    def run(name):
        reader, writer = os.pipe()
        if os.fork() == 0:
            os.dup2(writer, 1)
            os.execv("./tests", [os.path.abspath("tests"), "-test.short", "-test.v", f"-test.run=^{name}$"])
        os.close(writer)
        code = os.wait()[1]
        os.set_blocking(reader, False)
        said = os.read(reader, 1 << 16).decode(errors="replace")
        print(said if code else "", flush=True)
        return FAILED if code else PASSED if f"--- PASS: {name} " in said else SKIPPED

    built = open("tests.txt").read().split()
    for path in sorted(glob.glob("*_test.go")):
        for name, body in re.findall(r"^func (Test\w+)\(t \*testing\.T\)(.*?)^}", open(path).read(), re.M | re.S):
            if re.search(pattern, name) and name in built and not OUTSIDE.search(body):
                in_process(f"{package}.{name}", lambda: run(name))


if __name__ == "__main__":
    suite, only = (sys.argv + [""])[1:3]
    (cpython if suite.startswith("test_") else go)(suite, only)
