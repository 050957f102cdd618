"""What the tests of images share. Each case has a folder and a cache of its own."""
import json
import os
import stat
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from pack import pack

SIMULATE = os.environ["SIMULATE"]
PROBE = str(Path(SIMULATE).with_name("images_probe"))
RECORDINGS = Path(__file__).resolve().with_name("engine")
ENGINES = ("classic-26", "containerd-26", "docker-20")


def contents(root):
    """By path: a file's text, a link's target after "-> ", or the letter of another type."""
    out = {}
    for parent, folders, files in os.walk(root):
        for path in (Path(parent, name) for name in folders + files):
            kind = stat.filemode(path.lstat().st_mode)[0]
            name = str(path.relative_to(root))
            out[name] = "-> " + os.readlink(path) if kind == "l" else path.read_text() if kind == "-" else kind
    return out


class Case(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.folder = Path(tempfile.mkdtemp()).resolve()
        self.addCleanup(subprocess.run, ["rm", "-rf", self.folder], cwd="/", check=True)
        self.addCleanup(subprocess.run, ["chmod", "-R", "u+rwx", self.folder])
        os.chdir(self.folder)
        self.cache = self.folder / "cache/faultline/images"
        self.env = {name: value for name, value in os.environ.items() if name == "PATH" or name.endswith("SAN_OPTIONS")}
        self.env.update(HOME=str(self.folder), XDG_CACHE_HOME=str(self.folder / "cache"), FAULTLINE_ENGINE="none")
        self.wrapper = []

    def call(self, *command, code=0):
        done = subprocess.run([*self.wrapper, *command], env=self.env, capture_output=True, errors="surrogateescape")
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stderr if code else done.stdout

    def images(self, *words):
        return json.loads(self.call(SIMULATE, "images", "--json", *words))

    def probe(self, *words, expect="id"):
        answer = json.loads(self.call(PROBE, *words))
        self.assertIn(expect, answer)
        return answer if expect == "id" else answer[expect]

    def load(self, *layers, **options):
        pack("image.tar", layers, **options)
        return self.probe("load", "image.tar")

    def build(self, dockerfile, *args, pull="never", target="", expect="id"):
        Path("context").mkdir(exist_ok=True)
        Path("context/Dockerfile").write_text(dockerfile)
        return self.probe("built", pull, "context", target, *args, expect=expect)


class DockerCase(Case):
    """PATH has only the mock, so no real engine can be reached."""

    def setUp(self):
        super().setUp()
        Path("bin").mkdir()
        Path("bin/docker").write_text(f"#!{sys.executable} -S\n" + Path(__file__).with_name("mock_docker.py").read_text())
        Path("bin/docker").chmod(0o755)
        self.env.update(PATH=str(self.folder / "bin"), FAULTLINE_ENGINE="docker", MOCK_DOCKER=str(self.folder / "docker.json"))
        self.mock()

    def mock(self, **state):
        Path("docker.json").write_text(json.dumps({"engine": "classic-26", "store": {}, "registry": {}, "calls": [], **state}))

    def calls(self, command):
        return [call for call in json.loads(Path("docker.json").read_text())["calls"] if call["command"] == command]

    def saved(self, name, *layers):
        path = str(self.folder / f"{name}.tar")
        return {"file": path, "id": pack(path, layers, {"Env": ["NAME=" + name]}, "docker")}
