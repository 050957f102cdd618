"""compare.py SIMULATE COMPOSE FIRST LAST: for each seed, a generated project gives a node the variables and arguments that
`COMPOSE config` shows, or both refuse it. That command needs no daemon."""
import json
import os
import random
import subprocess
import sys
import tempfile
from pathlib import Path

NAMES = ["A", "B", "C", "a_1", "_D"]
ODD_NAMES = ["x.y", "x-y", "x[0]", "9z", "é", "export", "exported"]
TEXTS = ["x", "two words", " ", "\t", "#", " # no", "=", ":", "é", "$$", "$ ", "$1", "-", "{k}", "\\n", "\\t", "\\\\", "\\$A",
         "\\q", "\\0101", "\\012", "\\0351", '\\"', "\\'", "${COMPOSE_PROJECT_NAME}"]
RISKY = ["'", '"', "{", "}", "{}", "\n", "\\", "${", "${}", "${A:}", "${A/x/y}", "${1}", "${B:?no}", "${C?}", "\u00a0"]
SCALARS = ["1.50", "010", "0x1F", "1e3", "1234567.0", "True", "no", "-0.00001", "1_000", "7", "~"]
DUMP = "printf '%s\\0' \"$@\" | od -An -v -tx1"  # no mask covers a value in this form


def template(rng, depth=0):
    def part():
        name, kind = rng.choice(NAMES), rng.random()
        if kind < 0.02:
            return rng.choice(RISKY)
        if kind < 0.55 or depth == 2:
            return rng.choice(TEXTS)
        if kind < 0.8:
            return rng.choice(["$%s", "${%s}"]) % name
        return "${" + name + rng.choice([":-", "-", ":+", "+"]) + template(rng, depth + 1) + "}"
    return "".join(part() for _ in range(rng.randrange(4)))


def env_file(rng, raw=False):
    def line():
        name, kind = rng.choice(NAMES * 3 + ODD_NAMES), rng.random()
        if kind < 0.01:
            return rng.choice(["two words=1", "A!=1", 'A="open'])
        if kind < 0.2:
            return rng.choice(["", "# A=1", "  #", name])
        quote = rng.choice(["", '"', "'"])
        value = quote + template(rng) + (rng.choice(["", "", "\nmore"]) if quote else "") + quote
        value += rng.choice(["", "", " ", " # c"])
        if raw:
            return name + "=" + value.replace("\n", "")
        return rng.choice(["", "", " ", "export "]) + name + rng.choice(["=", "=", " = ", ": "]) + value
    end = rng.choice(["\n", "\n", "\r\n"])
    return rng.choice(["", "", "\ufeff"]) + end.join(line() for _ in range(rng.randrange(7))) + rng.choice([end, end, ""])


def write_project(rng, folder):
    """Returns the options that both programs take."""
    (folder / "sub").mkdir(parents=True)
    is_included = rng.random() < 0.2
    home = folder / "sub" if is_included else folder
    for path in (folder / ".env", folder / "other.env", folder / "sub/.env", home / "a.env", home / "b.env"):
        path.write_bytes(env_file(rng).encode())
    (home / "raw.env").write_bytes(env_file(rng, raw=True).encode())
    files = ["a.env", {"path": "b.env"}, {"path": "none.env", "required": False}, {"path": "raw.env", "format": "raw"}]
    own = {name: rng.choice([None, template(rng), template(rng)]) for name in rng.sample(NAMES, rng.randrange(3))}
    as_list = json.dumps([name if value is None else f"{name}={value}" for name, value in own.items()])
    as_map = json.dumps({**own, "N": "SCALAR"}).replace('"SCALAR"', rng.choice(SCALARS))
    words = ["sh", "-c", DUMP.replace("$", "$$"), "sh", "first"]
    command = rng.choice([[template(rng), "${A}", "$B", "${C-unset}"], "-a '${A:+set}' $WORDS \"$WORDS\""])
    for name in (".env", "other.env"):
        with open(folder / name, "a") as file:
            file.write("\nWORDS=--k=v  'a b' c\n")
    (home / "compose.yaml").write_text(
        f"services:\n  s:\n    image: example.com/s\n    entrypoint: {json.dumps(words)}\n    command: {json.dumps(command)}\n"
        f"    env_file: {json.dumps(rng.sample(files, rng.randrange(1, 4)))}\n    environment: {rng.choice([as_list, as_map])}\n")
    if is_included:
        (folder / "compose.yaml").write_text("include: [sub/compose.yaml]\n")
    return rng.choice([[], [], ["--env-file", "other.env"], ["--env-file", ".env", "--env-file", "other.env"]])


def answer_of_compose(run, options):
    done = run(sys.argv[2], *options, "config", "--format", "json")
    if done.returncode != 0:
        return None, done.stderr
    service = json.loads(done.stdout.replace("$$", "$"))["services"]["s"]
    variables = service.get("environment", {})
    if "" in variables:
        return None, "a variable without a name, which no program can get"
    return (sorted(f"{name}={value}" for name, value in variables.items() if value is not None), service["command"]), ""


def answer_of_faultline(run, options, folder):
    done = run(sys.argv[1], "test", "--dry-run", *options)
    if done.returncode == 2:
        return None, done.stderr
    path = folder / "faultline-test/scenario.json"
    system = json.loads(path.read_text())["systems"][0]
    quoted = " ".join("'" + entry.replace("'", "'\\''") + "'" for entry in system["config"].get("env", []))
    system["config"].update(setup=f"set -- first {quoted}; {DUMP}", on_exit="done")
    path.write_text(json.dumps({"name": "s", "systems": [system], "duration": "1s"}))
    done = run(sys.argv[1], "run", path, "--allow", "/bin/sh", "--trace", "trace.jsonl")
    assert done.returncode == 0, done
    records = map(json.loads, (folder / "trace.jsonl").read_text().splitlines())
    notes = [record["text"] for record in records if record.get("kind") == "note"]
    log = "".join(note.removeprefix("setup:") for note in notes if not note.startswith("its address is "))
    _, variables, arguments = (part.split("\0")[:-1] for part in bytes.fromhex(log).decode().split("first\0"))
    return (sorted(variables), arguments), ""


def compare(seed, folder):
    rng = random.Random(seed)
    options = write_project(rng, folder)
    shell = rng.choice([{}, {}, {"A": "of the shell", "C": ""}])

    def run(*words):
        env = {"PATH": os.environ["PATH"], "HOME": str(folder), "FAULTLINE_ENGINE": "none", **shell}
        return subprocess.run(words, cwd=folder, env=env, capture_output=True, text=True)
    theirs = answer_of_compose(run, options)
    ours = answer_of_faultline(run, options + (["--shell-env"] if shell else []), folder)
    if ours[0] != theirs[0]:
        print(f"seed {seed}:\n  Compose:   {theirs}\n  Faultline: {ours}")
        return "different"
    return "refused" if ours[0] is None else "equal"


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        results = [compare(seed, Path(scratch, f"My.App-{seed}")) for seed in range(int(sys.argv[3]), int(sys.argv[4]) + 1)]
    print(", ".join(f"{results.count(result)} {result}" for result in ("equal", "refused", "different")))
    sys.exit("different" in results or "equal" not in results)
