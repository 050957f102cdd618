#!/usr/bin/env python3
"""Packs small container images for tests, without an engine. The same input gives the same id, in every format.

    pack.py app.tar --busybox --program redis-server --text /etc/motd=hello --dir /data:999:999 --config '{"Cmd": ["sh"]}'

    image_id = pack("app.tar", [busybox(), [folder("data", uid=999), file("etc/motd", "hello")]], {"Cmd": ["sh"]})
"""
import argparse
import gzip
import hashlib
import io
import json
import os
import re
import shutil
import subprocess
import tarfile
from pathlib import Path

OCI = "application/vnd.oci.image."
ARCHITECTURE = {"aarch64": "arm64"}.get(os.uname().machine, "amd64")
FORMATS = ("oci", "layout", "docker", "docker-old")


def entry(path, kind, mode, data=b"", mtime=1_700_000_000, **fields):
    """`fields` are those of tarfile.TarInfo, such as uid and gid."""
    info = tarfile.TarInfo(path)
    info.type, info.mode, info.size, info.mtime = kind, mode, len(data), mtime
    for name, value in fields.items():
        setattr(info, name, value)
    return info, data


def file(path, data=b"", mode=0o644, **fields):
    return entry(path, tarfile.REGTYPE, mode, data.encode() if isinstance(data, str) else data, **fields)


def folder(path, mode=0o755, **fields):
    return entry(path, tarfile.DIRTYPE, mode, **fields)


def symlink(path, target, **fields):
    return entry(path, tarfile.SYMTYPE, 0o777, linkname=target, **fields)


def hardlink(path, target, **fields):
    return entry(path, tarfile.LNKTYPE, 0o644, linkname=target, **fields)


def copy(source, path=None, **fields):
    """The entries of a local file or folder. Links are followed."""
    source = Path(source)
    path = str(path or source).lstrip("/")
    if not source.is_dir():
        return [file(path, source.read_bytes(), source.stat().st_mode & 0o777, **fields)]
    children = [child for child in sorted(source.iterdir()) if child.exists()]
    return [folder(path or ".", **fields)] + [one for child in children for one in copy(child, f"{path}/{child.name}", **fields)]


def libraries(binary):
    """The entries of its libraries. An image has no ld.so.cache, so those outside the default folders go to /usr/lib."""
    listing = subprocess.run(["ldd", binary], capture_output=True, text=True).stdout
    entries = []
    for library in re.findall(r"(/\S+) \(0x", listing):
        path = library if library.startswith(("/lib", "/usr/lib")) else "/usr/lib/" + os.path.basename(library)
        entries += copy(library, path)
    return entries


def program(name, path=None):
    """The entries of a local program, by default in /bin, and of its libraries."""
    source = shutil.which(name)
    if source is None:
        raise FileNotFoundError(name)
    return copy(source, path or "bin/" + os.path.basename(name)) + libraries(source)


def busybox():
    """A layer with a shell, the usual commands, /tmp, and the users root and nobody."""
    applets = subprocess.check_output(["busybox", "--list"], text=True).split()
    return program("busybox") + [symlink("bin/" + name, "busybox") for name in applets if name != "busybox"] + [
        folder("tmp", 0o1777), folder("root", 0o700), file("etc/group", "root:x:0:\nnogroup:x:65534:\n"),
        file("etc/passwd", "root:x:0:0::/root:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n")]


def tar(entries):
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w") as archive:
        for info, data in entries:
            archive.addfile(info, io.BytesIO(data))
    return out.getvalue()


def digest(data):
    return "sha256:" + hashlib.sha256(data).hexdigest()


def compress(data, method):
    if method == "gzip":
        return gzip.compress(data, 1, mtime=0)
    return subprocess.check_output([method, "-c"], input=data) if method else data


def blob_name(descriptor):
    return "blobs/" + descriptor["digest"].replace(":", "/")


class Layout:
    """The files of an OCI layout. The methods that add something return its descriptor."""

    def __init__(self):
        self.files = {"oci-layout": b'{"imageLayoutVersion": "1.0.0"}'}

    def blob(self, data, kind):
        data = data if isinstance(data, bytes) else json.dumps(data).encode()
        descriptor = {"mediaType": OCI + kind, "digest": digest(data), "size": len(data)}
        self.files[blob_name(descriptor)] = data
        return descriptor

    def image(self, layers, config=None, compression="", **members):
        """A layer is a list of entries, or bytes. `members` replace those of the configuration."""
        tars = [layer if isinstance(layer, bytes) else tar(layer) for layer in layers]
        whole = {"architecture": ARCHITECTURE, "os": "linux", "config": config or {},
                 "history": [{"created": "2020-01-01T00:00:00Z"} for _ in tars],  # or Buildah reuses no layer on top of it
                 "rootfs": {"type": "layers", "diff_ids": [digest(data) for data in tars]}, **members}
        kind = "layer.v1.tar" + ("+" + compression if compression else "")
        return self.blob({"schemaVersion": 2, "mediaType": OCI + "manifest.v1+json", "config": self.blob(whole, "config.v1+json"),
                          "layers": [self.blob(compress(data, compression), kind) for data in tars]}, "manifest.v1+json")

    def index(self, manifests):
        return self.blob({"schemaVersion": 2, "manifests": manifests}, "index.v1+json")

    def read(self, descriptor):
        return json.loads(self.files[blob_name(descriptor)])

    def write(self, path, manifests, as_folder=False):
        self.files["index.json"] = json.dumps({"schemaVersion": 2, "manifests": manifests}).encode()
        if not as_folder:
            Path(path).write_bytes(tar(file(name, data) for name, data in sorted(self.files.items())))
            return
        Path(path, "blobs/sha256").mkdir(parents=True, exist_ok=True)
        for name, data in self.files.items():
            Path(path, name).write_bytes(data)


def old_docker_archive(layout, manifest, tag):
    """As before Docker 25. A repeated layer is a link."""
    config = manifest["config"]["digest"][7:] + ".json"
    entries = [file(config, layout.files[blob_name(manifest["config"])])]
    names = [f"{number:064x}/layer.tar" for number in range(len(manifest["layers"]))]
    for name, layer in zip(names, manifest["layers"]):
        first = names[manifest["layers"].index(layer)]
        entries.append(file(name, layout.files[blob_name(layer)]) if name == first else symlink(name, "../" + first))
    return tar(entries + [file("manifest.json", json.dumps([{"Config": config, "RepoTags": [tag], "Layers": names}]))])


def pack(path, layers, config=None, format="oci", compression="", tag="test:latest"):
    """Writes the image, and returns its id."""
    layout = Layout()
    descriptor = layout.image(layers, config, compression)
    manifest = layout.read(descriptor)
    if format == "docker":
        saved = {"Config": blob_name(manifest["config"]), "RepoTags": [tag], "Layers": list(map(blob_name, manifest["layers"]))}
        layout.files["manifest.json"] = json.dumps([saved]).encode()
    if format == "docker-old":
        Path(path).write_bytes(old_docker_archive(layout, manifest, tag))
    else:
        descriptor["annotations"] = {"org.opencontainers.image.ref.name": tag.rpartition(":")[2]}
        layout.write(path, [descriptor], as_folder=format == "layout")
    return manifest["config"]["digest"]


def place(text):
    """PATH[:UID[:GID[:MODE]]] as arguments of file() and folder()."""
    path, *numbers = text.split(":")
    fields = {name: int(number, 8 if name == "mode" else 10) for name, number in zip(("uid", "gid", "mode"), numbers)}
    return {"path": path.lstrip("/"), **fields}


def main():
    parser = argparse.ArgumentParser(description="Packs an image, and prints its id. PLACE is PATH[:UID[:GID[:MODE]]].")
    parser.add_argument("out")
    parser.add_argument("--format", choices=FORMATS, default="oci")
    parser.add_argument("--compression", choices=("gzip", "zstd"), default="")
    parser.add_argument("--config", type=json.loads, help="JSON with Cmd, Env, User and so on")
    parser.add_argument("--tag", default="test:latest")
    parser.add_argument("--busybox", action="store_true")
    for option, form, read in (
            ("--program", "NAME[=PATH]", lambda text: program(*text.split("=", 1))),
            ("--copy", "SOURCE[=PATH]", lambda text: copy(*text.split("=", 1))),
            ("--text", "PLACE=CONTENT", lambda text: [file(data=text.partition("=")[2], **place(text.partition("=")[0]))]),
            ("--dir", "PLACE", lambda text: [folder(**place(text))]),
            ("--link", "PATH=TARGET", lambda text: [symlink(*text.split("=", 1))])):
        parser.add_argument(option, metavar=form, type=read, action="extend", dest="entries", default=[])
    args = parser.parse_args()
    layers = ([busybox()] if args.busybox else []) + [args.entries]
    print(pack(args.out, layers, args.config, args.format, args.compression, args.tag))


if __name__ == "__main__":
    main()
