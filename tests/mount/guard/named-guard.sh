#!/usr/bin/env bash
# suites: checked
# guard with pools that have named slots: the job's variables, nested guards, and the flags that such a pool refuses.
# shellcheck disable=SC2016 # the job expands its own variables
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M
for pool in board board-x; do
	code 0 declare "$pool" --slots named --everyone
done
for slot in board.usb{0,1,2} board-x.{a,b}; do
	code 0 declare "$slot" --everyone
done

# gets VARIABLES ARGUMENT…: the command of this guard has these LOKT_SLOT variables, without that prefix.
gets() {
	code 0 guard "${@:2}" -- sh -c 'env | sed -n s/^LOKT_SLOT//p | LC_ALL=C sort | paste -sd";"'
	same "the variables of guard ${*:2}" "$1" "$(<"$T/said")"
}
inner=(-- "$LOKT" guard)

# ---- the variables ----
for flags in "" -n "-w 5" --wait "--ttl 1m" "--max-time 1m" "--grace 1m" -F -o --latest --reenter \
	"--under-lease --owner none" "--reason why" "--overdue-after 1h"; do
	# shellcheck disable=SC2086 # several words
	gets "=usb0;_board=usb0" board $flags
	# shellcheck disable=SC2086
	gets "=usb1;_board=usb1" board.usb1 $flags
done
gets "=usb0,usb1;_board=usb0,usb1" board --take 2
gets "=usb0,usb2;_board=usb0,usb2" board.usb2 --take 2
gets "=usb1 a;_board=usb1;_board_x=a" deploy+board-x+board.usb1
gets "=usb0,usb1 a,b;_board=usb0,usb1;_board_x=a,b" deploy+board-x+board --take 2
gets "=0,1 0,1;_g_p_u=0,1;_rig=0,1" rig+g.p-u --slots 4 --take 2
gets "=0;_one=0" one --slots 1
gets "_board=usb0;_gpu=0" board "${inner[@]}" gpu --slots 2 "${inner[@]}" plain
gets "=usb1;_board=usb1" board "${inner[@]}" board
gets "" farm --slots 300 "${inner[@]}" farm --slots 300 --take 200

# ---- --reenter ----
gets "=usb2;_board=usb2" board.usb2 "${inner[@]}" board --reenter
gets "=usb0;_board=usb0" board "${inner[@]}" board.usb0 --reenter -n
gets "=usb1;_board=usb1" board --take 2 "${inner[@]}" board.usb1 --reenter -n
gets "=usb0,usb2;_board=usb0,usb2" board --take 3 "${inner[@]}" board.usb2 --take 2 --reenter -n
gets "=a;_board=usb0;_board_x=a" board+board-x "${inner[@]}" board-x --reenter
gets "=usb1,usb2;_board=usb1,usb2" board "${inner[@]}" board --take 2 --reenter
code 2 guard board "${inner[@]}" board.usb0 -w 20 -- true
told "give the inner guard --reenter"
hold other board.usb1
code 2 guard board "${inner[@]}" board.usb1 --reenter -n -- true
let_go "${other:?}"

# The outer guard has returned, so only the descriptor and the token show whose hold it is.
mkfifo "$T/go"
for names in "board board.usb0" "board.usb2 board"; do
	"$LOKT" guard "${names% *}" -- sh -c '(read -r _ <"$1/go"
		"$0" guard "$2" --reenter -n -- sh -c "echo \$LOKT_TOKEN = $LOKT_TOKEN" >"$1/tokens") &' "$LOKT" "$T" "${names#* }"
	code 0 status "${names#* }"
	told "inherited from pid"
	echo >"$T/go"
	code 0 wait board -w 20
	check "the same hold for $names" grep -E '^([0-9]+) = \1$' "$T/tokens"
done

# ---- --latest: the mount forgets a stopped waiter, so guard itself must see that it was replaced ----
# waiting COUNT: so many wait in the pool.
waiting() {
	[ "$(status board '.waiters | length')" = "$1" ]
}
hold other board.usb0
"$LOKT" guard board.usb0 --latest -q -w 20 -- true &
first=$!
wait_until 5 waiting 1 || fail "nobody waits"
kill -STOP "$first"
wait_until 5 waiting 0 || fail "the stopped waiter stays"
"$LOKT" guard board.usb0 --latest -q -w 20 -- true &
second=$!
wait_until 5 waiting 1 || fail "the later request does not wait"
kill -CONT "$first"
wait "$first" && ended=0 || ended=$?
same "the exit code of the earlier request" 2 "$ended"
let_go "$other"
wait "$second" || fail "the later request has not run"

# ---- freezes ----
code 0 freeze board.usb0 1h --label smoke
gets "=usb1;_board=usb1" board
code 2 guard board.usb0 -- true
code 2 guard board --take 3 -- true
gets "=usb0;_board=usb0" board.usb0 --ignore-freeze smoke
code 0 unfreeze board.usb0 --label smoke

# ---- refusals ----
for flags in "--slots 2" "--slots 1" --shared "--every 1h" -x; do
	# shellcheck disable=SC2086
	code 1 guard board $flags -- true
	told "named slots"
done
gets "=usb1;_board=usb1" board.usb1 -x
code 64 guard a+b --take 2 -- true
told "add --slots"
