"""How `simulate test` gets the images of a compose project, from each of the recorded engines."""
import json
import os
import signal
import subprocess
import time
from pathlib import Path

from pack import busybox
from support import ENGINES, SIMULATE, DockerCase

SLEEPS = {"command": "sleep 1000"}


def has_ended(pid):
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2].startswith("Z")
    except OSError:
        return True


def holds_soon(condition):
    deadline = time.monotonic() + 30
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.02)
    return condition()


class Projects(DockerCase):
    def setUp(self):
        super().setUp()
        self.image = self.saved("built", busybox())
        self.project = self.folder / "My.Shop"
        self.project.mkdir()
        self.wrapper = ["/usr/bin/env", "--chdir", self.project]

    def write(self, services, dockerfile="FROM scratch", **members):
        (self.project / "compose.yaml").write_text(json.dumps({"services": services, **members}))
        (self.project / "Dockerfile").write_text(dockerfile)

    def run_test(self, *options, code=0):
        return " ".join(self.call(SIMULATE, "test", "--seeds", "1", "--jobs", "1", "--no-nemesis", *options, code=code).split())

    def test_the_image_that_compose_has_built(self):
        self.write({"web": {"build": ".", **SLEEPS}}, "FROM base")
        for engine in ENGINES:
            self.mock(engine=engine, composed={"myshop-web": self.image}, registry={"base": self.image}, built=self.image)
            self.call("docker", "compose", "build")
            for options in (), ("--dry-run",):
                plan = self.run_test(*options)
                self.assertRegex(plan, f"{self.image['id'][7:19]}, myshop-web, .* not built again: .* needs base")
            self.assertEqual(self.calls("pull") + self.calls("build"), [])
            self.assertIn("built from Dockerfile", self.run_test("--pull"))
        self.write({"web": {"build": ".", "pull_policy": "build", **SLEEPS}}, "FROM other")
        self.assertNotIn("myshop-web, ", self.run_test("--dry-run"))

    def test_the_name_of_the_project(self):
        self.mock(store=dict.fromkeys(["stated-web", "later-web", "dotenv_web", "shell-web"], self.image))
        self.write({"web": {"build": ".", **SLEEPS}}, "FROM base", name="stated")
        self.assertIn(", stated-web, ", self.run_test("--dry-run"))
        (self.project / "compose.override.yml").write_text("name: later\nservices: {}")
        self.assertIn(", later-web, ", self.run_test("--dry-run"))
        (self.project / ".env").write_text("COMPOSE_PROJECT_NAME=dotenv")
        self.assertIn(", dotenv_web, ", self.run_test("--dry-run"))
        self.env["COMPOSE_PROJECT_NAME"] = "shell"
        self.assertIn(", shell-web, ", self.run_test("--dry-run"))

    def test_secrets(self):
        (self.project / ".env").write_text("TOKEN=SWORDFISH")
        self.write({"web": {"build": {"secrets": ["key", {"source": "token", "target": "npm"}]}, **SLEEPS}},
                   secrets={"key": {"file": "key.txt"}, "token": {"environment": "TOKEN"}})
        for engine in ENGINES:
            self.mock(engine=engine, built=self.image)
            self.assertNotIn("build.secrets", self.run_test())
            [call] = self.calls("build")
            of_file, of_variable = call["secret"]
            self.assertEqual(of_file, f"id=key,src={self.project}/key.txt")
            self.assertEqual(call["env"][of_variable.removeprefix("id=npm,env=")], "SWORDFISH")
        self.assertNotIn("SWORDFISH", (self.project / "faultline-test/scenario.json").read_text())

    def test_additional_contexts(self):
        contexts = {"shared": "./shared", "base": "service:tools", "alpine": "docker-image://mine:1",
                    "unused": "https://git.test/a"}
        services = {"web": {"build": {"additional_contexts": contexts}, **SLEEPS},
                    "tools": {"build": {"dockerfile_inline": "FROM scratch"}, "scale": 0}}
        self.write(services, "FROM missing AS shared\nFROM base\nCOPY --from=shared x /\nCOPY --from=library/alpine:latest y /")
        for engine in "classic-26", "containerd-26":
            self.mock(engine=engine, built=self.image, store={"mine:1": self.image})
            self.assertIn("built from Dockerfile", self.run_test())
            self.assertEqual(self.calls("build")[-1]["build_context"], [
                "alpine=docker-image://mine:1", "base=docker-image://faultline-myshop-tools", f"shared={self.project}/shared",
                "unused=https://git.test/a"])
        self.mock(engine="docker-20", built=self.image, store={"mine:1": self.image, "myshop-web": self.image})
        self.assertIn("not built again: docker needs its plug-in buildx", self.run_test())
        self.write(services, "FROM alpine\nCOPY --from=unused / /")
        self.mock(built=self.image, store={"myshop-web": self.image})
        self.assertIn("needs mine:1, the remote context unused,", self.run_test())
        services["tools"]["build"]["additional_contexts"] = ["app=service:web"]
        self.write(services)
        self.assertIn("cycle", self.run_test(code=2))

    def test_results_stay_out_of_the_context(self):
        self.write({"web": {"build": ".", **SLEEPS}})
        (self.project / ".dockerignore").write_text("*.log")
        for engine in ENGINES:
            self.mock(engine=engine, built=self.image)
            self.run_test()
            self.run_test()
            self.assertEqual(self.calls("build")[-1]["ignored"], ["*.log", "/faultline-test"])
        (self.project / "Dockerfile.dockerignore").write_text("own")
        self.run_test()
        self.assertEqual(self.calls("build")[-1]["ignored"], ["own", "/faultline-test"])

    def test_no_builder_outlives_the_command(self):
        self.write({"web": {"build": ".", **SLEEPS}})
        pids = self.folder / "pids"
        Path("bin/buildah").write_text(f"""#!/bin/sh
            [ "$1" = build ] || exit 0
            (trap '' TERM; exec /bin/sleep 100) &
            echo $$ $! >{pids}.new && /bin/mv {pids}.new {pids}
            wait""")
        Path("bin/buildah").chmod(0o755)
        for number in signal.SIGTERM, signal.SIGINT, signal.SIGKILL:
            with self.subTest(number):
                command = subprocess.Popen([SIMULATE, "test"], cwd=self.project, env={**self.env, "FAULTLINE_ENGINE": "buildah"},
                                           preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))
                self.assertTrue(holds_soon(pids.exists))
                builders = pids.read_text().split()
                os.remove(pids)
                self.assertFalse(any(map(has_ended, builders)))
                command.send_signal(number)
                self.assertEqual(command.wait(30), -number)
                self.assertTrue(holds_soon(lambda: all(map(has_ended, builders))))
