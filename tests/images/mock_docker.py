"""A mock of the commands of Docker that Faultline calls. It refuses any other command or option. Its answers are those of
engine/*.txt, and where these have none, those of Docker's reference pages.

Its state is the JSON file $MOCK_DOCKER. `engine` names a recording. `store` and `registry` map names to images; `built` is the
image that a build makes, and `composed` has those of `compose build`. An image has an `id` and an archive `file`. The containerd
store knows it only by `manifest_id`, but --iidfile still has the id of the configuration.
"""
import argparse
import json
import os
import shutil
import sys
from pathlib import Path

VERSIONS = {"classic-26": "26.1.5+dfsg1", "containerd-26": "26.1.5+dfsg1", "docker-20": "20.10.24+dfsg1"}


def parse():
    parser = argparse.ArgumentParser("docker")
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("version").add_argument("--format", choices=["{{.Client.Version}} {{.Server.Version}}"])
    commands.add_parser("context").add_argument("action", choices=["show"])
    pull, build, compose = commands.add_parser("pull"), commands.add_parser("build"), commands.add_parser("compose")
    image = commands.add_parser("image").add_subparsers(dest="command", required=True)
    inspect, save, ls = image.add_parser("inspect"), image.add_parser("save"), image.add_parser("ls")
    for command in pull, build, inspect, save:
        command.add_argument("name")
    for command in pull, build, compose:
        command.add_argument("--quiet", action="store_true")
    compose.add_argument("action", choices=["build"])
    inspect.add_argument("--format", choices=["{{.Id}}", "{{json .RepoTags}} {{json .Config.Labels}}"], required=True)
    save.add_argument("--output", required=True)
    ls.add_argument("name", nargs="?", default="")
    for option in "--quiet", "--no-trunc", "--all":
        ls.add_argument(option, action="store_true", required=option != "--all")
    for option in "--build-arg", "--build-context", "--secret":
        build.add_argument(option, action="append")
    for option in "--file", "--iidfile", "--tag", "--target":
        build.add_argument(option)
    return parser.parse_args()


def with_tag(name):
    name = name.removeprefix("docker.io/").removeprefix("library/")
    return name if ":" in name.rpartition("/")[2] else name + ":latest"


def id_of(image, state):
    return image.get("manifest_id", "sha256:" + image["id"][:6:-1]) if state["engine"] == "containerd-26" else image["id"]


def stored(name, state):
    for tag, image in state["store"].items():
        if with_tag(name) in (with_tag(tag), id_of(image, state)):
            return image
    if state["calls"][-1]["command"] == "inspect":
        print()
    sys.exit(f"{'Error' if state['engine'] == 'docker-20' else 'Error response from daemon'}: No such image: {name}")


def build(args, state):
    if args.build_context and state["engine"] == "docker-20":
        sys.exit("unknown flag: --build-context")
    candidates = Path(f"{args.file}.dockerignore"), Path(args.name, ".dockerignore")
    ignore_files = [path for path in candidates if path.exists()]
    state["calls"][-1]["ignored"] = ignore_files[0].read_text().split() if ignore_files else []
    state["store"][args.tag] = state["built"]
    Path(args.iidfile).write_text(state["built"]["id"])
    if args.quiet:
        print(state["built"]["id"])


def carry_out(args, state):
    if args.command in state.get("errors", {}):
        sys.exit(state["errors"][args.command])
    if args.command == "version":
        print(VERSIONS[state["engine"]], VERSIONS[state["engine"]])
    elif args.command == "context":
        print("Usage:  docker context COMMAND" if state["engine"] == "docker-20" else "rootless")
    elif args.command == "inspect" and args.format == "{{.Id}}":
        print(id_of(stored(args.name, state), state))
    elif args.command == "inspect":
        print(json.dumps([with_tag(args.name)]), json.dumps(stored(args.name, state)["labels"], separators=(",", ":")))
    elif args.command == "ls":
        for tag, image in reversed(state["store"].items()):
            if args.name in ("", with_tag(tag).rpartition(":")[0]):
                print(id_of(image, state))
    elif args.command == "save":
        shutil.copy(stored(args.name, state)["file"], args.output)
    elif args.command == "pull":
        name = args.name.removeprefix("docker.io/").removeprefix("library/")
        if name not in state["registry"]:
            sys.exit(f"Error response from daemon: pull access denied for {name}")
        state["store"][name] = state["registry"][name]
    elif args.command == "build":
        build(args, state)
    elif args.command == "compose":  # BuildKit keeps the base images out of the store
        state["store"].update(state["composed"])


def main():
    path = Path(os.environ["MOCK_DOCKER"])
    state = json.loads(path.read_text())
    args = parse()
    state["calls"].append({**vars(args), "env": dict(os.environ)})
    try:
        carry_out(args, state)
    finally:
        path.write_text(json.dumps(state))


if __name__ == "__main__":
    main()
