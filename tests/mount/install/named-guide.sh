#!/usr/bin/env bash
# suites: once extra
# The guide's pool of GPUs with named slots: jobs and tests skip a frozen card, and no card has two of them.
# shellcheck disable=SC2154 # hold sets its variable
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

export LOKT_MOUNT=$M PATH=${LOKT%/*}:$PATH PYTHONPATH=$UNPACKED/usr/lib/python3/dist-packages
/usr/bin/python3 -c 'import pytest' 2>/dev/null || skip "no pytest here"
lokt_start
sed -n '/^### If cards break/,/^## /p' "$lib_tree/tools/docs/README.md" | sed -E "s/^(\\$ )?sudo //; s,/mnt/lokt,$M," >section

# taught TEXT: runs the lines of the section that begin so.
taught() {
	grep "^$1" section >lines && sh -e lines
}

check "the declarations" taught 'lokt declare'
check "the freeze" taught 'lokt freeze'

# ---- five runs of pytest and five jobs share the three cards that are left ----
sed -n '/^```python/,/^```/{/```/!p}' section >conftest.py
install /dev/stdin train.py <<'END'
#!/bin/sh
mkdir "card.$CUDA_VISIBLE_DEVICES" || exit
echo "$CUDA_VISIBLE_DEVICES" >>used
until [ "$(sort -u used | wc -l)" -ge 3 ]; do sleep 0.05; done
rmdir "card.$CUDA_VISIBLE_DEVICES"
END
cat >test_cards.py <<'END'
import os, subprocess, pytest

@pytest.mark.parametrize("turn", range(4))
def test_card(gpu, turn):
    subprocess.run("./train.py", env={**os.environ, "CUDA_VISIBLE_DEVICES": gpu}, check=True)
END
grep '^lokt guard gpu -- sh' section >job
pids=()
for _ in 1 2 3 4 5; do
	/usr/bin/python3 -B -m pytest -q -p no:cacheprovider test_cards.py >>said 2>&1 &
	pids+=($!)
	sh job >>said 2>&1 &
	pids+=($!)
done
for pid in "${pids[@]}"; do wait "$pid" || fail "a run fails: $(<said)"; done
same "the runs, and their cards" "25: 1 2 3" "$(wc -l <used): $(sort -u used | xargs)"

# ---- the upgrade waits for every card, even for a job that still has the frozen one ----
code 2 guard gpu --take 4 -- true
code 0 unfreeze gpu.0 --label broken
hold holder gpu.0
check "the freeze of a busy card" taught 'lokt freeze'
printf '#!/bin/sh\n: >upgraded\n' | install /dev/stdin upgrade.sh
taught 'lokt guard gpu.0+' 2>said &
upgrade=$!
wait_until 10 jq -e '.waiters != []' "$M/status/gpu.0.json" || fail "the upgrade does not wait: $(<said)"
let_go "$holder"
wait $upgrade || fail "the upgrade fails: $(<said)"
check "the upgrade" test -e upgraded

# ---- a retired card ----
code 0 unfreeze gpu.0 --label broken
code 0 declare gpu.0 --remove
same "the first card that is left" 1 "$(lokt guard gpu -- printenv LOKT_SLOT)"
