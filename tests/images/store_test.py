"""The real Buildah or Podman, with a store of its own and a registry on loopback. No other registry is named or searched."""
import json
import os
import re
import subprocess
import time
from pathlib import Path

from pack import busybox, file, pack
from support import SIMULATE, Case

ENGINE = os.environ["TESTED_ENGINE"]


class Store(Case):
    def setUp(self):
        super().setUp()
        here = self.folder
        self.registry = self.start_registry()
        Path("storage.conf").write_text(f'[storage]\ndriver="vfs"\ngraphroot="{here}/store"\nrunroot="{here}/run"\n')
        Path("containers.conf").write_text(f'[engine]\ntmp_dir="{here}/tmp"\nevents_logger="none"\nlock_type="file"\n'
                                           f'cgroup_manager="cgroupfs"\n[network]\nnetwork_config_dir="{here}/net"\n')
        Path("registries.conf").write_text(f'[[registry]]\nlocation="{self.registry}"\ninsecure=true\n'
                                           '[[registry]]\nlocation="docker.io"\nblocked=true\n')
        self.env.update(FAULTLINE_ENGINE=ENGINE, BUILDAH_ISOLATION="chroot", CONTAINERS_CONF=f"{here}/containers.conf",
                        CONTAINERS_STORAGE_CONF=f"{here}/storage.conf", CONTAINERS_REGISTRIES_CONF=f"{here}/registries.conf")

    def start_registry(self):
        config = {"version": "0.1", "storage": {"filesystem": {"rootdirectory": "registry"}}, "http": {"addr": "127.0.0.1:0"}}
        Path("registry.yml").write_text(json.dumps(config))
        with open("registry.log", "w") as log:
            server = subprocess.Popen(["docker-registry", "serve", "registry.yml"], stdout=log, stderr=log, env=self.env)
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        while not (listening := re.search(r"listening on (127.0.0.1:\d+)", Path("registry.log").read_text())):
            self.assertIsNone(server.poll())
            time.sleep(0.05)
        return listening[1]

    def downloads(self):
        return len(re.findall(r'"(GET|HEAD) /v2/\w+/manifests', Path("registry.log").read_text()))

    def publish(self, name, layer):
        image_id = pack("image.tar", [layer], {"Env": ["PATH=/bin"]})
        self.call(ENGINE, "pull", "oci-archive:image.tar")
        self.call(ENGINE, "push", image_id[7:], f"docker://{self.registry}/{name}")
        self.call(ENGINE, "rmi", image_id[7:])
        return f"{self.registry}/{name}", image_id

    def test_pull(self):
        name, image_id = self.publish("app:1", [file("a", uid=7)])
        self.assertIn("--pull", self.probe("stored", "never", name, expect="absent"))
        self.assertEqual(self.downloads(), 0)
        image = self.probe("stored", "missing", name)
        self.assertEqual((image["id"], image["owners"]), (image_id, {"/a": [7, 0]}))
        downloads = self.downloads()
        self.assertGreater(downloads, 0)
        self.images("--clear")
        self.assertEqual(self.probe("stored", "missing", name), image)
        self.assertEqual(self.probe("stored", "never", image_id), image)
        self.assertEqual(self.downloads(), downloads)
        self.assertIn("manifest unknown", self.probe("stored", "missing", name + "0", expect="error"))

    def test_a_project_is_built_once(self):
        base, _ = self.publish("base", busybox())
        for name, text in {".env": "TOKEN=b", "key": "a", "shared/x": "c", ".dockerignore": "/key", "Dockerfile": """FROM tools
                COPY --from=shared x /x
                RUN --mount=type=secret,id=key --mount=type=secret,id=token test $(cat /run/secrets/[kt]* /x) = abc
                COPY . /app
                RUN test ! -e /app/key""", "compose.yaml": f"""
                secrets: {{key: {{file: key}}, token: {{environment: TOKEN}}}}
                services:
                  tools: {{scale: 0, build: {{dockerfile_inline: "FROM {base}"}}}}
                  web:
                    command: sleep 1000
                    build: {{secrets: [key, token], additional_contexts: {{shared: shared, tools: "service:tools"}}}}"""}.items():
            Path("project", name).parent.mkdir(parents=True, exist_ok=True)
            Path("project", name).write_text(text)
        os.chdir("project")
        plans = [self.call(SIMULATE, "test", "--pull", "--no-nemesis", "--seeds", "1") for _ in range(3)]
        self.assertEqual(len({re.search(r"image (\w+), built from Dockerfile", plan)[1] for plan in plans}), 1)

    def test_build(self):
        base, _ = self.publish("base", busybox())
        dockerfile = f"""ARG BASE
            FROM {self.registry}/unused
            FROM $BASE AS wanted
            RUN rm /etc/group && head -c 16 /dev/urandom >/random
            HEALTHCHECK --timeout=2s CMD true
            FROM wanted
            RUN echo the $((6 * 7))nd cause && false
            """
        self.assertRegex(self.build(dockerfile, "BASE=" + base, expect="absent"), "/base, which.*--pull")
        self.assertEqual(self.downloads(), 0)
        image = self.build(dockerfile, "BASE=" + base, target="wanted", pull="missing")
        downloads = self.downloads()
        self.assertEqual(image["Healthcheck"], {"Test": ["CMD-SHELL", "true"], "Timeout": 2 * 10**9, "StartPeriod": 0})
        self.assertEqual([Path(image["rootfs"], name).exists() for name in ("random", "etc/group")], [True, False])
        self.assertEqual(self.build(dockerfile, "BASE=" + base, target="wanted"), image)  # from cached layers
        self.assertEqual(self.probe("stored", "never", "built"), image)
        self.assertIn("the 42nd cause", self.build(dockerfile, "BASE=" + base, expect="error"))
        self.assertEqual(self.downloads(), downloads)

        self.call(ENGINE, "push", image["id"][7:], "docker-archive:saved.tar")
        self.images("--clear")
        self.assertEqual(self.probe("load", "saved.tar"), image)
