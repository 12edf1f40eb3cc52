"""Finds the scenarios that execute the lines of core which have changed since a commit."""

import hashlib
import os
import re
import subprocess
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

Line = tuple[str, int]  # a file and a line number

INSTRUMENTED = Path("build/coverage/raftsim")


def changed_since(commit: str) -> set[Line]:
    """A deletion counts as a change of the line after it."""
    command = ["git", "diff", "--no-ext-diff", "--no-color", "--no-prefix", "-U0", commit, "--", "core/*.[ch]pp"]
    lines: set[Line] = set()
    file = ""
    for row in subprocess.check_output(command, text=True, errors="replace").splitlines():
        if row.startswith("+++ "):
            file = row[4:]
        elif (hunk := re.match(r"@@ \S+ \+(\d+)(?:,(\d+))?", row)) and file != "/dev/null":
            first, count = int(hunk[1]), int(hunk[2] or 1)
            lines.update((file, number) for number in (range(first, first + count) or [first + 1]))
    return lines


def measure(scenario: str, files: list[str]) -> str:
    """Returns what the first seed executes of the files, in the format of lcov. Its verdict is CI's concern."""
    with tempfile.TemporaryDirectory() as directory:
        subprocess.run([INSTRUMENTED, "run", scenario, "--seeds", "1", "--jobs", "1", "--no-repeat"], check=False,
                       env={**os.environ, "LLVM_PROFILE_FILE": f"{directory}/%p%c.profraw"}, capture_output=True)
        profile = f"{directory}/merged"
        subprocess.run(["llvm-profdata-22", "merge", "-sparse", "-o", profile, *Path(directory).iterdir()], check=True)
        export = ["llvm-cov-22", "export", "-format=lcov", "-skip-functions", "-skip-expansions", "-skip-branches"]
        return subprocess.check_output([*export, "-instr-profile", profile, str(INSTRUMENTED), *files], text=True)


def parse_counts(lcov: str) -> dict[Line, int]:
    counts: dict[Line, int] = {}
    file = ""
    for row in lcov.splitlines():
        kind, _, value = row.partition(":")
        if kind == "SF":
            file = os.path.relpath(os.path.realpath(value))
        elif kind == "DA":
            number, count = value.split(",")[:2]
            counts[file, int(number)] = int(count)
    return counts


def count_executions(scenarios: list[str], changed: set[Line], workers: int) -> dict[str, dict[Line, int]]:
    """Returns how often each scenario executes each changed line that has code. The measurements are kept."""
    files = sorted({os.path.abspath(file) for file, _ in changed})
    build = hashlib.sha256(INSTRUMENTED.read_bytes() + repr(files).encode()).digest()
    cache = INSTRUMENTED.parent / "executed"
    cache.mkdir(exist_ok=True)

    def counts_of(scenario: str) -> dict[Line, int]:
        kept = cache / Path(scenario).stem
        key = hashlib.sha256(build + Path(scenario).read_bytes()).hexdigest()
        if not kept.exists() or not kept.read_text().endswith(key):
            kept.write_text(measure(scenario, files) + key)
        return {line: count for line, count in parse_counts(kept.read_text()).items() if line in changed}

    with ThreadPoolExecutor(workers) as pool:
        return dict(zip(scenarios, pool.map(counts_of, scenarios)))


def rank(counts: dict[str, dict[Line, int]]) -> tuple[list[str], list[Line]]:
    """Returns the scenarios that execute a line, those with the rarest lines first, and the lines that none executes."""
    executed = {scenario: [line for line, count in lines.items() if count] for scenario, lines in counts.items()}
    scenarios_of = Counter(line for lines in executed.values() for line in lines)
    weight = {scenario: sum(1 / scenarios_of[line] for line in lines) for scenario, lines in executed.items() if lines}
    unreached = {line for lines in counts.values() for line in lines} - scenarios_of.keys()
    return sorted(weight, key=lambda scenario: -weight[scenario]), sorted(unreached)
