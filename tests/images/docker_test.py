"""Docker's commands against a mock, and what is read from a Dockerfile so that a build pulls nothing."""
import json
import re
import shlex
import subprocess
import tarfile

from support import ENGINES, RECORDINGS, DockerCase

# A Dockerfile, and the images that its build needs.
NEEDS = [
    ("\ufefffrom --platform=$BUILDPLATFORM \\ \r\n# FROM no\r\n\r\n  ba\\\r\nse:1 as x\r\n", "base:1"),
    ("# Syntax = docker/dockerfile:1\n# escape=`\nFROM `\n a", "a docker/dockerfile:1"),
    ("# a comment\n# syntax=no\nFROM a \\", "a"),
    ("// syntax=front\nFROM a", "a front"),
    ("ARG V=3 W=\"${V}-slim\" E=\nFROM a:$W${E:-.x}${E-no}${U:+no}${V:+.${TARGETARCH}}", "a:3-slim.x.amd64"),
    ("ARG V=1.2.3\nFROM a:${V%.*}-${V%%.*}-${V#*.}-${V##*.}", "a:1.2-1-2.3-3"),
    ("ARG GIVEN=no\nFROM a:$GIVEN AS b\nARG GIVEN=local V=local\nFROM c$V\nCOPY --from=B / /", "a:yes c"),
    ("FROM a\nFROM unused AS dev\nCOPY --from=tools / /\nFROM scratch\nCOPY --chown=1 --from=0 / /\nCOPY --from=b / /", "a b"),
    ("FROM a AS a\nFROM a\nRUN --mount=type=cache,target=/c --mount=type=bind,from=b,target=/b x --from=no", "a b"),
    ("FROM a\nRUN <<ONE python3 3<<-'TWO'\nfrom os import x\nONE\nFROM no\n\tTWO\nCOPY --from=b / /", "a b"),
    ("FROM no\nRUN echo $((1 << 4)) 'a <<END'\nFROM a\nRUN <<END\nEND", "a"),
]


def recorded_image(name):
    path = str(RECORDINGS / f"{name}.tar")
    with tarfile.open(path) as archive:
        [saved] = json.load(archive.extractfile("manifest.json"))
        image = {"file": path, "id": "sha256:" + re.search("[0-9a-f]{64}", saved["Config"])[0]}
        if name.startswith("containerd"):
            image["manifest_id"] = json.load(archive.extractfile("index.json"))["manifests"][0]["digest"]
        return image | {"labels": json.load(archive.extractfile(saved["Config"]))["config"].get("Labels")}


class Docker(DockerCase):
    def test_the_mock_answers_as_recorded(self):
        composed = recorded_image("containerd-26-compose")
        # The archive of the classic store is not kept.
        composed["id"] = re.findall("sha256:.*", (RECORDINGS / "classic-26.txt").read_text())[-1]
        for engine in ENGINES:
            self.mock(engine=engine, built=recorded_image(engine), composed={"shop-web": composed})
            transcript = re.sub(r"(?m)^#.*\n", "", (RECORDINGS / f"{engine}.txt").read_text())
            for line, expected in re.findall(r"(?ms)^\$ (.*?)\n(.*?)(?=^\$ |\Z)", transcript):
                words = shlex.split(re.sub(r"(\{\{.*\}\})", r"'\1'", line))
                program = words[0] if words[0] == "docker" else "/usr/bin/env" if words[0] == "env" else "/bin/" + words[0]
                done = subprocess.run([program, *words[1:]], env=self.env, capture_output=True, text=True)
                failure = f"stderr: {done.stderr}exit {done.returncode}" if done.returncode else ""
                self.assertEqual((done.stdout + failure).rstrip(), expected.rstrip(), f"{engine}: {line}")

    def test_the_recorded_archives(self):
        for name in *ENGINES, "containerd-26-compose":
            image = recorded_image(name)
            self.mock(engine=name.removesuffix("-compose"), built=image)
            self.assertEqual(self.build("FROM scratch")["id"], image["id"])
            self.assertIn("has no image absent:1", self.probe("stored", "never", "absent:1", expect="absent"))

    def test_the_cache_keeps_the_last_builds(self):
        self.images(self.saved("other")["file"])
        for number in range(7):
            self.mock(built=self.saved(str(number)))
            self.build("FROM scratch")
        kept = {self.saved(name)["id"] for name in ("other", "2", "3", "4", "5", "6")}
        self.assertEqual({image["id"] for image in self.images()["images"]}, kept)

    def test_an_image_is_exported_once(self):
        for engine in ENGINES:
            image = self.saved(engine)
            self.mock(store={"app:1": image}, engine=engine)
            for pull in "never", "missing":
                self.assertEqual(self.probe("stored", pull, "app:1")["id"], image["id"])
            self.assertEqual((len(self.calls("save")), self.calls("pull")), (1, []))

    def test_only_pull_downloads(self):
        self.mock(registry={"app": self.saved("app"), "team/base": self.saved("base")}, built=self.saved("built"))
        self.assertIn("--pull", self.probe("stored", "never", "app", expect="absent"))
        self.assertRegex(self.build("FROM team/base", expect="absent"), "team/base.*--pull")
        self.assertEqual(self.calls("pull") + self.calls("build"), [])
        self.assertEqual(self.probe("stored", "missing", "app")["Env"], ["NAME=app"])
        self.assertEqual(self.build("FROM team/base", pull="missing")["Env"], ["NAME=built"])
        self.assertEqual([call["name"] for call in self.calls("pull")], ["docker.io/library/app", "docker.io/team/base"])
        self.assertIn("access denied", self.probe("stored", "missing", "other", expect="error"))

    def test_a_build_uses_the_builder_of_the_store(self):
        self.env.update(BUILDX_BUILDER="elsewhere", DOCKER_BUILDKIT="0")
        for engine, builder in zip(ENGINES, ("rootless", "rootless", "")):
            self.mock(built=self.saved("built"), engine=engine)
            self.build("FROM scratch AS first\nFROM missing", "A=1 2", target="first")
            [call] = self.calls("build")
            self.assertEqual((call["target"], call["build_arg"], call["name"]), ("first", ["A=1 2"], str(self.folder / "context")))
            self.assertEqual((call["env"]["BUILDX_BUILDER"], call["env"]["DOCKER_BUILDKIT"]), (builder, "1"))

    def test_what_a_dockerfile_needs(self):
        for dockerfile, images in NEEDS:
            with self.subTest(dockerfile):
                message = self.build(dockerfile, "GIVEN=yes", expect="absent")
                self.assertEqual(re.search("needs (.*), which", message)[1].split(", "), images.split())

    def test_bad_input_is_not_built(self):
        for dockerfile, pattern in (("", "no FROM"), ("FROM $UNSET", "name of an image"), ("FROM a:${V/1/2}", "name of an image"),
                                    ("FROM a\n" * 1001, "1000 stages"), ("#" * 300_000, "256 KiB")):
            self.assertIn(pattern, self.build(dockerfile, expect="error"))
        self.assertIn('did you mean "prod"', self.build("FROM a AS prod", target="prd", expect="error"))
        for name in "--help", "a b", "dir:/x":
            self.assertIn("name of an image", self.probe("stored", "missing", name, expect="error"))
        self.assertEqual(self.calls("build") + self.calls("inspect"), [])

    def test_failures_have_the_words_of_docker(self):
        for command in "version", "build", "inspect", "save":
            self.mock(built=self.saved("built"), errors={command: "noise\n" * 1000 + "the cause"})
            self.assertTrue(self.build("FROM scratch", expect="error").endswith("\nthe cause"))
        self.assertEqual(list(self.cache.glob("*")), [])
        self.mock(errors={"build": "ERROR: BuildKit is enabled but the buildx component is missing or broken."})
        self.assertIn("buildx", self.build("FROM scratch", expect="absent"))

    def test_the_choice_of_an_engine(self):
        self.mock(errors={"version": "no daemon"})
        for engine, kind, pattern in (("none", "absent", "is none"), ("dokker", "error", "expected docker, podman"),
                                      ("podman", "error", "not installed"), ("", "absent", "docker: no daemon; podman: .*buildah")):
            self.assertEqual(self.calls("version"), [])
            self.env["FAULTLINE_ENGINE"] = engine
            self.assertRegex(self.probe("stored", "never", "app", expect=kind), pattern)
        self.mock(store={"app": self.saved("app")})
        self.probe("stored", "never", "app")
