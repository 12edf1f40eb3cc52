#!/usr/bin/env python3
"""Runs the same scripts with util-linux's flock and with `lockctl flock`, as an ordinary user, in bash and dash.

Both must give the same output, exit code and lock of the kernel at each step. With lockctl, the cluster's lock must
also have the mode of the kernel's. Exit status: 0 no difference, 1 a difference.
"""
import itertools
import os
import re
import signal
import subprocess
import sys

from local_cluster import eventually, holder_of, local_cluster

# A step waits on a pipe in a builtin, so that it starts no process and a trap can interrupt it.
STEP = 'step() { echo "$1" >step; read -r _ <go; }\n'
FORMS = {
    "file": 'flock lock $SH -c ". ./lib; WORK"',
    "line": "SHELL=$SH flock lock -c '. ./lib; WORK'",
    "close": 'flock -o lock $SH -c ". ./lib; WORK"',
    "no-fork": 'flock -F lock $SH -c ". ./lib; WORK"',
    "self-exec": '[ "$FLOCKER" != "$0" ] && exec env FLOCKER="$0" flock -en lock $SH "$0" || :\nWORK',
    "descriptor": "exec 9>lock; flock 9; WORK",
    "shared": "exec 9>lock; flock -s 9; WORK",
    "subshell": "( flock -n 9 || exit 7; WORK ) 9>lock; code=$?; step after; exit $code",
    "group": "{ flock -w 5 9; WORK; } 9>lock; step after",
    "unlock": "exec 9>lock; flock 9; step held; flock -u 9; WORK",
    "closed": "exec 9>lock; flock 9; step held; exec 9>&-; WORK",
    "trap": "exec 9>lock; flock 9; trap 'echo trap >>log; flock -u 9' EXIT; WORK",
    "downgrade": "exec 9>lock; flock -x 9; step held; flock -s 9; WORK",
    "upgrade": "exec 9>lock; flock -s 9; step held; flock -x 9; WORK",
}
ENDINGS = {"success": None, "failure": None, "TERM": signal.SIGTERM, "INT": signal.SIGINT, "KILL": signal.SIGKILL}
# These need no steps. Messages differ in their wording, so only the output and the exit code count.
LINES = """
flock; flock lock; flock -z lock true; flock -w; flock -w soon lock true; flock -E 256 lock true; flock -oF lock true
flock lock -c; flock lock -c true false; flock 77; flock -u 77; flock missing/lock true; flock lock missing-program
flock lock ./lib; flock . echo directory; flock /dev/null echo device; flock 'a b,c:=%' echo odd; flock -u lock echo free
flock lock echo -n --help -- -x; flock -- lock echo dashes; flock --nonb --excl lock echo short; flock -sxn lock echo last
flock lock sh -c 'exit 42'; flock lock sh -c 'kill -USR1 $$'; flock --timeout=0.001 lock echo quick; echo in | flock lock cat
flock lock flock -n lock true; flock lock flock -w 0.1 -E 9 lock true; flock lock flock -w 0 -s lock true
flock -s lock flock -sn lock echo both; flock -s lock flock --nb --conflict-exit-code 0 lock echo no
flock --verbose lock true | tr -d 0-9; (trap '' INT && flock lock grep SigIgn /proc/self/status); flock lock ls /proc/self/fd
(exec 9<lib && flock 9 && flock -n 9 && flock -u 9 && flock -u 9); (exec 9>gone && rm gone && flock 9)
"""


def kernel_mode(path):
    """Reads /proc/locks, because a probe would itself lock the file."""
    with open("/proc/locks") as locks:
        inode = os.stat(path).st_ino if os.path.exists(path) else 0
        modes = re.findall(rf"^\d+: FLOCK +ADVISORY +(\w+) .*:{inode} ", locks.read(), re.MULTILINE)
    return "exclusive" if "WRITE" in modes else "shared" if modes else None


def read(path):
    with open(path) as file:
        return file.read()


def group_is_gone(group):
    states = subprocess.run(["ps", "-o", "stat=", "-g", str(group)], capture_output=True, text=True, check=False)
    return all(state.startswith("Z") for state in states.stdout.split())


class Trial:
    def __init__(self, directory, is_ours):
        self.directory, self.is_ours, self.seen = directory, is_ours, []
        os.makedirs(directory)
        self.path = (f"{os.environ['HOME']}/link:" if is_ours else "") + os.environ["PATH"]
        for name, text in (("lib", STEP), ("step", ""), ("log", "")):
            with open(f"{directory}/{name}", "w") as file:
                file.write(text)

    def observe(self, label):
        lock = f"{self.directory}/lock"
        if self.is_ours:
            def agrees():
                return (holder_of("flock" + lock) or {}).get("mode") == kernel_mode(lock)
            if not eventually(agrees, 5):
                self.seen.append("the cluster's lock differs from the kernel's")
        self.seen.append((label, kernel_mode(lock)))

    def run_line(self, shell, line):
        end = subprocess.run([shell, "-c", line], cwd=self.directory, env={**os.environ, "PATH": self.path},
                             capture_output=True, check=False, timeout=60)
        return end.returncode, end.stdout

    def run_script(self, shell, form, ending, has_child):
        # The child leaves the process group, as a daemon does, and ends when this process closes its pipe.
        child = "setsid sh -c 'echo >started; read -r _ <child' & until [ -e started ]; do :; done; "
        work = (child.replace("'", '"' if form == "line" else "'") if has_child else "") + "step work"
        with open(f"{self.directory}/script", "w") as script:
            script.write(". ./lib\n" + FORMS[form].replace("WORK", work + ("; exit 3" if ending == "failure" else "")))
        pipes = {}
        for name in ("go", "child"):
            os.mkfifo(f"{self.directory}/{name}")
            pipes[name] = os.open(f"{self.directory}/{name}", os.O_RDWR)
        process = subprocess.Popen([shell, "script"], cwd=self.directory, start_new_session=True,
                                   env={**os.environ, "PATH": self.path, "SH": shell}, stderr=subprocess.DEVNULL)
        step = ""
        while True:
            assert eventually(lambda: read(f"{self.directory}/step") not in (step, "") or process.poll() is not None)
            if process.poll() is not None:
                break
            step = read(f"{self.directory}/step")
            self.observe(step)
            if step == "work\n" and ENDINGS[ending]:
                os.killpg(process.pid, ENDINGS[ending])
            else:
                os.write(pipes["go"], b"\n")
        assert eventually(lambda: group_is_gone(process.pid))
        self.observe(f"exit {process.returncode} {read(f'{self.directory}/log')}")
        os.write(pipes["child"], b"\n")
        assert eventually(lambda: kernel_mode(f"{self.directory}/lock") is None)
        self.observe("end")
        for pipe in pipes.values():
            os.close(pipe)
        return self.seen


def main():
    signal.signal(signal.SIGINT, signal.default_int_handler)
    with local_cluster() as top:
        os.mkdir("link")
        os.symlink(f"{top}/bin/lockctl", "link/flock")
        shells = ("bash", "dash")
        lines = re.split(r"; (?=flock|\(|echo in)|\n", LINES.strip())
        cases = [(Trial.run_line, *case) for case in itertools.product(shells, lines)]
        cases += [(Trial.run_script, *case) for case in itertools.product(shells, FORMS, ENDINGS, (False, True))]
        differences = 0
        for number, (run, *arguments) in enumerate(cases):
            real, ours = (run(Trial(f"{top}/{number}/{is_ours}", is_ours), *arguments) for is_ours in (False, True))
            if real != ours:
                differences += 1
                print(f"{arguments}:\n  flock:   {real}\n  lockctl: {ours}", flush=True)
        print(f"{len(cases)} cases, {differences} differences")
    return 1 if differences else 0


sys.exit(main())
