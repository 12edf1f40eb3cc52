"""A one-server cluster in a temporary directory, for tests that drive shell scripts."""
import contextlib
import json
import os
import shutil
import subprocess
import tempfile
import time

NOBODY = 65534


@contextlib.contextmanager
def local_cluster(*flags):
    """Changes to the directory, with copies of the programs on PATH. Root becomes an ordinary user."""
    with tempfile.TemporaryDirectory(prefix="scripts.", ignore_cleanup_errors=True) as directory:
        os.mkdir(f"{directory}/bin")
        for program in ("lockd", "lockctl"):
            shutil.copy(shutil.which(program), f"{directory}/bin")
        if os.getuid() == 0:
            subprocess.run(["chown", "-R", str(NOBODY), directory], check=True)
            if child := os.fork():
                code = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
                raise SystemExit(code)
            os.setgroups([])
            os.setgid(NOBODY)
            os.setuid(NOBODY)
        os.chdir(directory)
        os.environ.clear()
        os.environ.update(PATH=f"{directory}/bin:/usr/bin:/bin", HOME=directory, LOCKCTL_CONFIG="none")
        up = ["lockctl", "-q", "dev", "up", "--servers", "1", "--dir", directory, *flags]
        os.environ["LOCKD_ENDPOINTS"] = subprocess.check_output(up, text=True).strip()
        try:
            yield os.path.realpath(directory)
        finally:
            subprocess.run(["lockctl", "-q", "dev", "down", "--dir", directory], check=True)


def holder_of(name):
    status = subprocess.run(["lockctl", "-o", "json", "status", name], capture_output=True, check=False)
    return json.loads(status.stdout)["holder"]


def eventually(condition, seconds=20):
    deadline = time.monotonic() + seconds
    while not (result := condition()) and time.monotonic() < deadline:
        time.sleep(0.005)
    return result
