"""Looks for new faults with fresh seeds. `./dev search` builds what it needs; tests/README.md describes it.

Usage: search.py RELEASE MINUTES SEED, in the root of the repository. RELEASE is the commit of the last release.
Exit status: 0 every run passed, 1 one failed, 2 none failed but one was inconclusive.
"""

import itertools
import os
import random
import sys
import time
from collections import Counter, defaultdict
from collections.abc import Iterator
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait

import changed_lines
from trials import Outcome, Trial, random_tests, sanitized_scenarios, scenario_files, scenario_trials

WORKERS = len(os.sched_getaffinity(0))
SHARE_OF_CHANGES = 1 / 4


def say(text: str) -> None:
    print(f"search: {text}", flush=True)


class Search:
    def __init__(self, seed: int) -> None:
        self.random = random.Random(seed)
        self.verdicts: defaultdict[str, Counter[str]] = defaultdict(Counter)
        self.tried: set[Trial] = set()
        self.failed: set[Trial] = set()

    def in_rounds(self, trials: list[Trial]) -> Iterator[Trial]:
        """Yields every trial once before any is repeated."""
        while trials:
            yield from self.random.sample(trials, len(trials))

    def run(self, trials: Iterator[Trial], until: float) -> None:
        """Starts trials until that time, and waits for their end."""
        running: dict[Future[Outcome], Trial] = {}
        with ThreadPoolExecutor(WORKERS) as pool:
            for trial in trials:
                if time.monotonic() >= until:
                    break
                running[pool.submit(trial.run, self.random.randrange(1000, 10**9))] = trial
                if len(running) == WORKERS:
                    for future in wait(running, return_when=FIRST_COMPLETED).done:
                        self.record(running.pop(future), future.result())
            for future, trial in running.items():
                self.record(trial, future.result())

    def record(self, trial: Trial, outcome: Outcome) -> None:
        self.verdicts[trial.kind][outcome.verdict] += 1
        self.tried.add(trial)
        # A fault that every seed finds would fill the output.
        if outcome.verdict != "passed" and trial not in self.failed:
            say(f"{outcome.verdict.upper()} ({trial.kind})\n{outcome.report}\n")
        if outcome.verdict == "failed":
            self.failed.add(trial)

    def summarize(self, trials: list[Trial]) -> int:
        for kind, total in Counter(trial.kind for trial in trials).items():
            tried = sum(trial.kind == kind for trial in self.tried)
            counts = self.verdicts[kind]
            runs = ", ".join(f"{counts[verdict]} {verdict}" for verdict in ("passed", "inconclusive", "failed"))
            say(f"{kind:<10}  tried {tried} of {total}; runs: {runs}")
        return 1 if self.failed else 2 if any(counts["inconclusive"] for counts in self.verdicts.values()) else 0


def trials_of_changes(release: str, scenarios: list[str]) -> list[Trial]:
    changed = changed_lines.changed_since(release)
    if not changed:
        return []
    say(f"finding the scenarios that execute the {len(changed)} changed lines of core")
    ranked, unreached = changed_lines.rank(changed_lines.count_executions(scenarios, changed, WORKERS))
    for file, lines in itertools.groupby(unreached, key=lambda line: line[0]):
        say(f"the first seed of no scenario executes {file}:{','.join(str(number) for _, number in lines)}")
    say(f"{len(ranked)} scenarios execute changed lines: {' '.join(ranked[:5])}{' ...' if ranked[5:] else ''}")
    return [trial for file in ranked for trial in scenario_trials(file, "changes")]


def main(release: str, minutes: float, seed: int) -> int:
    scenarios = scenario_files()
    changes = trials_of_changes(release, scenarios)
    others = [*random_tests("try"), *random_tests("release"), *sanitized_scenarios()]
    others += [trial for file in scenarios for trial in scenario_trials(file)]
    say(f"searching for {minutes:g} min on {WORKERS} cores with seed {seed}")
    search, begun = Search(seed), time.monotonic()
    search.run(itertools.cycle(changes), begun + 60 * minutes * SHARE_OF_CHANGES)
    search.run(search.in_rounds(others), begun + 60 * minutes)
    return search.summarize(changes + others)


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1], float(sys.argv[2]), int(sys.argv[3])))
    except KeyboardInterrupt:
        sys.exit(130)
