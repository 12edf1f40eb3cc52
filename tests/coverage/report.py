"""Prints the coverage of core by directory, and checks that every unreached block has an explanation.

Usage: report.py LCOV_FILE EXPLANATIONS LIST_OF_BLOCKS
"""

import collections
import fnmatch
import os
import re
import sys

DEFINITION = re.compile(r"^(?!namespace|using|static_assert)(?:(?:class|struct) (\w+)|[A-Za-z].*?([\w~]+|operator\W+)\()")


def read_lcov(path):
    """Returns the execution counts of each file's lines and branches."""
    files = {}
    for line in open(path):
        kind, _, value = line.rstrip().partition(":")
        if kind == "SF":
            lines, branches = files.setdefault(os.path.relpath(value), ({}, []))
        elif kind == "DA":
            number, count = value.split(",")[:2]
            lines[int(number)] = int(count)
        elif kind == "BRDA":
            branches.append(value.split(",")[3] not in ("-", "0"))
    return files


def read_explanations(path):
    """Returns (file pattern, function pattern, reason) for each function that the file lists."""
    entries, reason, in_reason = [], "", False
    for line in map(str.strip, open(path)):
        if line.startswith("#"):
            reason = (reason + " " if in_reason else "") + line[1:].strip()
        elif line:
            file, *functions = line.split()
            entries += [(file, function, reason) for function in functions]
        in_reason = line.startswith("#")
    return entries


def unreached_blocks(path, counts):
    """Yields the first line, last line and enclosing top-level definition of each run of unreached lines."""
    definition, block = "-", None
    for number, text in enumerate(open(path), 1):
        match = DEFINITION.match(text)
        if block and (match or counts.get(number)):
            yield block
            block = None
        if match:
            definition = match[1] or match[2]
        if counts.get(number) == 0:
            block = (block[0] if block else number, number, definition)
    if block:
        yield block


def print_table(files):
    rows = collections.defaultdict(lambda: [0, 0, 0, 0])
    for path, (lines, branches) in sorted(files.items()):
        counts = (sum(map(bool, lines.values())), len(lines), sum(branches), len(branches))
        for name in ("`" + "/".join(path.split("/")[:2]) + "`", "total"):
            rows[name] = [a + b for a, b in zip(rows[name], counts)]
    print("| Directory | Lines | Reached | Branches | Taken |\n|---|---:|---:|---:|---:|")
    for name, (reached, lines, taken, branches) in sorted(rows.items()):
        print(f"| {name} | {lines:,} | {reached / lines:.1%} | {branches:,} | {taken / max(branches, 1):.1%} |")


def main(lcov, explanations, output):
    files, entries = read_lcov(lcov), read_explanations(explanations)
    print_table(files)
    used, unexplained, blocks = set(), [], 0
    with open(output, "w") as out:
        for path, (lines, _) in sorted(files.items()):
            for first, last, definition in unreached_blocks(path, lines):
                blocks += 1
                where = f"{path}:{first}-{last} {definition}"
                entry = next((e for e in entries if fnmatch.fnmatch(path, e[0]) and e[1] in ("*", definition)), None)
                used.add(entry)
                if not entry:
                    unexplained.append(where)
                print(f"{where}: {entry[2] if entry else 'not explained'}", file=out)
    print(f"\n{blocks} unreached blocks are listed in {output}")
    for entry in entries:
        if entry not in used:
            print(f"now reached: {entry[0]} {entry[1]}")
    for where in unexplained:
        print(f"not explained: {where}")
    if unexplained:
        sys.exit(f"coverage: {len(unexplained)} blocks have no explanation; reach them or add them to {explanations}")


if __name__ == "__main__":
    main(*sys.argv[1:])
