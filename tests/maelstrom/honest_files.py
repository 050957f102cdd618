#!/usr/bin/env python3
"""A node for unique-ids that uses files as honest programs do. Its ids have all that it can learn about them."""
import fcntl
import json
import mmap
import os
import shutil
import sqlite3
import subprocess
import sys
import tempfile
from pathlib import Path


def use_files():
    assert not os.path.exists("node.log"), "a file has outlived its node"
    with open("settings", "a") as file:
        file.write("mine\n")
    assert Path("settings").read_text() == "given\nmine\n"
    with tempfile.TemporaryFile() as file:
        file.write(b"unnamed")
        file.flush()
        fcntl.flock(file, fcntl.LOCK_EX)
        assert mmap.mmap(file.fileno(), 0)[:] == b"unnamed"
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "a/b").mkdir(parents=True)
        (folder / "a/b/new").write_text("state")
        os.replace(folder / "a/b/new", folder / "a/b/state")
        (folder / "a").rename(folder / "c")
        (folder / "link").symlink_to("c/b")
        assert (folder / "link/../b/state").read_text() == "state"
        assert sorted(os.listdir(folder)) == ["c", "link"]
        shutil.copy2("settings", folder)
        assert (folder / "settings").stat().st_mtime == os.stat("settings").st_mtime
        script = 'cd "$1/c" && cp /bin/cat . && ./cat b/state >../out && ls .. && /bin/pwd'
        said = subprocess.check_output(["sh", "-c", script, "sh", name], text=True)
        assert said.split() == ["c", "link", "out", "settings", os.path.realpath(folder / "c")], said
        assert (folder / "out").read_text() == "state"
        database = sqlite3.connect(folder / "database")
        database.executescript("create table t(x); insert into t values(7)")
        assert database.execute("select x from t").fetchall() == [(7,)]
    assert not folder.exists()
    os.remove("settings")
    Path("node.log").touch()
    assert os.listdir() == ["node.log"]
    return name


os.chdir(sys.argv[1])
temporary = use_files()
for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    with open("node.log", "a") as log:
        print(me, file=log)
    assert Path("node.log").read_text().split() == [me] * (number + 1)
    answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if number > 0:
        answer["id"] = f"{me} {number} {temporary} {os.stat('node.log')}"
    print(json.dumps({"src": me, "dest": message["src"], "body": answer}), flush=True)
