#!/usr/bin/env bash
# suites: once extra
# The guide's pool of GPUs with named slots: jobs and tests skip a frozen card, and no card has two of them.
# shellcheck disable=SC2154 # hold sets its variable
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

export LOKT_MOUNT=$M PATH=${LOKT%/*}:$PATH PYTHONPATH=$UNPACKED/usr/lib/python3/dist-packages
/usr/bin/python3 -c 'import pytest' 2>/dev/null || skip "no pytest here"
lokt_start
sed -n '/^## A pool of GPUs/,/^## Some/p' "$lib_tree/tools/docs/README.md" | sed -E "s/^\\$ //; s/sudo //; s,/mnt/lokt,$M," >section

# taught TEXT: runs the lines of the section that begin so.
taught() {
	grep "^$1" section >lines && sh -e lines
}

check "the declarations" taught 'lokt declare'
broken=GPU-8932f937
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
same "the runs, and their cards" "25: GPU-a1c05e42 GPU-b7d3106f GPU-e04f9b18" "$(wc -l <used): $(sort -u used | xargs)"

# ---- the upgrade waits for every card, even for a job that still has the frozen one ----
code 2 guard gpu --take 4 -- true
code 0 unfreeze gpu.$broken --label broken
hold holder gpu.$broken
check "the freeze of a busy card" taught 'lokt freeze'
printf '#!/bin/sh\n: >upgraded\n' | install /dev/stdin upgrade.sh
taught "lokt guard gpu.$broken+" 2>said &
upgrade=$!
wait_until 10 jq -e '.waiters != []' "$M/status/gpu.$broken.json" || fail "the upgrade does not wait: $(<said)"
let_go "$holder"
wait $upgrade || fail "the upgrade fails: $(<said)"
check "the upgrade" test -e upgraded

# ---- a retired card ----
code 0 unfreeze gpu.$broken --label broken
code 0 declare gpu.$broken --remove
same "the first card that is left" GPU-a1c05e42 "$(lokt guard gpu -- printenv LOKT_SLOT)"

# ---- a forked worker does not keep the card ----
cat >test_fork.py <<'END'
import os, time

def test_fork(gpu):
    if os.fork() == 0:
        while not os.path.exists("worker.end"):
            time.sleep(0.05)
        os._exit(0)
END
/usr/bin/python3 -B -m pytest -q -s -p no:cacheprovider test_fork.py >said 2>&1 || fail "a test that forks: $(<said)"
wait_until 5 state_is gpu free || fail "the worker keeps the card"
: >worker.end

# ---- test boards ----
code 0 declare board --slots named
code 0 declare board.usb0
printf '#!/bin/sh\nexit 1\n' | install /dev/stdin flash.sh
printf '#!/bin/sh\necho cleanup >>steps\n' | install /dev/stdin cleanup.sh
printf '#!/bin/sh\necho test >>steps\n' | install /dev/stdin test.sh
refute "a job on a broken board" taught 'lokt guard board -- sh -c'
check "the board is frozen" state_is board.usb0 frozen
code 0 unfreeze board.usb0 --label broken
for _ in 1 2; do check "a job that may clean up" taught 'lokt guard board -- sh -ec'; done
lokt guard board -- sh -c 'kill -KILL $$'
check "the job after a killed one" taught 'lokt guard board -- sh -ec'
same "the steps" "cleanup test test cleanup test" "$(xargs <steps)"
