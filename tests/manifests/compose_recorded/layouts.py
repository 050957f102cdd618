"""Holds the files, paths and commands that `simulate test` finds against those of Docker Compose. README.md has the method.

    layouts.py check SIMULATE ANSWERS
    layouts.py record COMPOSE ANSWERS FIRST_SEED LAST_SEED
"""

import json
import os
import random
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, Callable

Facts = dict[str, Any]

FOLDERS = [".", "App.1", "App.1/ci", "App.1/ci/deep", "App.1/lib", "other"]
MAIN_NAMES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"]
OVERRIDE_NAMES = [name.replace(".", ".override.") for name in MAIN_NAMES]
COMMAND_PARTS = ["a", "b", "t", "n", "2", "12", "#", "=", "$$", "''", '""', "'c d;'", '"e |f"', "$$(g 'h')", "`i >j`", "\\ ",
                 "\\t", *[" "] * 9, "\t", "\n", "'", '"', "\\", "`", "(", ")", "$$(", ";", "&&", "|", "<", ">", " 2>"]


class Layout:
    """Each of FOLDERS has `data`, `vars.env` and `secret`, so a path from the wrong folder names another file."""

    def __init__(self, seed: int) -> None:
        self.rng = random.Random(seed)
        self.files: dict[str, Any] = {}
        self.shell: dict[str, str] = {}
        self.named: list[str] = []
        self.env_files: list[str] = []
        self.count = 0
        self.cwd = self.rng.choice(FOLDERS[1:])
        if seed % 3 == 0:
            self.add_command()
        else:
            self.add_project()

    def chance(self, probability: float) -> bool:
        return self.rng.random() < probability

    def unique(self, stem: str) -> str:
        self.count += 1
        return f"{stem}{self.count}"

    def add_command(self) -> None:
        command = "echo " + "".join(self.rng.choices(COMMAND_PARTS, k=self.rng.randint(1, 9)))
        self.files[f"{self.cwd}/compose.yaml"] = {"services": {"web": {"image": "x", "command": command}}}

    def service(self, base: str, depth: int) -> Facts:
        """Its paths count from `base`."""
        mark = self.unique("m")
        around = f"../{Path(base).name or 'top'}/data"
        source = self.rng.choice(["./data", "./data/../data", "~/data", around])
        service: Facts = {"image": "x", "command": ["echo", mark],
                          "volumes": [f"{source}:/{mark}/${{COMPOSE_PROJECT_NAME}}/${{TAG:-none}}-${{COPY:-none}}:ro"]}
        if self.chance(0.4):
            service["env_file"] = self.rng.choice(["vars.env", "~/vars.env"])
        if self.chance(0.3):
            service["build"] = self.rng.choice(["data", {"context": "."}, {"target": "last"}, {"dockerfile": "x/Dockerfile"}])
        if depth < 2 and self.chance(0.25):
            folder, name = self.rng.choice(FOLDERS), self.unique("base") + ".yaml"
            self.files[f"{folder}/{name}"] = {"services": {"base": self.service(folder, depth + 1)}}
            service["extends"] = {"file": os.path.relpath(f"{folder}/{name}", base), "service": "base"}
        return service

    def document(self, base: str, service_name: str, depth: int = 0) -> Facts:
        service = self.service(base, 0)
        document: Facts = {"services": {service_name: service}}
        if self.chance(0.2):
            document["name"] = self.unique("My.name_")
        if self.chance(0.3):
            secret = self.unique("secret")
            document["secrets"] = {secret: {"file": "./secret"}}
            service["secrets"] = [secret]
        if depth < 2 and self.chance(0.3):
            document["include"] = [self.include(base, depth + 1)]
        return document

    def include(self, base: str, depth: int) -> Facts:
        paths = [f"{self.rng.choice(FOLDERS)}/{self.unique('part')}.yaml" for _ in range(self.rng.randint(1, 2))]
        entry: Facts = {"path": [os.path.relpath(path, base) for path in paths]}
        folder = os.path.dirname(paths[0])
        if depth == 1 and self.chance(0.3):  # Compose counts a nested one from the current folder
            folder = self.rng.choice(FOLDERS)
            entry["project_directory"] = os.path.relpath(folder, base)
        service_name = self.unique("included")
        for path in paths:
            self.files[path] = self.document(folder, service_name, depth)
        return entry

    def add_variables(self, folder: str, name: str, variables: dict[str, str]) -> None:
        path = f"{folder}/{name}"
        self.files[path] = self.files.get(path, "") + "".join(f"{key}={value}\n" for key, value in variables.items())

    def add_listed_files(self, variables_file: str) -> None:
        paths = [f"{self.rng.choice(FOLDERS)}/{self.unique('file')}.yaml" for _ in range(self.rng.randint(1, 3))]
        for path in paths:
            self.files[path] = self.document(os.path.dirname(paths[0]), "web")
        relative = [os.path.relpath(path, self.cwd) for path in paths]
        separator = self.rng.choice([":", ":", ",", "++"])
        variables = {"COMPOSE_FILE": separator.join(relative)} | ({} if separator == ":" else {"COMPOSE_PATH_SEPARATOR": separator})
        place = self.rng.choice(["command line", "shell", "file", "file"])
        if place == "command line":
            self.named = relative
        elif place == "shell":
            self.shell |= variables
        else:
            self.add_variables(self.cwd, variables_file, variables)

    def add_project(self) -> None:
        if self.chance(0.3):
            self.add_variables(self.cwd, ".env", {"LOCAL": "local"})
        for folder in FOLDERS:
            names = self.rng.sample(MAIN_NAMES, self.rng.choice([1, 2] if folder == "." else [0, 0, 1, 2]))
            for name in names + self.rng.sample(OVERRIDE_NAMES, self.rng.choice([0, 1, 2])):
                self.files[f"{folder}/{name}"] = self.document(folder, "web")
            if self.chance(0.4):
                self.add_variables(folder, ".env", {"TAG": self.unique("tag")})
            if self.chance(0.1):
                self.add_variables(folder, ".env", {"COMPOSE_PROJECT_NAME": self.unique("from-file")})
            if self.chance(0.2):
                self.add_variables(folder, ".env", {"COPY": self.unique("copy") + "${LOCAL:-}"})
        variables_file = "own.env" if self.chance(0.2) else ".env"
        if variables_file != ".env":
            self.add_variables(self.cwd, variables_file, {"TAG": "own"})
            if self.chance(0.5):
                self.env_files = [variables_file]
            else:
                self.shell["COMPOSE_ENV_FILES"] = variables_file
        if self.chance(0.1):
            self.shell["COMPOSE_DISABLE_ENV_FILE"] = self.rng.choice(["1", "true", "false"])
        if self.chance(0.5):
            self.add_listed_files(variables_file)

    def run(self, command: list[str], read: Callable[[str, Path], Facts]) -> Any:
        """What `read` makes of the output and the top folder, or "refused"."""
        with tempfile.TemporaryDirectory() as scratch:
            top = Path(scratch, "top").resolve()
            for folder in FOLDERS:
                (top / folder / "data").mkdir(parents=True)
                (top / folder / "vars.env").write_text(f"FROM_{FOLDERS.index(folder)}=1\n")
                (top / folder / "secret").touch()
            for name, content in self.files.items():
                (top / name).write_text(content if isinstance(content, str) else json.dumps(content))
            env = {"HOME": str(top / "other"), "PATH": os.environ["PATH"], "FAULTLINE_ENGINE": "none", **self.shell}
            done = subprocess.run(command, cwd=top / self.cwd, env=env, capture_output=True, text=True, check=False)
            if done.returncode < 0:
                raise RuntimeError(done.stderr)
            return read(done.stdout, top) if done.returncode == 0 else "refused"


def compose_facts(output: str, top: Path) -> Facts:
    project = json.loads(output)
    facts = {}
    for name, service in project["services"].items():
        mounts = {volume["target"]: volume["source"] for volume in service.get("volumes", [])}
        mounts |= {"/run/secrets/" + it["source"]: project["secrets"][it["source"]]["file"] for it in service.get("secrets", [])}
        mounts |= {"context": service["build"]["context"]} if "build" in service else {}
        facts[name] = {"command": [word.replace("$$", "$") for word in service["command"]],
                       "mounts": {target: os.path.relpath(source, top) for target, source in mounts.items()},
                       "variables": sorted(service.get("environment", {}))}
    return facts


def faultline_facts(output: str, top: Path) -> Facts:
    """Without an engine each service is a stand-in, which gets a copy of its build context."""
    scenario = Path(json.loads(output)["scenario"])
    facts = {}
    for system in json.loads(scenario.read_text())["systems"]:
        config = system["config"]
        mounts = {}
        for entry in config.get("files", []):
            source, target = entry.split(":")
            mounts[target if target.startswith(("/m", "/run/")) else "context"] = os.path.relpath(scenario.parent / source, top)
        facts[system["name"]] = {"command": config["cmd"], "mounts": mounts,
                                 "variables": sorted(it.split("=")[0] for it in config.get("env", []) if it.startswith("FROM_"))}
    return facts


def record(compose: str, seed: int) -> Facts:
    layout = Layout(seed)
    options = [f"--file={path}" for path in layout.named] + [f"--env-file={path}" for path in layout.env_files]
    return {"seed": seed, "services": layout.run([compose, *options, "config", "--format", "json"], compose_facts)}


def found_by(simulate: str, seed: int) -> Any:
    layout = Layout(seed)
    options = layout.named + [f"--env-file={path}" for path in layout.env_files]
    with tempfile.TemporaryDirectory() as out:
        return layout.run([simulate, "test", *options, "--dry-run", "--json", "--out", os.path.realpath(out)], faultline_facts)


def main(mode: str, program: str, answers: str, *seeds: str) -> int:
    program = str(Path(program).resolve())
    if mode == "record":
        cases = [record(program, seed) for seed in range(int(seeds[0]), int(seeds[1]) + 1)]
        Path(answers).write_text("".join(json.dumps(case, separators=(",", ":")) + "\n" for case in cases))
        return 0
    cases = [json.loads(line) for line in Path(answers).read_text().splitlines()]
    different = 0
    for case in cases:
        ours = found_by(program, case["seed"])
        if ours != case["services"]:
            different += 1
            print(f"seed {case['seed']}: {json.dumps(ours)}, but Compose: {json.dumps(case['services'])}")
    print(f"{different} of {len(cases)} differ")
    return 1 if different else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
