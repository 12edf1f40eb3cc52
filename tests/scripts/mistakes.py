#!/usr/bin/env python3
"""Lets `raftsim shrink --real` find and explain five usual mistakes, and runs their corrected scripts.

Usage: mistakes.py [NAME...]

It uses the programs on PATH. Each faulty script must fail with an explanation that names its mistake, and its corrected
form must pass 20 seeds with invented faults. Exits with 1 otherwise.
"""
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time

EXAMPLE = pathlib.Path(__file__).resolve().parent.parent.parent / "docs/examples/deploy"


def rounds(body):
    return f"#!/bin/sh\nfor round in 1 2 3; do\n{body}\ndone\nexit 0\n"


# Each has a script, the text that its correction replaces, the replacement, and a part of the explanation.
MISTAKES = {
    "ignored-failure": ((EXAMPLE / "deploy.sh").read_text(), "4s deploy", "4s deploy || continue", "add `|| exit`"),
    "short-lease": (rounds("lockctl acquire -t 3s -w 8s db || continue; sleep 2; lockctl status db; sleep 0.5; lockctl release db"),
                    "-t 3s", "--while-pid $$", "nothing stops the work after `lockctl acquire -t 3s"),
    "hold-without-end": (rounds("lockctl acquire db || continue; sleep 1; lockctl release db"),
                         "acquire db", "acquire --while-pid $$ -w 4s db", "only a release ends the hold"),
    "only-a-warning": (rounds("lockctl run -t 3s -w 8s --on-lost warn db -- sleep 4"), " --on-lost warn", "",
                       "remove --on-lost warn"),
    "busy-is-success": (rounds("lockctl acquire --while-pid $$ -w 3s -E 0 db || continue; sleep 1; lockctl release db"),
                        " -E 0", "", "remove -E 0"),
}


def raftsim(command, options, script, folder):
    file = pathlib.Path(folder) / "worker.sh"
    file.write_text(script)
    file.chmod(0o755)
    # A hold counts as forgotten only after the faults, which would otherwise last for the whole budget of `shrink`.
    scenario = pathlib.Path(folder) / "scenario.json"
    scenario.write_text('{"raftsim": 1, "name": "worker", "timeline": [{"at": "20s", "do": "heal"}]}')
    return subprocess.run(["raftsim", command, "--real", scenario, "--with", "chaos", "--copies", "3",
                           *options, "--", file], capture_output=True, text=True, cwd=folder,
                          env={**os.environ, "TMPDIR": folder}, timeout=900, check=False)


def check(name, folder):
    script, wrong, right, explanation = MISTAKES[name]
    begun = time.monotonic()
    found = raftsim("shrink", ["-o", "small.json"], script, folder)
    seconds = time.monotonic() - begun
    if found.returncode != 0 or explanation not in found.stdout:
        print(f"FAILED  {name} is not explained:\n{found.stdout}{found.stderr}", flush=True)
        return False
    corrected = raftsim("run", ["--seeds", "1..20"], script.replace(wrong, right), folder)
    if corrected.returncode != 0:
        print(f"FAILED  {name} fails after its correction:\n{corrected.stdout}{corrected.stderr}", flush=True)
        return False
    print(f"passed  {name:17} {seconds:3.0f} s: {re.search('after: +(.*)', found.stdout)[1]}", flush=True)
    return True


def main(names):
    if not set(names) <= set(MISTAKES):
        sys.exit(f"the mistakes are {', '.join(MISTAKES)}")
    with tempfile.TemporaryDirectory() as folder:
        results = [check(name, folder) for name in names or MISTAKES]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
