#!/usr/bin/env bash
# usage: overlap-noticed.sh CYCLES
# Checks that the benchmark CYCLES fails, and says why, when its lock does not exclude.
#
# Processes that share one CPU overlap only if the kernel switches between them within a few instructions. So a run may have no
# overlap, and is then repeated. If the benchmark never notices one, the test fails by its time limit.
set -eu

while said=$("$1" none - 8 one 0.2 0.1 2>&1); do :; done
echo "$said"
[[ $said = 'the lock did not exclude: '* ]]
