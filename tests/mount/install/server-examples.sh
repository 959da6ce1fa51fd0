#!/usr/bin/env bash
# suites: once extra long
# Puts examples/server.go, server.py and server.js through rivals, cancels, signals and a break, on one host and on a cluster.
#
# A driver in server-drivers/ reads a command from each line, and echoes any other line:
#	lock     starts a wait. Prints "got TOKEN SLOTS", "stopping" if the work is told to stop, and "done", "cancelled" or "failed WHY"
#	cancel   cancels all waits
#	finish   lets the work end
#	race     cancels 100 waits at about the time of their grant, and prints "raced"
#	fork     only in Python. Prints "busy", lets no other thread run until the next line, and then forks a worker
# shellcheck disable=SC2154 # hold and queue set their variables
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
need go node prlimit python3 setpriv setsid

examples=$lib_tree/examples drivers=$lib_tree/tests/mount/install/server-drivers
cp "$examples/server.go" "$drivers/driver.go" .
check "the Go example builds" go build -o example-go server.go
check "go vet" go vet server.go driver.go
check "its driver builds" go build -o driver-go server.go driver.go
export PYTHONPATH=$examples PYTHONDONTWRITEBYTECODE=1 GOGC=off # a collector would close a leaked lock

# serve: starts a driver for the lock $name, in a process group of its own. It dies with the test.
serve() {
	local driver=(./driver-go)
	[ "$language" != py ] || driver=(python3 -u "$drivers/driver.py")
	[ "$language" != js ] || driver=(node "$drivers/driver.js")
	rm -f input out && mkfifo input && : >out
	exec 8<>input
	setsid setpriv --pdeathsig KILL "${driver[@]}" "$home/locks/$name" <&8 >out 2>&1 &
	server=$!
}

# tell COMMAND [REPLY]
tell() {
	echo "$1" >&8
	[ $# = 1 ] || prints "$2"
}

prints() {
	wait_until 20 grep -q "^$1" out || fail "$name: no '$1' in: $(<out)"
}

# shows FILTER: waits until the filter is true of the lock's status.
shows() {
	wait_until 10 jq -e "$1" "$M/status/$name.json" || fail "$name: not $1 in: $(<"$M/status/$name.json")"
}

rivals() {
	local loops=()
	for _ in 1 2 3; do
		(until [ -e enough ]; do "$LOKT" guard -q "$name" -- sleep 0.05 || exit; done) &
		loops+=($!)
	done
	shows '.waiters != []'
	tell lock got
	shows ".holder.token == $(cut -d ' ' -f 2 out) and (.waiters | length) == 3"
	tell finish "done"
	tell race raced
	touch enough
	finished "${loops[@]}"
	rm enough
}

# The status is read while the server lives, so a leaked descriptor would show.
races() {
	tell race raced
	code 0 guard "$name" -w 1m -- true
	shows '.state == "free"'
}

cancels() {
	hold holder "$name"
	for _ in {1..40}; do tell lock; done
	shows '.waiters | length == 40'
	tell alive alive
	tell cancel cancelled
	shows '.waiters == []'
	let_go "$holder"
	refute "a cancelled wait has worked" grep -v 'alive\|cancelled' out
}

# systemd signals each process, and a shell the process group.
drains() {
	code 1 guard "$name" -- false
	tell lock got
	shows '.state == "held"'
	kill -TERM -- "-$server" "$(status "$name" .holder.pid)"
	prints draining
	code 2 guard "$name" -w 1s -- true
	kill -KILL "$server"
	shows '.state == "free"'
	same "$name: the last success after a crash" null "$(jq '.jobs[0].last_success_ts' "$M/jobs/$name")"
}

killed_waiting() {
	hold holder "$name"
	tell lock
	shows '.waiters != []'
	kill -KILL "$server"
	shows '.waiters == []'
	let_go "$holder"
}

broken() {
	tell lock got
	code 0 unlock --force "$name"
	prints stopping
	tell finish 'failed.*lost the lock'
}

frozen() {
	code 0 freeze "$name" 1h
	tell lock 'failed.*busy'
}

stalled() {
	local daemon
	daemon=$(jq .daemon.pid "$home/status.json")
	tell lock got
	kill -STOP "$daemon"
	tell lock
	sleep 0.5 # the holder checks its lock meanwhile
	tell alive alive
	tell cancel cancelled
	kill -CONT "$daemon"
	tell finish "done"
	shows '.state == "free"'
}

# The shell that holds the lock cannot start a command. Root has no process limit, so a descriptor limit stops its shell.
js_at_limit() {
	tell lock got
	check "prlimit" prlimit --pid "$(status "$name" .holder.pid)" --nproc=1 --nofile=4
	prints stopping
	code 2 guard "$name" -w 1s -- true
	tell finish 'failed.*lost the lock'
	shows '.state == "free"'
}

# The server forks after the open has returned, but before the holder's thread has seen the descriptor.
py_forks_at_grant() {
	hold holder "$name"
	tell lock
	shows '.waiters != []'
	tell fork busy
	let_go "$holder"
	shows '.state == "held" and .waiters == []'
	tell '' got
	tell finish "done"
	shows '.state == "free"'
}

# Each cancel sends a signal, and the socket through which signals wake the loop has room for fewer than 300.
py_many_cancels() {
	hold holder "$name"
	for _ in {1..600}; do tell lock; done
	shows '.waiters | length == 600'
	tell cancel cancelled
	shows '.waiters == []'
	tell alive alive
	let_go "$holder"
	refute "the server has printed an error" grep -v 'alive\|cancelled' out
}

# play STORY: runs it with a new server in $language.
play() {
	name=$language-$1
	serve
	$1
	kill -KILL "$server" 2>/dev/null
	wait "$server" 2>/dev/null || :
}

# slots_are SPEC JSON: in each language, the work under this lock gets these slots.
slots_are() {
	name=$1
	for language in go py js; do
		serve
		tell lock got
		same "$language: the slots of $name" "$2" "$(cut -d ' ' -f 3 out)"
		tell finish "done"
		kill -KILL "$server"
		wait "$server" 2>/dev/null || :
	done
}

# stories HOME: the servers use the mount HOME, and their rivals $M.
stories() {
	home=$1
	for example in ./example-go "$examples"/server.{py,js}; do
		language=${example: -2}
		[[ $(LOKT_MOUNT=$home "$example" plain) = "working with token "[1-9]* ]] || fail "$example does not work"
		for story in rivals races cancels drains killed_waiting broken frozen stalled; do
			play $story
		done
	done
}

export LOKT_MOUNT=$M
lokt_start
stories "$M"
touch "$M"/declared/{{board,db}@slots=named,board.usb{0,1},db.{a,b}}
slots_are plain '{}'
slots_are gpu@slots=4 '{"gpu":["0"]}'
hold holder gpu@slots=4
slots_are gpu+fan@slots=4 '{"fan":["0"],"gpu":["1"]}'
slots_are gpu+fan@slots=4,take=2 '{"fan":["0","1"],"gpu":["1","2"]}'
let_go "$holder"
slots_are board.usb1 '{"board":["usb1"]}'
slots_are board+db+plain@take=2 '{"board":["usb0","usb1"],"db":["a","b"]}'
language=js play js_at_limit
language=py play py_forks_at_grant
language=py play py_many_cancels
etcd_start 1 --unsafe-no-fsync
host_start a session_ttl=5m
host_start b session_ttl=5m
stories "$T/a"
