#!/usr/bin/env python3
"""Answers the questions of questions.json with the simulator and with real processes.

Usage: questions.py [NAME...]

It uses the programs on PATH, and the test builds in skewed/ next to raftsim. The names `counter` and `fenced-counter`
run the example in docs/examples/counter ten times each.

The calculated answers are model-labelled; each has its reason.

Both answers must agree with each other and with the one that was calculated in advance: the same verdict, exit
codes and counts, and times within 10% or one second. Exits with 1 if one does not.
"""
import collections
import concurrent.futures
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
SKEWED_LOCKD = pathlib.Path(shutil.which("raftsim") or sys.exit("raftsim is not on PATH")).parent / "skewed/lockd"
EXAMPLE = HERE.parent.parent / "docs/examples/counter"
# The arguments of its worker, its exit code, and a line of its result.
EXAMPLE_RUNS = {"counter": ([], 1, "because of timeline[0] (pause client"), "fenced-counter": (["fenced"], 0, "stale token")}
RUNS_AT_ONCE = 4


def answer_of(result):
    figures = dict(result["clients"])
    exits = collections.Counter()
    for command in figures.pop("exit_codes", []):
        exits.update(command["counts"])
    figures.pop("longest_unanswered_ms", None)  # lockctl does not report it
    return {"verdict": result["verdict"], "exits": dict(exits), "figures": figures}


def agree(name, one, other):
    if one is None or other is None or not name.endswith("_ms"):
        return one == other
    return abs(one - other) <= max(1000, max(one, other) / 10)


def differences(wanted, found):
    pairs = [(key, wanted[key], found[key]) for key in ("verdict", "exits")]
    pairs += [(key, value, found["figures"].get(key)) for key, value in wanted["figures"].items()]
    return [f"{key} {one} and {other}" for key, one, other in pairs if not agree(key, one, other)]


def run_real(arguments, folder):
    return subprocess.run(["raftsim", "run", "--real", *arguments], capture_output=True, text=True,
                          env={**os.environ, "TMPDIR": folder}, timeout=300, check=False)


def run_example(name, folder):
    """Returns whether every run ends as the manual says, and a report."""
    arguments, code, line = EXAMPLE_RUNS[name]
    for _ in range(10):
        ran = run_real([EXAMPLE / "scenario.json", "--copies", "3", "--check", EXAMPLE / "check.sh", "--",
                        EXAMPLE / "worker.sh", *arguments], folder)
        if ran.returncode != code or line not in ran.stdout:
            return False, f"FAILED  {name}: {ran.stdout}{ran.stderr}"
    return True, f"agrees  {name:14} exit code {code}, ten times in a row"


def ask(question, folder):
    """Returns whether the answers agree, and a report."""
    file = pathlib.Path(folder) / (question["name"] + ".json")
    file.write_text(json.dumps({"raftsim": 1, "name": question["name"], **question["scenario"]}))
    test_build = ["--lockd", SKEWED_LOCKD] if question.get("sets_clocks") else []
    ran = run_real(["-o", "json", *test_build, file], folder)
    answers = {result["world"]: answer_of(result) for result in map(json.loads, ran.stdout.splitlines())}
    if len(answers) != 2:
        return False, f"FAILED  {question['name']}: {ran.stderr}"
    answers["calculated"] = question["answer"]
    wrong = [f"\n        {one} and {other}: {difference}"
             for one, other in (("calculated", "simulated"), ("calculated", "real"), ("simulated", "real"))
             for difference in differences(answers[one], answers[other])]
    real, simulated = answers["real"], answers["simulated"]
    times = [f"{key[:-3]} {value}/{simulated['figures'].get(key)} ms"
             for key, value in real["figures"].items() if key.startswith("longest")]
    row = f"{question['name']:14} {real['verdict']:10} {json.dumps(real['exits'], sort_keys=True):26} {', '.join(times)}"
    return not wrong, ("FAILED  " if wrong else "agrees  ") + row + "".join(wrong)


def main(names):
    questions = [one for one in json.loads((HERE / "questions.json").read_text()) if not names or one["name"] in names]
    examples = [name for name in EXAMPLE_RUNS if not names or name in names]
    if not questions and not examples:
        sys.exit("no such question")
    print("Times are real/simulated.")
    agreed = 0
    with tempfile.TemporaryDirectory() as folder, concurrent.futures.ThreadPoolExecutor(RUNS_AT_ONCE) as pool:
        runs = [pool.submit(run_example, name, folder) for name in examples]
        runs += [pool.submit(ask, question, folder) for question in questions]
        for run in runs:
            agrees, report = run.result()
            print(report, flush=True)
            agreed += agrees
    print(f"{agreed} of {len(runs)} questions have the same answer")
    return 0 if agreed == len(runs) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
