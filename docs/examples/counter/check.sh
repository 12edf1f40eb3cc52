#!/bin/sh
# Each increment has added a line, so the counter must equal the number of lines.
counter=$RAFTSIM_SHARED/counter
value=$(tail -n 1 "$counter")
increments=$(wc -l <"$counter")
echo "the counter is $value after $increments increments"
[ "$value" -eq "$increments" ]
