"""Writes build/node, which starts node.py quickly. `simulate lab check` runs this file, which belongs to the lab."""
import glob
import os
import py_compile
import sys

# By the content, because a file's time has too few digits to show a quick edit.
mode = py_compile.PycInvalidationMode.CHECKED_HASH
for source in sorted(glob.glob("**/*.py", recursive=True)):
    try:
        py_compile.compile(source, doraise=True, invalidation_mode=mode)
    except py_compile.PyCompileError as error:
        sys.exit(error.msg)

# The interpreter's real path, because the shim of a version manager takes longer than Python itself.
os.makedirs("build", exist_ok=True)
with open("build/node", "w", encoding="utf-8") as script:
    script.write(f"""#!{os.path.realpath(sys.executable)} -S
import sys
sys.path[0] = {os.getcwd()!r}
import node, runtime
runtime.run(node.Node)
""")
os.chmod("build/node", 0o755)
