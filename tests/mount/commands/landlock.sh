#!/usr/bin/env bash
# suites: checked first kernel
# In a Landlock sandbox that forbids writes to the mount, lokt works as in a read-only view.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

need python3
mkdir work
cp "$lib_tree/tests/harness/helpers/sandbox.py" "$LOKT" .
sandbox=(python3 sandbox.py landlock work)
"${sandbox[@]}" true || skip "this kernel has no Landlock"
lokt_start "$(for_others)"
export LOKT_MOUNT=$M

"${sandbox[@]}" "$LOKT" guard tests -- sh -c 'exit 7'
same "the job's exit code" 7 $?
check "its outcome is logged" wait_until 5 happened '.name == "tests" and .exit == 7'
check "a job renews by name" "${sandbox[@]}" "$LOKT" guard named --ttl 1m -- "$LOKT" renew named --ttl 1h
same "denials" 0 "$(count '.event == "deny"')"

# A failure keeps its last lines if the home folder is writable, and says nothing if not.
for home in "$T/work" "$HOME"; do
	HOME=$home "${sandbox[@]}" "$LOKT" guard watched --overdue-after 1h -- sh -c 'echo broken; exit 7' >work/log 2>&1
	same "a watched failure" "7 broken" "$? $(<work/log)"
	HOME=$home "${sandbox[@]}" "$LOKT" why watched | grep -c '| broken' >>shown
done
same "the lines with each home" "1 0" "$(xargs <shown)"

code 0 lock leased 1h
code 0 freeze frozen 1h
for line in "lock lease 1m" "unlock leased" "unlock --force leased" "freeze db 1h" "unfreeze frozen" export; do
	# shellcheck disable=SC2086 # words
	"${sandbox[@]}" "$LOKT" $line 2>&1 | cat >said
	same "the exit code of $line, which says: $(<said)" 1 "${PIPESTATUS[0]}"
	told "make $M writable"
done

"${sandbox[@]}" "$LOKT" doctor 2>&1 | cat >said
told "mount outside this sandbox"
told "make $M writable"

# A security module that forbids all use of the mount is named, and no option of the mount is blamed.
for line in "guard job -- true" "status" "doctor"; do
	# shellcheck disable=SC2086 # words
	python3 sandbox.py confined "$M" "$LOKT" $line 2>&1 | cat >said
	told "the likely cause is SELinux or AppArmor"
	refute "$line blames allow_other" grep -E 'with(out)? -o allow_other' said
done

is_root || exit 0
others_ready
code 0 declare prod --user root --group none
as "$ada" ./lokt guard prod -- true 2>said
same "a stranger's exit code" 4 $?
same "a stranger's denials" 1 "$(count '.event == "deny"')"
as "$bob" "${sandbox[@]}" ./lokt guard prod -- true 2>&1 | cat >said
same "a stranger's exit code in the sandbox" 4 "${PIPESTATUS[0]}"
told "not yours to take"
same "the denials after both" 2 "$(count '.event == "deny"')"
