#!/usr/bin/env bash
# suites: once
# The Python example of lokt(5) works under the lock, or gives up and names the holder.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need python3
lokt_start
"$MANUAL" block lokt.5 TimeoutError | sed "s,/mnt/lokt,$M,; s/timeout=30s/timeout=100ms/" >example.py

same "with a free lock" working "$(python3 example.py)"
check "it took the lock" happened '.event == "acquire" and .name == "db"'
hold rival db@owner=maria
python3 example.py >said 2>&1
same "beside a holder" "1 db is held by maria" "$? $(<said)"
let_go "$rival"
