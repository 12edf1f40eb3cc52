#!/usr/bin/env python3
"""Runs random programs of the model in ../shared/nesting on real shells, and compares them with its rule `both`.

    tests/scripts/nesting_model.py [PROGRAMS [SEED]]

After each acquire, release and exit, the lock must be held exactly if it is by the rule of 0.3.0 or by that of 0.4.0.
Exit status: 0 all programs agree, 1 one does not, 77 the model is missing.
"""
import os
import random
import runpy
import subprocess
import sys

from local_cluster import eventually, holder_of, local_cluster

MODEL = os.path.abspath(os.path.dirname(__file__) + "/../../../shared/nesting/model.py")
# Each process executes the lines that arrive on its pipe.
SHELL = """
echo $$ >$1.pid
exec 7<>$1.in
while read -r line <&7; do eval "$line"; echo >>$1.done; done
"""


def count_lines(path):
    if not os.path.exists(path):
        return 0
    with open(path) as file:
        return file.read().count("\n")


class Program:
    def __init__(self, directory):
        self.directory, self.name = directory, os.path.basename(directory)
        os.mkdir(directory)
        self.pipes, self.pids = {}, {}
        for process in "SABC":
            os.mkfifo(f"{directory}/{process}.in")
            self.pipes[process] = os.open(f"{directory}/{process}.in", os.O_RDWR)
        with open(f"{directory}/errors", "w") as errors:
            self.script = subprocess.Popen(["bash", "../shell", "S"], cwd=directory, stderr=errors)

    def start(self, process):
        """A process starts when it is first needed, as a script's helper does."""
        if process in self.pids:
            return
        if process != "S":
            self.send("A" if process == "C" else "S", f"bash ../shell {process} 7<&- &")
        assert eventually(lambda: count_lines(f"{self.directory}/{process}.pid"))
        with open(f"{self.directory}/{process}.pid") as file:
            self.pids[process] = int(file.read())

    def send(self, process, line):
        self.start(process)
        done = count_lines(f"{self.directory}/{process}.done")
        os.write(self.pipes[process], line.encode() + b"\n")
        assert eventually(lambda: count_lines(f"{self.directory}/{process}.done") > done), line

    def exit(self, process):
        os.write(self.pipes[process], b"exit 0\n")
        if process == "S":
            self.script.wait()
        assert eventually(lambda: not os.path.exists(f"/proc/{self.pids[process]}/fd/0"))

    def apply(self, event):
        if event[0] == "exit":
            return self.exit(event[1])
        if event[0] == "rel":
            return self.send(event[1], f"lockctl -q release {self.name} --token $(<token) 2>/dev/null")
        number, process, watched = event[1]
        if watched:
            self.start(watched)
        flags = (f" --while-pid {self.pids[watched]}" if watched else "") + (" --token $(<token)" if number else "")
        return self.send(process, f"t=$(lockctl -q acquire -n{flags} {self.name}) && echo $t >token")

    def end(self, dead):
        for process in "CBAS":
            if process in self.pids and process not in dead:
                self.exit(process)
        for pipe in self.pipes.values():
            os.close(pipe)


def draw(model, generator):
    """Returns the events of a program with a nested acquire."""
    while True:
        need, dead, count, used, done, kind, events = (), "", 0, "", "", "own", []
        while (need or not events) and len(events) < 12:
            moves = list(model["moves"](need, dead, count, used, done, kind, 3, "SABC"))
            # A helper starts only while its parent runs.
            started = "".join(model["LINE"][p] for p in used)
            moves = [m for m in moves if all(p in started or not set(model["LINE"][p]) & set(dead) for p in of(m[0]))]
            if not moves:
                break
            wanted = generator.choice(sorted({move[0][0] for move in moves}))
            event, need, kind = generator.choice([move for move in moves if move[0][0] == wanted])
            events.append(event)
            used += of(event)
            count += event[0] == "acq"
            dead += event[1] if event[0] == "exit" else ""
            done += event[1] if event[0] == "rel" and kind == "own" else ""
        if count > 1 and not need:
            return events


def of(event):
    return event[1][1] + event[1][2] if event[0] == "acq" else event[1]


def run(model, directory, events):
    """Returns a description of the first disagreement, or None."""
    program, dead = Program(directory), ""
    states = [((), ()), ((), ())]
    try:
        for number, event in enumerate(events):
            dead = "".join(sorted(dead + event[1])) if event[0] == "exit" else dead
            states = [model["step"](model[rule], state, event, dead) for rule, state in zip(("r030", "r040"), states)]
            program.apply(event)
            entries = len({entry for state in states if state for entry in state[0]})
            def is_as_expected():
                return (holder_of(program.name) or {"entries": 0})["entries"] == entries
            if not eventually(is_as_expected, 3):
                return f"after event {number}, expected {entries} entries but found {holder_of(program.name)}"
            # The model does not say what a release does with the hold that it would begin next.
            if not entries or (None in states and any(later[0] == "acq" for later in events[number + 1:])):
                return None
    finally:
        program.end(dead)
    return None


def main():
    count, seed = (int(sys.argv[i]) if len(sys.argv) > i else default for i, default in ((1, 200), (2, 1)))
    if not os.path.exists(MODEL):
        print("nesting: skipped: ../shared/nesting is missing", file=sys.stderr)
        return 77
    model, generator = runpy.run_path(MODEL), random.Random(seed)
    programs = [draw(model, generator) for _ in range(count)]
    with local_cluster() as top:
        with open("shell", "w") as shell:
            shell.write(SHELL)
        results = [(events, run(model, f"{top}/program{number}", events)) for number, events in enumerate(programs)]
    for events, problem in results:
        if problem:
            print(events, problem)
    agreeing = sum(problem is None for _, problem in results)
    print(f"{agreeing} of {count} programs agree with the model")
    return 0 if agreeing == count else 1


sys.exit(main())
