"""How scenarios and bundles find their images."""
import json
import os
from pathlib import Path

from pack import busybox
from support import ENGINES, SIMULATE, DockerCase

ALLOW = ("--allow", "/bin/sh")


class Scenarios(DockerCase):
    def scenario(self, image, **members):
        Path("sub").mkdir(exist_ok=True)
        system = {"name": "s", "protocol": "servers", "nodes": 1, "config": {"image": image, "command": "sleep 9"}}
        Path("sub/s.json").write_text(json.dumps({"name": "s", "systems": [system], "duration": "1s", **members}))
        return "sub/s.json"

    def replay(self, code=0):
        return self.call(SIMULATE, "replay", "bundle.json", *ALLOW, code=code)

    def test_a_file(self):
        image, other = self.saved("app", busybox()), self.saved("other")
        self.call(SIMULATE, "run", self.scenario("../app.tar"), "--bundle", "bundle.json", *ALLOW)
        self.call(SIMULATE, "run", "sub/s.json", "--trace", "app.tar", *ALLOW, code=2)
        self.images("--clear")
        self.replay()
        os.rename("app.tar", "moved.tar")
        self.replay()
        self.images("--clear")
        self.assertRegex(self.replay(2), f"app.tar: the image {image['id']} is missing.*simulate images FILE")
        for options in (), ALLOW:
            self.call(SIMULATE, "export", "bundle.json", "--to", "html", "--out", "run.html", *options)
        os.rename("other.tar", "app.tar")
        self.assertRegex(self.replay(2), f"has changed: it is {other['id']}, but the run needs {image['id']}")
        self.images("moved.tar")
        self.replay()
        self.assertIn("no such image archive", self.call(SIMULATE, "validate", self.scenario("typo.tar"), code=2))
        self.assertEqual(self.calls("version"), [])

    def test_a_name(self):
        image, other = self.saved("app", busybox()), self.saved("other")
        self.mock(registry={"app": image})
        self.call(SIMULATE, "validate", self.scenario("app"))
        self.assertIn("--allow", self.call(SIMULATE, "run", "sub/s.json", code=2))
        self.assertEqual(self.calls("version"), [])
        self.assertIn("docker has no image app", self.call(SIMULATE, "run", "sub/s.json", *ALLOW, code=2))
        Path("sub/app").mkdir()  # its sources
        self.mock(store={"app": image})
        self.call(SIMULATE, "run", "sub/s.json", "--bundle", "bundle.json", *ALLOW)
        unrelated = self.saved("unrelated")
        for engine in ENGINES:
            self.images("--clear")
            self.mock(engine=engine, store={"unrelated": unrelated, "app": other})
            self.assertIn("has changed", self.replay(2))
            self.assertEqual(len(self.calls("save")), 2 if engine == "containerd-26" else 1)
            for store in {"app": other, "app:old": image}, {"renamed": image, "unrelated": unrelated}:
                self.images("--clear")
                self.mock(engine=engine, store=store)
                self.replay()
                self.assertNotIn(unrelated["id"], [entry["id"] for entry in self.images()["images"]])

    def test_a_run_has_one_image_for_a_system(self):
        path = self.scenario("old", faults=[{"at": "0s", "upgrade": "s", "config": {"image": "new"}}],
                             swarm={"config": {"s": {"image": ["old", "new"]}}})
        self.assertRegex(self.call(SIMULATE, "validate", path, code=2), "(?s)cannot vary the image.*/faults/0/config: an upgrade")
        for name in "old", "new":
            self.saved(name, busybox())
        varied = f"systems.s.config.image={self.folder}/old.tar,{self.folder}/new.tar"
        self.call(SIMULATE, "sweep", self.scenario("../old.tar"), "--seeds", "1", "--jobs", "1", "--vary", varied, *ALLOW)
        self.assertEqual(len(self.images()["images"]), 2)
