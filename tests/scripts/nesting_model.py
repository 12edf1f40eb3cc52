#!/usr/bin/env python3
"""Runs random programs of nested acquires and releases on real shells, and checks the release rule.

    tests/scripts/nesting_model.py [PROGRAMS [SEED]]

A program has the script S, its helpers A and B, and A's helper C, each in bash, dash or zsh. After each step, the exit
code and the number of entries must be those of the rule in docs/nesting.md.
Exit status: 0 all programs agree, 1 one does not.
"""
import collections
import os
import random
import subprocess
import sys

from local_cluster import eventually, holder_of, local_cluster

PARENTS = {"S": None, "A": "S", "B": "S", "C": "A"}
# Each process executes the lines that arrive on its pipe.
SHELL = """
echo $$ >$1.pid
exec 7<>$1.in
while read -r line <&7; do eval "$line"; echo $? >>$1.done; done
"""
Entry = collections.namedtuple("Entry", "number shell is_watched")


def lines_of(path):
    if not os.path.exists(path):
        return []
    with open(path) as file:
        return file.read().split("\n")[:-1]


def is_below(process, other):
    return process is not None and (process == other or is_below(PARENTS[process], other))


class Rule:
    """The entries of one hold. The helpers are daemons, so no release waits for them."""

    def __init__(self):
        self.entries, self.acquirers, self.exited, self.count = [], set(), set(), 0

    def acquire(self, shell, is_watched):
        self.count += 1
        self.entries.append(Entry(self.count, shell, is_watched))
        self.acquirers.add(shell)
        return 0

    def would_break(self, shell):
        """Returns whether the shell is outside of the script whose renewed entry it would release."""
        return (shell not in self.acquirers and len(self.entries) == 1 and self.entries[0].is_watched and
                not is_below(shell, self.entries[0].shell))

    def release(self, shell, has_token):
        if shell in self.acquirers:
            own = [entry for entry in self.entries if entry.shell == shell]
            if not own:
                return 1
            later = self.entries[self.entries.index(own[-1]) + 1:]
            if not own[-1].is_watched or not any(is_below(e.shell, shell) or e.shell in self.exited for e in later):
                self.entries.remove(own[-1])
        elif not has_token:
            return 1
        elif len(self.entries) == 1 or all(not e.is_watched and e.shell in self.exited for e in self.entries):
            self.entries.pop()
        else:
            return 2
        return 0

    def exit(self, shell):
        self.exited.add(shell)
        self.entries = [entry for entry in self.entries if not (entry.is_watched and entry.shell == shell)]


class Program:
    def __init__(self, directory, shells):
        self.directory, self.name, self.shells = directory, os.path.basename(directory), shells
        os.mkdir(directory)
        self.pipes, self.pids = {}, {}
        for process in PARENTS:
            os.mkfifo(f"{directory}/{process}.in")
            self.pipes[process] = os.open(f"{directory}/{process}.in", os.O_RDWR)
        with open(f"{directory}/errors", "w") as errors:
            self.script = subprocess.Popen([shells["S"], "../shell", "S"], cwd=directory, stderr=errors)

    def start(self, process):
        """A process starts when it is first needed, as a script's helper does."""
        if process in self.pids:
            return
        if process != "S":
            self.send(PARENTS[process], f"setsid {self.shells[process]} ../shell {process} 7<&- &")
        assert eventually(lambda: lines_of(f"{self.directory}/{process}.pid"))
        self.pids[process] = int(lines_of(f"{self.directory}/{process}.pid")[0])

    def send(self, process, line):
        """Returns the exit code of the line."""
        self.start(process)
        path = f"{self.directory}/{process}.done"
        done = len(lines_of(path))
        os.write(self.pipes[process], line.encode() + b"\n")
        assert eventually(lambda: len(lines_of(path)) > done), line
        return int(lines_of(path)[-1])

    def exit(self, process):
        os.write(self.pipes[process], b"exit 0\n")
        if process == "S":
            self.script.wait()
        assert eventually(lambda: not os.path.exists(f"/proc/{self.pids[process]}/fd/0"))

    def end(self, exited):
        self.start("S")
        for process in "CBAS":
            if process in self.pids and process not in exited:
                self.exit(process)
        for pipe in self.pipes.values():
            os.close(pipe)


def step(program, rule, generator):
    """Runs one random step, and returns its text with the expected and the real exit code."""
    living = [one for one in PARENTS if not any(is_below(one, exited) for exited in rule.exited)]
    shell = generator.choice(living)
    kind = generator.choice(["acquire", "acquire", "release", "release", "exit"]) if rule.count > 1 else "acquire"
    helpers = [one for one in living if one in program.pids and one != shell and is_below(one, shell)]
    if kind == "exit" and shell != "S" and shell in program.pids and not helpers:
        program.exit(shell)
        rule.exit(shell)
        return f"{shell} exits", 0, 0
    if kind == "acquire":
        option = generator.choice(["", "", "-t 1m", "--while-pid $$"])
        token = "--token $(cat token)" if rule.count else ""
        line = f"t=$(lockctl -q acquire -n {option} {token} {program.name}) && echo $t >token"
        return f"{shell}: {line}", rule.acquire(shell, "pid" in option), program.send(shell, line)
    has_token = generator.random() < 0.6
    options = ("--token $(cat token)" if has_token else "") + (" --now" if rule.would_break(shell) else "")
    line = f"lockctl -q release {program.name} {options} 2>/dev/null"
    return f"{shell}: {line}", rule.release(shell, has_token), program.send(shell, line)


def run(directory, generator):
    """Returns a description of the first disagreement, or None."""
    shells = {process: generator.choice(["bash", "dash", "zsh"]) for process in PARENTS}
    program, rule, steps = Program(directory, shells), Rule(), []
    try:
        while (rule.entries or not steps) and len(steps) < 14:
            text, expected, code = step(program, rule, generator)
            steps.append(text)
            has_entries = eventually(lambda: (holder_of(program.name) or {"entries": 0})["entries"] == len(rule.entries))
            if code != expected or not has_entries:
                return (f"{shells} {steps}: expected code {expected} and {len(rule.entries)} entries, "
                        f"but found code {code} and {holder_of(program.name)}")
    finally:
        program.end(rule.exited)
    return None


def main():
    count, seed = (int(sys.argv[i]) if len(sys.argv) > i else default for i, default in ((1, 200), (2, 1)))
    generator = random.Random(seed)
    with local_cluster() as top:
        with open("shell", "w") as shell:
            shell.write(SHELL)
        problems = [problem for number in range(count) if (problem := run(f"{top}/program{number}", generator))]
    print(*problems, f"{count - len(problems)} of {count} programs follow the rule", sep="\n")
    return 1 if problems else 0


sys.exit(main())
