"""Prints the coverage of core by directory, and lists the blocks that no scenario reaches.

Usage: report.py LCOV_FILE LIST_OF_BLOCKS
"""

import collections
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


def main(lcov, output):
    files = read_lcov(lcov)
    print_table(files)
    blocks = [f"{path}:{first}-{last} {definition}\n" for path, (lines, _) in sorted(files.items())
              for first, last, definition in unreached_blocks(path, lines)]
    with open(output, "w") as out:
        out.writelines(blocks)
    print(f"\n{len(blocks)} unreached blocks are listed in {output}")


if __name__ == "__main__":
    main(*sys.argv[1:])
