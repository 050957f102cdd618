"""Formats, layers, damaged archives and the cache."""
import fcntl
import json
import os
import signal
import subprocess
import tarfile
from pathlib import Path

from pack import FORMATS, Layout, blob_name, compress, digest, entry, file, folder, hardlink, pack, symlink, tar
from support import PROBE, SIMULATE, Case, contents


def platform(descriptor, architecture, system="linux", **more):
    return {**descriptor, "platform": {"os": system, "architecture": architecture, **more}}


class Archives(Case):
    def refused(self, pattern, path="image.tar"):
        self.assertRegex(self.call(SIMULATE, "images", path, code=2), f"^{path}: .*{pattern}")
        self.assertEqual(list(self.cache.glob("*")), [])

    def flattened(self, *layers):
        return contents(self.load(*layers)["rootfs"])

    def test_every_format_gives_the_same_image(self):
        layers = [[file("a", "1")], [], b"", [file("a", "2"), file("b", "2")], [file("a", "1")]]
        expected = pack("image.tar", layers)
        for form in FORMATS:
            for inner, outer in ("", ""), ("gzip", "zstd"), ("zstd", "gzip"), ("", "xz"):
                with self.subTest(form=form, inner=inner, outer=outer):
                    path = Path(f"{form}-{inner}-{outer}")
                    pack(path, layers, format=form, compression=inner)
                    if path.is_file():
                        path.write_bytes(compress(path.read_bytes(), outer))
                    image = self.probe("load", path)
                    self.assertEqual((image["id"], contents(image["rootfs"])), (expected, {"a": "1", "b": "2"}))
                    self.images("--clear")
                    self.assertEqual(os.listdir(self.cache), [])

    def test_a_layer_of_several_frames(self):  # as eStargz and zstd:chunked have
        plain = tar([file("a", "1"), file("b", "2")])
        for method, trailer in ("gzip", compress(b"", "gzip")), ("zstd", b"\x50\x2a\x4d\x18\x02\0\0\0{}"):
            layout = Layout()
            blob = compress(plain[:700], method) + compress(plain[700:], method) + trailer
            layout.write("image.tar", [layout.image([blob], author=method, rootfs={"diff_ids": [digest(plain)]})])
            self.assertEqual(contents(self.probe("load", "image.tar")["rootfs"]), {"a": "1", "b": "2"})

    def test_the_configuration(self):
        config = {"Entrypoint": ["e"], "Cmd": ["c", ""], "Env": ["A=1"], "User": "u:g", "WorkingDir": "/w", "StopSignal": "SIGINT",
                  "Shell": ["bash", "-c"], "Healthcheck": {"Test": ["CMD", "t"], "Timeout": 5, "StartPeriod": 7}}
        image = self.load(config={**config, "Volumes": {"/a/b": {}}, "ExposedPorts": {"80/tcp": {}}})
        self.assertEqual(image, {**image, **config, "Volumes": ["/a/b"], "ExposedPorts": ["80/tcp"]})
        self.assertEqual(self.load(config=dict.fromkeys(config))["Cmd"], [])

    def test_the_case_of_a_field_does_not_matter(self):
        image = self.load(config={"Cmd": ["first"], "cmd": ["c"], "HEALTHCHECK": {"test": ["NONE"]}, "volumes": {"/Data": {}}})
        self.assertEqual((image["Cmd"], image["Healthcheck"]["Test"], image["Volumes"]), (["c"], ["NONE"], ["/Data"]))

    def test_a_layer_without_its_last_padding(self):
        layer = tar([file("b", "hello")])
        pack("image.tar", [layer[:516]])
        self.refused("damaged")
        for length in 517, 600, 1024:
            self.assertEqual(self.flattened(layer[:length]), {"b": "hello"})

    def test_unknown_media_types_are_passed_over(self):
        layout = Layout()
        notes = {**layout.blob(b"<notes/>", ""), "mediaType": "application/xml"}
        artifact = layout.blob({"config": notes, "layers": []}, "manifest.v1+json")
        layout.write("image.tar", [notes, layout.image([[file("a", "1")]]), artifact])
        self.assertEqual(contents(self.probe("load", "image.tar")["rootfs"]), {"a": "1"})

    def test_an_archive_of_several_images(self):
        layout = Layout()
        descriptors = [layout.image([[file("a", text)]]) for text in "12"]
        manifests = [layout.read(descriptor) for descriptor in descriptors]
        saved = [{"Config": blob_name(it["config"]), "Layers": [blob_name(it["layers"][0])]} for it in manifests]
        layout.files["manifest.json"] = json.dumps(saved).encode()
        layout.write("image.tar", descriptors)
        Path("image.tgz").write_bytes(compress(Path("image.tar").read_bytes(), "gzip"))
        for path in "image.tgz", "image.tgz", "image.tar":
            self.assertEqual({it["id"] for it in self.images(path)["images"]}, {it["config"]["digest"] for it in manifests})
            self.assertIn("2 images for linux/amd64", self.probe("load", path, expect="error"))

    def test_platforms(self):
        layout = Layout()
        arm = layout.image([], architecture="arm64")
        wanted, newer = layout.image([[file("a", "v1")]]), layout.image([[file("a", "v3")]])
        attestation = layout.image([b"{}"], architecture="unknown", os="unknown")
        absent = {"digest": digest(b"absent")}
        others = [arm, platform(absent, "s390x"), platform(absent, "amd64", "windows"), attestation,
                  platform(attestation, "unknown", "unknown")]
        for manifests, pattern in ((others, "only for linux/arm64, linux/s390x, windows/amd64$"), ([], "holds no image"),
                                   ([arm, platform(absent, "amd64")], "manifest sha256:.* is missing")):
            layout.write("image.tar", manifests)
            self.refused(pattern)
        nested = layout.index(others + [platform(newer, "amd64", variant="v3"), platform(wanted, "amd64")])
        layout.write("image.tar", [layout.index([nested]), nested])
        self.assertEqual(contents(self.probe("load", "image.tar")["rootfs"]), {"a": "v1"})

    def test_each_digest_is_checked(self):
        for form, old, new, pattern in (
                ("oci", b"content", b"CONTENT", "layer 1 of 1: its digest"), ("docker", b"content", b"CONTENT", "its digest"),
                ("docker-old", b"content", b"CONTENT", "diff_id"), ("oci", b"layer.v1", b"layer.v2", "damaged: its digest"),
                ("oci", b"someone", b"another", "damaged: its digest"), ("docker-old", b"someone", b"another", "json is damaged")):
            path = Path("image.tar")
            pack(path, [[file("a", "content")]], {"User": "someone"}, form)
            path.write_bytes(path.read_bytes().replace(old, new))
            self.refused(pattern)

    def test_what_is_no_image(self):
        self.refused("No such file")
        pack("whole.tar", [[file("a")]])
        whole = Path("whole.tar").read_bytes()
        for data, pattern in (
                (b"", "not a tar"), (b"text\n" * 200, "not a tar"), (tar([file("etc/passwd")]), "docker export"),
                (whole[:5000], "damaged"), (compress(whole, "gzip")[:-40], "damaged"),
                (tar([file("index.json", "{")]), "index.json: line 1"), (tar([file("index.json", " " * 5_000_000)]), "4 MiB"),
                (tar([file("index.json", '{"manifests": [{"digest": "sha256:../../x"}]}')]), "64 hexadecimal"),
                (tar([file("manifest.json", '[{"Config": "../whole.tar"}]')]), "leads out"),
                (tar([file("a")] * 10_001), "more than 10000 files")):
            Path("image.tar").write_bytes(data)
            self.refused(pattern)

    def test_bad_manifests(self):
        layout = Layout()
        lacking = layout.image([[file("lost")]])
        del layout.files[blob_name(layout.read(lacking)["layers"][0])]
        branching = layout.index([])
        for _ in range(60):
            branching = layout.index([branching, branching])
        for manifest, pattern in (
                (lacking, "layer 1 of 1: blobs/.* is missing"), (branching, "more than 256 indexes"),
                (layout.image([[]] * 257), "256 layers"), (layout.image([[]], rootfs={}), "0 diff_ids"),
                (layout.image([[]], rootfs={"diff_ids": [digest(b"")]}), "has the diff_id"),
                (layout.image([], {"Cmd": [1]}), "Cmd: found 1"), (layout.image([], {"Env": ["A=\0"]}), "without NUL")):
            layout.write("image.tar", [manifest])
            self.refused(pattern)

    def test_bad_layers(self):
        for layer, pattern in (
                ([file("a/../../b")], "leads out"), ([hardlink("a", "../b")], "leads out"), ([file("../.wh.a")], "leads out"),
                ([hardlink("a", str(self.folder / "image.tar"))], "not in the image"),
                ([folder("d"), hardlink("a", "d")], "to the folder"), ([file("a"), file("a/b")], "a is not a folder"),
                ([symlink(".", "x")], "root is not a folder"), ([symlink("a", "a"), file("a/b")], "40 symbolic links"),
                ([file("a/" * 128 + "b")], "128 levels"), ([file("a" * 5000)], "4095 bytes"), ([file("a" * 256)], "too long"),
                ([file("a", uid=1 << 32)], "not the id"), (file("a", size=33 << 30)[0].tobuf(), "32 GiB"),
                (tar([file("a", "x" * 2000)])[:1000], "damaged"), (b"no tar" * 200, "damaged")):
            pack("image.tar", [layer])
            self.refused(pattern)

    def test_links_resolve_inside_the_image(self):
        outside = self.folder / "outside"
        outside.mkdir()
        (outside / "kept").write_text("mine")
        before = (outside / "kept").stat()
        links = [symlink("absolute", str(outside)), symlink("relative", "../" * 30 + str(outside)), symlink("f", f"{outside}/kept")]
        files = self.flattened(links, [file("absolute/.wh.kept"), file("relative/.wh..wh..opq"), file(".wh..."), hardlink("g", "f"),
                                       file("absolute/a", "1"), file("relative/b", "2"), file("f", "3")])
        inside = str(outside)[1:]
        self.assertEqual([files[name] for name in (inside + "/a", inside + "/b", "f", "g")], ["1", "2", "3", f"-> {outside}/kept"])
        self.images("--clear")
        self.assertEqual((outside / "kept").stat(), before)
        self.assertEqual(contents(outside), {"kept": "mine"})

    def test_a_whiteout_hides_only_lower_layers(self):
        lower = [file("d/old"), file("d/sub/old"), file("e/kept")]
        for whiteout in file("d/.wh..wh..opq"), file(".wh.d"):
            for upper in [whiteout, file("d/sub/new")], [file("d/sub/new"), whiteout]:
                self.assertEqual(sorted(self.flattened(lower, upper)), ["d", "d/sub", "d/sub/new", "e", "e/kept"])
        replaced = self.flattened([file("e/kept"), symlink("d", "e")], [folder("d"), file("d/.wh..wh..opq")])
        self.assertEqual(replaced, {"d": "d", "e": "d", "e/kept": ""})

    def test_nothing_that_an_overlay_would_interpret(self):
        image = self.load([entry("null", tarfile.CHRTYPE, 0o666, uid=1), hardlink("link", "null"),
                           entry("p", tarfile.FIFOTYPE, 0o600), folder("d", pax_headers={"SCHILY.xattr.user.overlay.opaque": "y"})])
        self.assertEqual((contents(image["rootfs"]), image["owners"]), ({"d": "d", "p": "p"}, {}))
        self.assertNotIn("user.overlay.opaque", os.listxattr(image["rootfs"] + "/d"))

    def test_names_keep_their_bytes(self):
        self.env["LC_ALL"] = "C.UTF-8"
        names = ["\u00e9", "e\u0301", "\udcff", "two\nlines ", "._apple", "back\\slash", "x" * 255]
        layer = [file(name, "1") for name in names] + [hardlink("h", "e\u0301"), symlink("s", "e\u0301")]
        self.assertEqual(self.flattened(layer), {**dict.fromkeys(names, "1"), "h": "1", "s": "-> e\u0301"})
        self.assertEqual(self.load([file("two\nlines ", uid=5, gid=6)])["owners"], {"/two\nlines ": [5, 6]})

    def test_a_sparse_file(self):
        with open("sparse", "wb") as out:
            out.seek(100_000)
            out.write(b"middle")
            out.truncate(300_000)
        layer = subprocess.check_output(["tar", "-cSf-", "sparse"])
        self.assertTrue(self.flattened(layer) == {"sparse": Path("sparse").read_text()})

    def test_modes_and_times_without_privileges(self):
        if os.getuid() == 0:
            self.wrapper = ["setpriv", "--bounding-set=-all", "--inh-caps=-all"]
        self.addCleanup(os.umask, os.umask(0o077))
        image = self.load([folder("r", 0o555, mtime=5), file("r/old"), folder("closed", 0, mtime=6), file("no", mode=0, mtime=-1)],
                          [file("r/.wh.old"), file("r/su", mode=0o6755, mtime=7.75), file("closed/a"), hardlink("same", "no"),
                           symlink("implied/link", "x", mtime=8)])
        expected = {".": (0o755, 0), "r": (0o555, 5), "closed": (0, 6), "same": (0, 0), "r/su": (0o6755, 7), "implied": (0o755, 0),
                    "implied/link": (0o777, 8)}
        found = {name: Path(image["rootfs"], name).lstat() for name in expected}
        self.assertEqual({name: (status.st_mode & 0o7777, status.st_mtime) for name, status in found.items()}, expected)
        self.assertEqual((found["same"].st_nlink, found["r/su"].st_nlink), (2, 1))
        self.images("--clear")
        self.assertEqual(os.listdir(self.cache), [])


class Cache(Case):
    def start(self, *words):
        return subprocess.Popen([PROBE, *words], env=self.env, stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def test_clear_keeps_what_is_in_use(self):
        unused, used = self.load([file("a", "123"), hardlink("b", "a")])["id"], self.load([])["id"]
        self.assertEqual(self.cache.stat().st_mode & 0o777, 0o700)
        with self.start("hold", "image.tar") as holder:
            holder.stdout.readline()
            report = self.images("--clear")
        self.assertEqual(report["removed"], [{"id": unused, "bytes": 3, "source": "image.tar"}])
        self.assertEqual([image["id"] for image in self.images()["images"]], [used])
        self.assertIn("is empty", self.call(SIMULATE, "images", "--clear"))

    def test_runs_at_once_while_the_cache_is_emptied(self):
        pack("image.tar", [[file(f"d/{number}") for number in range(1000)]])
        for holder in [self.start("hold", "image.tar") for _ in range(4)]:
            with holder:
                self.images("--clear")
                self.assertEqual(len(os.listdir(json.loads(holder.stdout.readline())["rootfs"] + "/d")), 1000)

    def test_a_process_dies_while_it_unpacks(self):
        def die():
            killed = subprocess.run(["prlimit", "--fsize=100000", "--core=0", PROBE, "load", "big.tar"], env=self.env)
            self.assertEqual(killed.returncode, -signal.SIGXFSZ)
            self.assertEqual(self.images()["images"], [])
            return next(self.cache.glob("tmp-*"))

        image_id = pack("big.tar", [[file("a"), file("b", "x" * 200_000)]])
        left = die()
        lock = os.open(left, os.O_RDONLY)
        fcntl.flock(lock, fcntl.LOCK_EX)
        self.images("--clear")
        self.assertTrue(left.exists())
        os.close(lock)
        self.images("--clear")
        self.assertFalse(left.exists())
        die()
        self.assertEqual(len(contents(self.probe("load", "big.tar")["rootfs"])["b"]), 200_000)
        self.assertEqual(os.listdir(self.cache), [image_id[7:]])

    def test_a_second_load_writes_nothing_but_sees_a_new_file(self):
        for text in "first", "other":
            image_id = pack("image.tar", [[file("a", text)]])
            Path("image.tgz").write_bytes(compress(Path("image.tar").read_bytes(), "gzip"))
            for self.wrapper in [], ["prlimit", "--fsize=0"]:
                self.assertEqual(self.probe("load", "image.tgz")["id"], image_id)

    def test_a_cache_that_cannot_be_used(self):
        Path(self.load([])["rootfs"]).rmdir()
        self.assertIn("images --clear", self.probe("load", "image.tar", expect="error"))
        self.images("--clear")
        self.load([])
        self.env["XDG_CACHE_HOME"] = str(self.folder / "image.tar")
        self.assertIn("XDG_CACHE_HOME", self.probe("load", "image.tar", expect="error"))
