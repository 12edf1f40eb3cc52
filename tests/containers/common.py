"""Runs commands and waits for conditions."""
import subprocess
import time
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
CHART = SOURCE / "packaging/helm/lockd"
EXAMPLES = SOURCE / "packaging/helm/examples"


def attempt(*command, stdin=""):
    return subprocess.run([str(word) for word in command], input=stdin, text=True, capture_output=True)


def output_of(result):
    said = result.stdout + result.stderr
    assert result.returncode == 0, f"{result.args}: exit code {result.returncode}\n{said}"
    return result.stdout


def run(*command, stdin=""):
    return output_of(attempt(*command, stdin=stdin))


def refused(result, text):
    said = result.stdout + result.stderr
    assert result.returncode != 0 and text in said, f"{result.args} should fail with '{text}':\n{said}"


def start(name, *command):
    """Starts a process whose output goes to logs/NAME.log."""
    with open(f"logs/{name}.log", "a") as log:
        return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)


def until(what, condition, seconds=120):
    """Returns the first true result of condition()."""
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, f"timed out after {seconds} s waiting until {what}"
        time.sleep(0.3)
    return result


def passed(what):
    print("ok     ", what)
