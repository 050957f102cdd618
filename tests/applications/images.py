#!/usr/bin/env python3
"""Packs the images of the applications from this machine's packages, without an engine.

    images.py FOLDER [NAME...]        makes the images of these applications, or of all, unless they are up to date
    images.py FOLDER --options NAME   does the same for one, and prints its --image options for `simulate test`
    images.py --packages              prints the Debian packages that all of them need

The exit code is 77 if an application was skipped because a package is missing.
"""
import argparse
import csv
import functools
import hashlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Callable, NamedTuple

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path.insert(0, str(HERE.parent / "images"))
import pack  # noqa: E402

SKIPPED = 77
PATH = "PATH=/usr/local/bin:/usr/bin:/bin"
POSTGRES_USER = 999
PYTHON_LIBRARIES = ["python3-celery", "python3-redis", "python3-pika", "python3-psycopg2"]
# Debian 12 lacks ioredis and amqplib, and its node-pg accepts only Debian's own Node.js. The date pins what these depend on.
NPM_LIBRARIES = ["pg@8.13.1", "ioredis@5.4.1", "amqplib@0.10.4", "--before=2024-12-01"]


class Missing(Exception):
    """Its message names the packages to install."""


class Package(NamedTuple):
    version: str
    depends: str


def output(*command, **options):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, **options).stdout


@functools.cache
def installed_packages():
    """The version and the dependencies of each, by name."""
    if not shutil.which("dpkg-query"):
        return {}
    listing = output("dpkg-query", "--show", "--showformat", "${db:Status-Status}\t${Package}\t${Version}\t${Depends}\n")
    rows = (line.split("\t") for line in listing.splitlines())
    return {name: Package(version, depends) for status, name, version, depends in rows if status == "installed"}


def tree(source, path=None, without=(), **fields):
    """Like pack.copy, but with the libraries of each binary, and with the times, on which Python's bytecode cache depends."""
    source = Path(source)
    path = str(path or source).lstrip("/")
    status = source.stat()
    if source.is_dir():
        children = [child for child in sorted(source.iterdir()) if child.exists() and not any(map(child.match, without))]
        entries = [entry for child in children for entry in tree(child, f"{path}/{child.name}", without, **fields)]
        return [pack.folder(path, status.st_mode & 0o777, **fields), *entries]
    data = source.read_bytes()
    entry = pack.file(path, data, status.st_mode & 0o777, mtime=int(status.st_mtime), **fields)
    return [entry, *pack.libraries(source)] if data.startswith(b"\x7fELF") else [entry]


def base():
    numbers = {"root": 0, "postgres": POSTGRES_USER, "nobody": 65534}
    users = "".join(f"{name}:x:{number}:{number}::/:/bin/sh\n" for name, number in numbers.items())
    return pack.busybox() + [pack.file("etc/passwd", users), pack.file("etc/nsswitch.conf", "hosts: files dns\n")]


def busybox(scratch):
    return [], {"Cmd": ["sh"]}


def python_modules():
    """The top-level files and folders of PYTHON_LIBRARIES, and of the libraries that they depend on."""
    packages = list(PYTHON_LIBRARIES)
    for package in packages:
        needed = re.findall(r"(?:^|, )(python3-[\w.+-]+)", installed_packages()[package].depends)
        packages += [name for name in needed if name not in packages and name in installed_packages()]
    return sorted(set(re.findall(r"^/usr/lib/python3/dist-packages/[^/\n]+", output("dpkg", "--listfiles", *packages), re.M)))


def python(scratch):
    standard = output("/usr/bin/python3", "-c", "import sysconfig; print(sysconfig.get_path('stdlib'))").strip()
    entries = tree("/usr/bin/python3") + tree(standard, without=["test", "config-*", "idlelib", "tkinter", "lib2to3", "_tkinter*"])
    entries += tree("/usr/share/zoneinfo", without=["posix", "right"])
    for module in python_modules():
        entries += tree(module)
    return entries, {"Env": ["PYTHONUNBUFFERED=1"]}


def node(scratch):
    output("npm", "install", "--prefix", scratch, "--ignore-scripts", "--no-audit", "--no-fund", *NPM_LIBRARIES)
    entries = tree("/usr/bin/node") + tree(scratch / "node_modules", "node_modules")
    # Debian's build loads some built-in modules from files.
    for builtin in ("acorn", "acorn-walk", "cjs-module-lexer", "undici", "minimatch"):
        if Path("/usr/share/nodejs", builtin).exists():
            entries += tree(Path("/usr/share/nodejs", builtin))
    return entries, {}


def nginx(scratch):
    settings = "daemon off;\nerror_log stderr;\nevents {}\nhttp {\n    access_log off;\n    include conf.d/*.conf;\n}\n"
    folders = [pack.folder(name) for name in ("run", "var/lib/nginx", "var/log/nginx", "etc/nginx/conf.d")]
    entries = tree("/usr/sbin/nginx", "usr/bin/nginx") + folders + [pack.file("etc/nginx/nginx.conf", settings)]
    return entries, {"Cmd": ["nginx"], "StopSignal": "SIGQUIT"}


def redis(scratch):
    entries = tree("/usr/bin/redis-server") + tree("/usr/bin/redis-cli") + [pack.folder("data")]
    return entries, {"Cmd": ["redis-server", "--protected-mode", "no", "--hz", "1"], "WorkingDir": "/data"}


def postgres(scratch):
    """The database is created here, so that no run pays for initdb."""
    programs = max(Path("/usr/lib/postgresql").glob("*/bin/initdb"), key=lambda path: int(path.parts[-3])).parent
    data = scratch / "data"
    user = None
    if os.getuid() == 0:  # initdb refuses root
        user = "nobody"
        shutil.chown(scratch, user)
    output(programs / "initdb", "--username=postgres", "--auth=trust", "--no-locale", "--encoding=UTF8", "--wal-segsize=1",
           "--no-sync", data, user=user, cwd=scratch)
    (data / "pg_hba.conf").write_text("host all all all trust\n")
    settings = "listen_addresses = '*'\nunix_socket_directories = ''\nshared_buffers = 16MB\njit = off\n"
    (data / "postgresql.conf").write_text(settings)
    entries = tree(data, "var/lib/postgresql/data", uid=POSTGRES_USER, gid=POSTGRES_USER)
    entries += tree(f"/usr/share/postgresql/{programs.parent.name}/timezonesets") + tree("/usr/share/zoneinfo/Etc")
    entries += [pack.folder(str(programs.parent / "lib").lstrip("/"))]
    for name in ("postgres", "psql", "pg_isready"):
        entries += tree(programs / name)
    return entries, {"Cmd": ["postgres"], "User": "postgres", "StopSignal": "SIGINT",
                     "Env": [f"{PATH}:{programs}", "PGDATA=/var/lib/postgresql/data"]}


def rabbitmq(scratch):
    """One scheduler that does not spin, no plugins, and settings in Erlang's own format keep the start cheap."""
    home = Path("/usr/lib/rabbitmq/bin/rabbitmq-server").resolve().parents[1]
    unused = ["src", "include", "examples", "escript", "snmp-*", "rabbitmq_[!p]*", "rabbitmq_peer*", "*prometheus*"]
    log = "{log, [{console, [{enabled, true}, {level, warning}]}, {file, [{file, false}]}]}"
    settings = "[{rabbit, [{loopback_users, []}, " + log + "]}].\n"
    entries = tree("/usr/lib/erlang", without=unused) + tree(home, without=unused)
    entries += [pack.symlink("usr/bin/erl", "../lib/erlang/bin/erl"), pack.folder("var/lib/rabbitmq"),
                pack.file("etc/rabbitmq/rabbitmq.config", settings), pack.file("etc/rabbitmq/enabled_plugins", "[].\n")]
    flags = "+S 1:1 +SDcpu 1:1 +SDio 1 +sbwt none +sbwtdcpu none +sbwtdio none"
    return entries, {"Cmd": [f"{home}/sbin/rabbitmq-server"], "Env": [
        "HOME=/var/lib/rabbitmq", "LANG=C.UTF-8", "RABBITMQ_NODENAME=rabbit@localhost", f"RABBITMQ_SERVER_ERL_ARGS={flags}"]}


def go_consumer(scratch):
    variables = {**os.environ, "GO111MODULE": "off", "GOPATH": "/usr/share/gocode", "CGO_ENABLED": "0", "GOFLAGS": ""}
    output("/usr/bin/go", "build", "-o", scratch / "worker", HERE / "go-consumer-ends/worker.go", env=variables)
    return pack.copy(scratch / "worker", "app/worker"), {"Cmd": ["/app/worker"]}


def jdbc_web(scratch):
    tools = Path("/usr/lib/jvm/default-java/bin")
    modules = "java.sql,java.naming,java.management,jdk.httpserver"
    output(tools / "javac", "-d", scratch / "classes", HERE / "jdbc-closed/Web.java")
    output(tools / "jlink", "--add-modules", modules, "--no-header-files", "--no-man-pages", "--output", scratch / "java")
    output(scratch / "java/bin/java", "-Xshare:dump")
    entries = tree(scratch / "java", "opt/java", without=["legal"]) + tree(scratch / "classes", "app")
    entries += tree("/usr/share/java/postgresql.jar", "app/postgresql.jar")
    flags = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Xmx64m", "-Duser.timezone=GMT"]
    return entries, {"Cmd": ["/opt/java/bin/java", *flags, "-cp", "/app:/app/postgresql.jar", "Web"]}


class Recipe(NamedTuple):
    make: Callable  # takes an empty folder, and returns the entries and the configuration
    packages: list
    sources: tuple = ()


# The only list of what must be installed. Each image also needs EVERY_IMAGE.
EVERY_IMAGE = ["busybox", "python3-yaml"]
RECIPES = {
    "busybox": Recipe(busybox, []),
    "python": Recipe(python, ["python3", *PYTHON_LIBRARIES]),
    "node": Recipe(node, ["nodejs", "npm"]),
    "nginx": Recipe(nginx, ["nginx"]),
    "redis": Recipe(redis, ["redis-server", "redis-tools"]),
    "postgres": Recipe(postgres, ["postgresql"]),
    "rabbitmq": Recipe(rabbitmq, ["rabbitmq-server"]),
    "go-consumer": Recipe(go_consumer, ["golang-go", "golang-github-rabbitmq-amqp091-go-dev"], ("go-consumer-ends/worker.go",)),
    "jdbc-web": Recipe(jdbc_web, ["default-jdk-headless", "libpostgresql-jdbc-java"], ("jdbc-closed/Web.java",)),
}
# Other packages provide these too, so the program counts.
PROGRAMS = {"busybox": "busybox", "npm": "npm", "default-jdk-headless": "/usr/lib/jvm/default-java/bin/jlink"}


def installed(package):
    return shutil.which(PROGRAMS[package]) is not None if package in PROGRAMS else package in installed_packages()


def require(packages):
    missing = [package for package in sorted(set(packages)) if not installed(package)]
    if missing:
        raise Missing("install the Debian packages " + " ".join(missing))


def make_image(name, folder):
    """Returns the archive. A file beside it has the digest of all that it was made from."""
    recipe = RECIPES[name]
    archive = folder / f"{name}.tar"
    stamp = folder / f"{name}.inputs"
    inputs = [Path(__file__).read_text(), Path(pack.__file__).read_text()]
    inputs += [(HERE / source).read_text() for source in recipe.sources]
    inputs += [installed_packages().get(package) for package in ["libc6", *EVERY_IMAGE, *recipe.packages]]
    digest = hashlib.sha256(repr(inputs).encode()).hexdigest()
    if archive.exists() and stamp.exists() and stamp.read_text() == digest:
        return archive
    print(f"making {archive}", file=sys.stderr)
    with tempfile.TemporaryDirectory() as scratch:
        entries, config = recipe.make(Path(scratch))
    if not any(variable.startswith("PATH=") for variable in config.setdefault("Env", [])):
        config["Env"].append(PATH)
    unique = {info.name: (info, data) for info, data in base() + entries}
    folder.mkdir(parents=True, exist_ok=True)
    unfinished = folder / f"{name}.{os.getpid()}"
    pack.pack(unfinished, [list(unique.values())], config, tag=f"applications/{name}:latest")
    unfinished.replace(archive)
    stamp.write_text(digest)
    return archive


def table():
    """The rows of applications.tsv, by name."""
    with open(HERE / "applications.tsv", newline="") as rows:
        return {row["name"]: row for row in csv.DictReader(rows, delimiter="\t")}


def services(application, file="compose.yaml"):
    import yaml  # not at the top, so that its absence is reported like that of any other package
    return yaml.safe_load((HERE / application / file).read_text())["services"]


def archives(application, folder):
    """The archive of each service, which is made if need be. The twin has the same ones."""
    require(EVERY_IMAGE)
    images = {name: service["image"].removeprefix("applications/") for name, service in services(application).items()}
    require(package for image in images.values() for package in RECIPES[image].packages)
    return {name: make_image(image, folder.resolve()) for name, image in images.items()}


def archives_or_skip(application, folder):
    try:
        return archives(application, folder)
    except Missing as missing:
        print(f"{application} is skipped: {missing}", file=sys.stderr)
        return None


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=Path, nargs="?")
    parser.add_argument("names", nargs="*")
    parser.add_argument("--options", metavar="NAME")
    parser.add_argument("--packages", action="store_true")
    args = parser.parse_args()
    if args.packages:
        print(*sorted({*EVERY_IMAGE, *(package for recipe in RECIPES.values() for package in recipe.packages)}))
        return 0
    if args.folder is None:
        parser.error("name a folder for the images")
    code = 0
    for application in [args.options] if args.options else args.names or table():
        if application not in table():
            parser.error(f"{application} is not in applications.tsv")
        made = archives_or_skip(application, args.folder)
        if made is None:
            code = SKIPPED
        elif args.options:
            print(*(f"--image {service}={archive}" for service, archive in made.items()))
    return code


if __name__ == "__main__":
    sys.exit(main())
