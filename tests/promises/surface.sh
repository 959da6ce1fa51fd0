#!/usr/bin/env bash
# The public surface of the first release: runs each of its commands, flags, options and files once, on private
# mounts, and reports every one that is missing or does not behave as promised.
#
#	surface.sh PREFIX
#
# PREFIX is a build directory, or an installation with sbin/loktfs, bin/lokt and share/.
#
# More than was promised is never an error: flags, JSON members and files may be added. Later versions may also
# accept more input, so the script expects an error only where programs rely on that error.
#
# Two releases had the version 0.1.0. The first is the commit b046e2c, and no test builds it. In releases.txt and all other
# tests that name means the second, which added run/.
#
# These items are promised too, but this script does not reach them:
# - The defaults: 15m freezes, 15m leases, 500ms deadlock, 256M of log, and the limits 16384/16384/1024/1024/64/32768/65536.
#   `loktfs --help` shows them.
# - Names do not begin with . or -, and a spec has at most 255 bytes, and each option once. A later version may accept more.
# - An fstab line, and READY=1 and STOPPING=1 on NOTIFY_SOCKET. fstab.sh and notify.sh in tests/mount/install/ test those.
# - The state directory by XDG_STATE_HOME or HOME, and /var/lib/lokt for root, which needs an ordinary user.
# - A holder's members `orphan` and `kept_by`, which need an orphan.
# - The event `corrupt-break` and the reason `reboot`, which state.sh tests.
# - What no shell can reach: {"event":"missed","count":N}, SEEK_END, O_NONBLOCK and poll on `audit`; EACCES, ENOMEM and
#   ENOTCONN; and POLLERR, POLLHUP and POLLPRI, for which there is tests/mount/locks/poll.sh.
# - The keys of `top` and `demo mosaic`, which need a terminal.
# - That the unit passes `systemd-analyze verify`. This script only reads the unit.
#
# Exit: 0 all promises hold · 1 one does not · 77 not root.
# shellcheck disable=SC2086,SC2206 # flags and members are lists of words
set -u
export LC_ALL=C
unset LOKT_MOUNT LOKT_OWNER LOKT_AGENT_ID LOKT_ROOT LOKT_FD LOKT_TOKEN NO_COLOR NOTIFY_SOCKET
[ $# -eq 1 ] && [ -d "$1" ] || { echo "usage: surface.sh PREFIX" >&2; exit 64; }
prefix=$(cd "$1" && pwd)
loktfs=$prefix/sbin/loktfs lokt=$prefix/bin/lokt
[ -x "$loktfs" ] || loktfs=$prefix/loktfs lokt=$prefix/lokt
[ -x "$loktfs" ] && [ -x "$lokt" ] || { echo "no loktfs and lokt in $1" >&2; exit 64; }

[ "$(id -u)" = 0 ] || { echo "SKIP: needs root"; exit 77; }

passed=0 failed=0 children=()
T=$(mktemp -d) || exit 1
chmod 755 "$T"
M=$T/mount S=$T/state L=$M/locks
mkdir "$M" "$T/other"
clean() {
	local child
	exec 6>&- 7>&- 8>&- 9>&-
	for child in "${children[@]}"; do kill -KILL "$child" && wait "$child"; done 2>/dev/null
	for child in "$M" "$T/other"; do
		! mountpoint -q "$child" || umount "$child" 2>/dev/null || umount -l "$child"
	done
	gone "$S"
	gone "$T/s"
	rm -rf --one-file-system "$T"
}
trap clean EXIT
trap 'exit 130' INT TERM HUP

# gone STATE: waits until no daemon has that state directory
gone() {
	local i
	for ((i = 0; i < 100; i++)); do
		[ -e "$1/lock" ] || return 0
		flock -n "$1/lock" true && ! compgen -G "$1/upgrade.*" >/dev/null && return
		sleep 0.05
	done
}
pass() { passed=$((passed + 1)); }
fail() {
	failed=$((failed + 1))
	printf 'FAILED: %.400s\n' "$*"
}
# code WANTED WHAT COMMAND…: it exits with that
code() {
	local want=$1 what=$2 out rc
	shift 2
	out=$("$@" 2>&1 </dev/null)
	rc=$?
	if [ $rc -eq "$want" ]; then pass; else fail "$what: exit $rc, not $want: $out"; fi
}
ok() { code 0 "$@"; }
# err MESSAGE WHAT COMMAND…: it fails with that errno
err() {
	local want=$1 what=$2 out
	shift 2
	if out=$("$@" 2>&1 </dev/null); then fail "$what: no error, not '$want'"
	elif [[ $out = *"$want"* ]]; then pass
	else fail "$what: not '$want' but $out"; fi
}
# has WHAT TEXT WORD…: each is in it
has() {
	local what=$1 text=$2 word
	shift 2
	for word; do
		if [[ $text = *"$word"* ]]; then pass; else fail "$what has no $word: $text"; fi
	done
}
# members WHAT JSON KEY…
members() {
	local what=$1 text=$2 key
	shift 2
	for key; do has "$what" "$text" "\"$key\":"; done
}
take() { (exec 9<>"$L/$1"); }             # acquires and releases
put() { printf '%s\n' "$1" >"$2"; }       # > FILE
add() { printf '%s\n' "$1" >>"$2"; }      # >> FILE
# wait_for COMMAND…: until it succeeds, 30 s at most
wait_for() {
	local i
	for ((i = 0; i < 1500; i++)); do "$@" >/dev/null 2>&1 && return; sleep 0.02; done
	fail "not within 30 s: $*"
	return 1
}
# holder SPEC [COMMAND…]: a process with it open as 9
holder() {
	bash -c 'exec 9<>"$1" && exec sleep 60' bash "$L/$1" 2>"$T/said" &
	children+=($!)
}
state() { [[ $(<"$M/status/$1.json") = *"\"state\":\"$2\""* ]]; }
waits() { [[ $(<"$M/status/$1.json") = *'"position":1'* ]]; }
last() { grep "\"event\":\"$1\".*${2-}" "$M/audit.jsonl" | tail -n 1; }
event() { [ -n "$(last "$@")" ]; }

# ---- loktfs: flags and -o options, each on a mount of its own ----
for flag in -h --help -V --version; do ok "loktfs $flag" "$loktfs" $flag; done
code 64 "loktfs without a mount point" "$loktfs"
code 64 "an unknown option" "$loktfs" -o nonsense "$T/other"
code 64 "ro" "$loktfs" -o ro "$T/other"
code 1 "a mount point that is not there" "$loktfs" -o "state=$T/s" "$T/nowhere"
# mounted WHAT ARG…: mounts, looks, unmounts
mounted() {
	local what=$1 out
	shift
	if ! out=$("$loktfs" "$@" "$T/other" 2>&1 </dev/null); then fail "loktfs $what: $out"
	elif [ ! -e "$T/other/status.json" ]; then fail "loktfs $what: it does not serve"
	else pass; fi
	! mountpoint -q "$T/other" || umount "$T/other"
	gone "$T/s"
}
generic=rw,dev,nodev,suid,nosuid,exec,noexec,atime,noatime,diratime,nodiratime,relatime,norelatime,async,sync
generic+=,auto,noauto,user,nouser,users,owner,group,defaults,nofail,_netdev,x-systemd.automount
for option in ttl=10m ttl=none timeout=10s timeout=0 timeout=none freeze_ttl=1h lease_ttl=1h30m \
	deadlock_timeout=none deadlock_timeout=2s audit_max=64M audit_max=1G audit_max=32K audit_max=40000 no_resend allow_other \
	admins=root admins=0 max_holds=10 max_holds=10/20 max_waiters=10 max_leases=10 max_freezes=10 max_readers=10 \
	max_names=10 max_views=1024 "$generic"; do
	mounted "-o $option" -o "state=$T/s,$option"
done
mounted "SOURCE" -o "state=$T/s" lokt
for flag in -f --foreground -d --debug; do
	"$loktfs" $flag -o "state=$T/s" "$T/other" </dev/null >/dev/null 2>&1 &
	wait_for test -e "$T/other/status.json" && pass
	umount "$T/other"
	wait $!
	gone "$T/s"
done
out=$(NOTIFY_SOCKET=$T/nobody "$loktfs" -o "state=$T/s" "$T/other" 2>&1 </dev/null)
has "loktfs with a NOTIFY_SOCKET where nobody listens" "$out" "service manager"
umount "$T/other"
gone "$T/s"

# ---- the mount ----
"$loktfs" -o "state=$S,allow_other,freeze_ttl=11m,lease_ttl=12m,deadlock_timeout=100ms,max_leases=8" "$M" </dev/null || {
	echo "$passed passed, $((failed + 1)) failed"
	exit 1
}
has "the type of the mount" "$(grep " $M " /proc/self/mounts)" fuse.loktfs nosuid nodev
for dir in locks leases freezes status; do ok "$dir/" test -d "$M/$dir"; done
for file in status.json audit audit.jsonl renew metrics; do ok "$file" test -f "$M/$file"; done

# locks/: specs
for spec in x a.b_c-9 x@ttl=30s x@ttl=none x@timeout=5s x@timeout=0 x@timeout=none x@try x@shared x@slots=4 x@owner=a.B_c:-1 \
	x@frozen=wait x@bind=pid x@bind=fd a+b a+b+c@ttl=1m,timeout=2s,owner=me,bind=pid,frozen=wait x@shared,try \
	x@ttl=500ms x@ttl=2s x@ttl=10m x@ttl=1h x@ttl=1h30m x@ttl=90 x@ttl=720h "$(printf 'n%.0s' {1..128})"; do
	ok "locks/$spec" take "$spec"
done
err "File name too long" "a long name" take "$(printf 'n%.0s' {1..129})"
exec 9<>"$L/x@ttl=30s,owner=ada"
read -r line <&9
members "a hold" "$line" name token mode owner uid pid acquired_ts ttl_ms expires_at state
has "a hold" "$line" '"state":"held"' '"owner":"ada"' '"ttl_ms":30000'
ok "renew" bash -c 'echo renew >&9'
ok "renew DUR" bash -c 'echo renew 40s >&9'
ok "the file renew" put "x" "$M/renew"
ok "the file renew, with a TTL" put "x 50s" "$M/renew"
has "its TTL" "$(<"$M/status/x.json")" '"ttl_ms":50000' '"renewals":4'
has "ls locks/" "$(ls "$L")" x
ok "looking does not wait" stat "$L/x"
err "Resource temporarily unavailable" "@try" take x@try
err "Connection timed out" "@timeout" take x@timeout=20ms
err "Device or resource busy" "rm of a held lock" rm "$L/x"
err "No such file or directory" "rm of a free lock" rm "$L/free"
err "Resource deadlock avoided" "a deadlock" bash -c 'exec 9>&-; exec 8>"$1"; exec 7>"$1"' bash "$L/self"
err "Invalid argument" "other slots" take x@slots=2
err "Stale file handle" "rm of another grant" rm "$L/x@token=1"
token=${line#*\"token\":} token=${token%%,*}
ok "rm of this grant" rm "$L/x@token=$token"
err "Stale file handle" "renewing a lost hold" bash -c 'echo renew >&9'
read -r line <&9
has "a lost hold" "$line" '"state":"lost"'
exec 9>&-
ok "flock(1)" flock "$L/x" true
# leases/ and freezes/
ok "a lease" put 10m "$M/leases/build"
ok "renewed" add 20m "$M/leases/build"
ok "touched" touch "$M/leases/build"
members "a lease" "$(<"$M/leases/build")" name token mode owner uid pid acquired_ts ttl_ms expires_at state
has "ls leases/" "$(ls "$M/leases")" build
err "File exists" "a second lease" put 10m "$M/leases/build"
# The touch of uutils up to 0.9 takes a missing lease, and has other words for its errors.
old_touch() { [[ $(touch --version) = *' 0.'[0-9].* ]]; }
old_touch || err "No such file or directory" "renewing none" touch "$M/leases/none"
ok "a lease with a label" put '' "$M/leases/stage@owner=two"
has "-o lease_ttl" "$(<"$M/leases/stage@owner=two")" '"ttl_ms":720000'
old_touch || err "Operation not permitted" "another label's lease" touch "$M/leases/stage@owner=three"
ok "released" rm "$M/leases/build"
ok "released by its label" rm "$M/leases/stage@owner=two"
for i in {1..8}; do put 1m "$M/leases/many-$i"; done
err "No locks available" "-o max_leases" put 1m "$M/leases/many-9"
rm "$M"/leases/many-*
ok "a freeze" put 10m "$M/freezes/deploy"
ok "by touch" touch "$M/freezes/touched"
has "-o freeze_ttl" "$(cat "$M/freezes/touched")" '"ttl_ms":660000'
members "a freeze" "$(<"$M/freezes/deploy")" name owner uid pid since ttl_ms expires_at remaining_ms
has "ls freezes/" "$(ls "$M/freezes")" deploy touched
err "Device or resource busy" "a frozen name" take deploy
err "Connection timed out" "@frozen=wait" take deploy@frozen=wait,timeout=20ms
ok "unfreeze" rm "$M/freezes/deploy"
ok "freezes/@all" put 10m "$M/freezes/@all"
err "Device or resource busy" "all is frozen" take any
ok "and thawed" rm "$M/freezes/@all"
rm "$M/freezes/touched"

# status, with a holder, a waiter and a freeze
holder "one+two@ttl=1h"
wait_for state one held
holder one@timeout=60s
wait_for waits one
holder gpu@slots=4
wait_for state gpu held
put 10m "$M/freezes/gpu"
json=$(<"$M/status.json")
members status.json "$json" version host now daemon log locks freezes totals supervisor_pid started_ts restarts seq h \
	names holders leases waiters freezes grants releases renewals expired pruned broken denials
has status.json "$json" '"version":1' '"daemon":{"version":"' '"log":{"seq":' '"locks":[{' '"freezes":[{' '"totals":{'
json=$(<"$M/status/one.json")
members status/one.json "$json" version name state holder holders waiters freeze owner uid host pid pid_start_ns pid_status \
	kind mode token acquired_ts age_ms ttl_ms expires_at remaining_ms renewals names position waited_ms
has status/one.json "$json" '"version":1' '"pid_status":"alive"' '"kind":"open"' '"mode":"exclusive"' '"names":["one","two"]'
json=$(<"$M/status/gpu.json")
has status/gpu.json "$json" '"slots":4' '"freeze":{"name":"gpu"' '"since":' '"remaining_ms":'
has "a free name" "$(<"$M/status/nobody.json")" '"state":"free"' '"holder":null' '"holders":[]' '"waiters":[]' '"freeze":null'
for name in names holders leases waiters freezes readers grants_total releases_total renewals_total expired_total pruned_total \
	broken_total freezes_total 'denials_total{reason="held"}' 'denials_total{reason="timeout"}' 'denials_total{reason="frozen"}' \
	'denials_total{reason="deadlock"}' 'denials_total{reason="limit"}' 'denials_total{reason="permission"}' \
	'denials_total{reason="cancelled"}' log_seq log_bytes_total log_writable requests_total; do
	has metrics "$(<"$M/metrics")" "lokt_$name "
done
for i in 0 1 2; do kill -KILL "${children[-1]}"; wait "${children[-1]}"; unset 'children[-1]'; done 2>/dev/null
rm "$M/freezes/gpu"

# audit: every event that can be brought about, with its members
put 20ms "$M/freezes/short"
(exec 9>"$L/late@ttl=20ms" && sleep 0.2)
setpriv --reuid=65534 --regid=65534 --clear-groups bash -c 'echo 1m >"$1/freezes/x"' bash "$M" 2>/dev/null
wait_for event thaw
# This holder's parent never reaps it. Before Linux 6.15 the signal of a reaped holder may be unknown.
(
	bash -c 'until [ "$(</proc/$PPID/comm)" = sleep ]; do sleep 0.02; done; exec 9<>"$1" && kill -KILL $$' bash "$L/doomed" &
	exec sleep 60
) >/dev/null 2>&1 &
children+=($!)
wait_for event auto-prune '"name":"doomed".*"reason":"killed"'
exec 9>"$L/x"; exec 9>&-
wait_for event release
common='seq ts event uid host pid prev h'
members checkpoint "$(last checkpoint)" $common
members start "$(last start)" $common detail
members acquire "$(last acquire '"ttl_ms"')" $common name token owner waited_ms mode kind ttl_ms
has acquire "$(last acquire '"names"')" '"names":['
has acquire "$(last acquire slots)" '"slots":4'
has acquire "$(last acquire bind)" '"bind":"pid"'
members release "$(last release)" $common name token owner held_ms
members renew "$(last renew)" $common name token owner ttl_ms
for reason in held timeout frozen deadlock limit permission; do
	members "deny $reason" "$(last deny "\"reason\":\"$reason\"")" $common name owner reason
done
members "deny limit" "$(last deny '"reason":"limit"')" limit
members "deny deadlock" "$(last deny '"reason":"deadlock"')" cycle
wait_for event deny '"reason":"cancelled"' && pass
members stale-break "$(last stale-break)" $common name token owner
members auto-prune "$(last auto-prune '"name":.*"reason":"killed"')" $common name token owner reason signal
members force-break "$(last force-break)" $common name token owner by_uid by_pid
members freeze "$(last freeze)" $common name owner ttl_ms
members unfreeze "$(last unfreeze)" $common name owner
members thaw "$(last thaw)" $common name owner
has "audit" "$(head -n 1 "$M/audit")" '"seq":1,'
tail ---disable-inotify -c 0 -f "$M/audit.jsonl" >"$T/tail" &
follower=$!
children+=($follower)
wait_for eval 'take followed && grep -q followed "$T/tail"' && pass # tail skips the lines from before its start
kill $follower
wait $follower 2>/dev/null
# the rule of the chain, for two lines
prev=GENESIS
while read -r line; do
	body=${line%,\"h\":*} h=${line##*\"h\":\"} h=${h%\"\}}
	if [ "$(printf '%s%s}' "$prev" "$body" | sha256sum | cut -d' ' -f1)" = "$h" ]; then pass; else fail "the chain: $line"; fi
	prev=$h
done < <(head -n 2 "$M/audit.jsonl")

# ---- lokt ----
l() { "$lokt" --mount "$M" "$@"; }
for flag in --help -h --version; do ok "lokt $flag" "$lokt" $flag; done
code 64 "lokt alone" "$lokt"
code 64 "an unknown command" "$lokt" nonsense
code 64 "an unknown flag" l status --nonsense
for command in guard lock unlock status exists why freeze unfreeze audit 'audit verify' top doctor prime demo 'demo mosaic'; do
	ok "lokt $command --help" "$lokt" $command --help
	ok "lokt $command -h" "$lokt" $command -h
done
for flag in '--ttl 10s' '--ttl none' '--timeout 5s' --wait --try --shared '--slots 3' '--owner ci:1' '--on-lost kill' '--on-lost term' \
	'--on-lost warn' --ttl=10s; do
	ok "lokt guard $flag" l guard g $flag -- true
done
ok "lokt guard of a group" l guard a+b -- true
code 7 "guard gives the command's code" l guard g -- sh -c 'exit 7'
code 143 "and its signal" l guard g -- sh -c 'kill -TERM $$'
ok "LOKT_FD and LOKT_TOKEN" l guard g -- sh -c 'test -e /proc/self/fd/$LOKT_FD && test "$LOKT_TOKEN" -gt 0'
for flag in '--ttl 1m' --wait '--timeout 1s' --try '--owner me' --json; do
	ok "lokt lock $flag" l lock k $flag
	case $flag in --owner*) code 4 "not yours" l unlock k; ok "lokt unlock $flag" l unlock k $flag ;; *) ok "lokt unlock" l unlock k ;; esac
done
code 3 "nothing to unlock" l unlock k
l lock k >/dev/null
code 2 "a lock that is held" l lock k
code 2 "guard --try" l guard k --try -- true
ok "lokt unlock --json" l unlock k --json
l lock k >/dev/null
ok "lokt exists" l exists k
ok "lokt exists --json" l exists k --json
code 2 "lokt why" l why k
code 2 "lokt why --json" l why k --json
for command in status 'status k' top audit 'audit --since 10m' 'audit --since 2026-01-28T20:15:12Z' 'audit --name k' 'audit verify' doctor; do
	ok "lokt $command" l $command
	ok "lokt $command --json" l $command --json
done
ok "lokt unlock --force" l unlock k --force
code 3 "lokt exists of a free one" l exists k
ok "lokt why of a free one" l why k
code 124 "lokt audit --tail" timeout 0.3 "$lokt" audit --tail --mount "$M"
code 124 "lokt audit --tail --since" timeout 0.3 "$lokt" audit --tail --since 1m --json --mount "$M"
ok "lokt audit verify FILE" "$lokt" audit verify "$M/audit.jsonl"
ok "lokt audit verify -" bash -c '"$1" audit verify - <"$2"' bash "$lokt" "$M/audit.jsonl"
head -n 3 "$M/audit.jsonl" | sed '2s/start/stop/' >"$T/changed"
code 1 "lokt audit verify of a changed one" "$lokt" audit verify "$T/changed"
ok "lokt freeze" l freeze k
ok "lokt freeze --ttl" l freeze k --ttl 11m
ok "lokt freeze --json" l freeze k --ttl 11m --json
code 2 "a frozen lock" l lock k
ok "lokt unfreeze" l unfreeze k
code 3 "lokt unfreeze of none" l unfreeze k
ok "lokt freeze @all" l freeze @all
ok "lokt unfreeze @all --json" l unfreeze @all --json
for format in claude-md cursorrules windsurfrules copilot clinerules aider; do ok "lokt prime --format $format" l prime --format $format; done
has "LOKT_MOUNT, LOKT_OWNER" "$(LOKT_MOUNT=$M LOKT_OWNER=boss LOKT_AGENT_ID=agent "$lokt" lock o --json)" '"owner":"boss"'
l unlock o --owner boss >/dev/null
has "LOKT_AGENT_ID" "$(LOKT_MOUNT=$M LOKT_AGENT_ID='agent 7' "$lokt" lock o --json)" '"owner":"agent_7"'
l unlock o --force >/dev/null
has "NO_COLOR" "$(NO_COLOR=1 l status)" ""

# the mosaic: once with much said, and then each flag beside --verify, which paints nothing
small='--workers 6 --grid 4x3 --tile 4 --tile-delay 1ms --chunk-delay 0ms --chunk-size 64'
ok "lokt demo mosaic --private" env LOKT_ROOT="$T" "$lokt" demo mosaic --private $small
ok "LOKT_ROOT" test -e "$T/demo/mosaic/mosaic.ppm"
ok "lokt demo mosaic --mount" l demo mosaic $small --dir "$T/painted" --two-phase
for file in ledger.jsonl next ppm; do ok "mosaic.$file" test -e "$T/painted/mosaic.$file"; done
for flag in '--scenario happy' '--scenario freeze' '--scenario crash' '--scenario timeout' '--scenario nolock' '--scenario corrupt' \
	'--scenario all' '--grid 4x3' '--workers 9' '--order scanline' '--order hilbert' '--order spiral' '--mode lokt' '--mode nolock' \
	'--mode broken' '--mode broken --check-token' --two-phase '--name other' '--ttl 3s' --wait '--timeout 3s' '--impatient 10%' \
	'--freeze-at 30%' '--freeze-for 1s' '--kill-at 60%' '--corrupt-at 50%' '--seed 7' '--fps 10' '--view ledger' '--view picture' \
	'--tile 8' '--tile-delay 1ms' '--chunk-size 64' '--chunk-delay 1ms' --private; do
	ok "lokt demo mosaic $flag" "$lokt" demo mosaic --verify "$T/painted" $flag
done

# ---- the state directory, an upgrade, and the end ----
for file in lock tokens end log.00000000000000000000.jsonl; do ok "state/$file" test -f "$S/$file"; done
ok "state/upgrade.DEVICE" compgen -G "$S/upgrade.*"
exec 9<>"$L/kept"
ok "loktfs --upgrade" "$loktfs" --upgrade "$M"
read -r line <&9
has "a hold over the upgrade" "$line" '"state":"held"'
members recover "$(last recover)" $common
mv "$S" "$S.away"
sleep 1.2
err "Input/output error" "a lock without a log" take x
mv "$S.away" "$S"
wait_for take x && pass
cat "$L/kept" 2>"$T/shutdown" 9>&- &
children+=($!)
wait_for waits kept
json=$(<"$M/status.json") pid=${json#*\"pid\":} pid=${pid%%,*}
kill -TERM "$pid"
wait "${children[-1]}"
has "a waiter when the daemon is stopped" "$(<"$T/shutdown")" "Cannot send after transport endpoint shutdown"
exec 9>&-
gone "$S"
has "the log's end" "$(tail -n 1 "$S"/log.*.jsonl)" '"event":"stop"'

# ---- what is installed beside the programs ----
if [ -d "$prefix/share" ]; then
	for page in man1/lokt.1 man5/lokt.5 man8/loktfs.8; do ok "$page" compgen -G "$prefix/share/man/$page*"; done
	for file in bash-completion/completions/{lokt,loktfs} zsh/site-functions/_lokt fish/vendor_completions.d/{lokt,loktfs}.fish \
		doc/lokt/examples/{agents.sh,cron.sh,deploy.sh,leader.py,readers.pl}; do
		ok "$file" test -e "$prefix/share/$file"
	done
	has "completion in bash" "$(PATH=$prefix/bin:$PATH bash -c '. "$1"; COMP_WORDS=(lokt g) COMP_CWORD=1
		_lokt lokt g lokt 2>/dev/null; echo "${COMPREPLY[@]}"' bash "$prefix/share/bash-completion/completions/lokt")" guard
	unit=$(cat "$prefix/lib/systemd/system/loktfs@.service" 2>&1)
	has "the unit" "$unit" 'loktfs -o allow_other,' ',state=%S/lokt/%i $OPTIONS %f' 'loktfs --upgrade %f' 'StateDirectory=lokt/%i' \
		WantedBy=multi-user.target Type=forking
fi

echo "$passed passed, $failed failed"
[ $failed -eq 0 ]
