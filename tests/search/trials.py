"""The things that a search can try with a seed, and how each explains a failure."""

import json
import os
import re
import shlex
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Literal, Protocol

RAFTSIM = "build/release/raftsim"
TIMEOUT_SECONDS = 900
SANITIZE = "tests/sanitize/simulator.sh"
FREEZE = "To replay it in CI, add this line to tests/failed_seeds.txt:"


@dataclass(frozen=True)
class Outcome:
    verdict: Literal["passed", "inconclusive", "failed"]
    report: str = ""


class Trial(Protocol):
    @property
    def kind(self) -> str: ...

    def run(self, seed: int) -> Outcome: ...


def execute(command: list[str], variables: dict[str, str]) -> tuple[int, str]:
    """Returns the exit status and both outputs. The caller's settings must not change what a seed draws."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith(("LOCKD_", "GTEST_"))}
    done = subprocess.run(["timeout", "--foreground", "--verbose", str(TIMEOUT_SECONDS), *command], check=False,
                          env={**inherited, **variables}, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors="replace")
    return done.returncode, done.stdout


@dataclass(frozen=True)
class RandomTests:
    """A batch of tests that draw their cases. Each runs its whole number of cases."""

    kind: str
    program: str
    tests: str  # a filter of GoogleTest
    directory: str  # for temporary files

    def run(self, seed: int) -> Outcome:
        seeds = {"RC_PARAMS": f"seed={seed}", "LOCKD_FUZZ_SEED": str(seed), "LOCKD_SCHEDULES_FROM": str(seed)}
        status, output = execute([self.program, f"--gtest_filter={self.tests}"], {**seeds, "TMPDIR": self.directory})
        if status == 0:
            return Outcome("passed")
        # A test that has crashed has no result.
        passed = re.findall(r"^\[ +(?:OK|SKIPPED) +\] (\S+)", output, re.MULTILINE)
        failed = [test for test in re.findall(r"^\[ RUN +\] (\S+)", output, re.MULTILINE) if test not in passed]
        settings = [f"{name}={value}" for name, value in seeds.items()]
        repeat = shlex.join([*settings, self.program, f"--gtest_filter={':'.join(failed) or self.tests}"])
        lines = [f"{test} {seed}" for test in failed]
        return Outcome("failed", "\n".join([output, "To repeat it:", f"  {repeat}", FREEZE, *lines]))


@dataclass(frozen=True)
class Scenario:
    kind: str
    file: str
    options: tuple[str, ...]

    def run(self, seed: int) -> Outcome:
        # The limits in `expect` are those of a scenario's own seeds.
        options = [*self.options, "--no-expect"]
        command = [RAFTSIM, "run", self.file, "--seeds", str(seed), *options]
        status, output = execute([*command, "--jobs", "1", "--no-repeat", "--output", "json"], {})
        rows = [json.loads(row) for row in output.splitlines() if row.startswith("{") and row.endswith("}")]
        result: dict[str, object] = next((row for row in rows if "seed" in row), {})
        # One seed cannot meet everything that a scenario requires, which is exit code 2.
        if status in (0, 2) and result.get("verdict") == "pass":
            return Outcome("passed")
        repeat = ["To repeat it:", f"  {shlex.join(command)}"]
        if status == 2 and result.get("verdict") == "inconclusive":
            return Outcome("inconclusive", "\n".join([str(result.get("why")), *repeat]))
        regression = f"scenarios/regressions/{Path(self.file).stem}-{seed}.json"
        shrink = shlex.join([RAFTSIM, "shrink", self.file, "--seed", str(seed), *self.options, "-o", regression])
        what = f"{result['check']}: {result.get('what')}" if "check" in result else output
        return Outcome("failed", "\n".join([what, *repeat, "To freeze it as a regression:", f"  {shrink}", FREEZE,
                                            f"{self.file} {seed} {' '.join(options)}"]))


@dataclass(frozen=True)
class SanitizedScenario:
    file: str
    kind: str = "sanitized"

    def run(self, seed: int) -> Outcome:
        command = [SANITIZE, "build/asan/raftsim", str(seed), self.file]
        status, output = execute(command, {})
        if status == 0:
            return Outcome("passed")
        # The same run without sanitizers explains any other result.
        if "Sanitizer" not in output and (plain := Scenario(self.kind, self.file, ()).run(seed)).verdict != "passed":
            return plain
        advice = "CI does not replay this under a sanitizer, so cover the cause in a test of the fixed code."
        return Outcome("failed", "\n".join([output, "To repeat it:", f"  {shlex.join(command)}", advice]))


def sanitized_scenarios() -> list[Trial]:
    return [SanitizedScenario(file) for file in subprocess.check_output([SANITIZE, "--list"], text=True).split()]


def scenario_files() -> list[str]:
    """Leaves out the scenarios that must fail, which test a check with their own faults and seeds."""
    files = sorted(Path("scenarios").glob("*.json"))
    return [str(file) for file in files if "fail" not in json.loads(file.read_bytes()).get("expect", "pass")]


def scenario_trials(file: str, kind: str = "") -> list[Trial]:
    modes = {"plain": (), "swarm": ("--with=swarm",), "chaos": ("--with=chaos",)}
    return [Scenario(kind or mode, file, options) for mode, options in modes.items()]


def random_tests(preset: str) -> list[Trial]:
    """Returns the batches of a build that tests/batches.cmake has labeled."""
    listing = subprocess.check_output(["ctest", "-L", "^random$", "--show-only=json-v1"], cwd=f"build/{preset}")
    directory = subprocess.check_output(["tests/lib/memory_directory.sh"], text=True).rstrip("\n")
    trials: list[Trial] = []
    for batch in json.loads(listing)["tests"]:
        program, *arguments = batch["command"]
        tests = next(word for word in arguments if word.startswith("--gtest_filter=")).partition("=")[2]
        kind = "fuzz" if batch["name"].startswith("test_fuzz") else "properties"
        trials.append(RandomTests(kind, program, tests, directory))
    return trials
