#!/usr/bin/env bash
# suites: checked first
# Jobs that start before Lokt is mounted lock plain files in the mount point, which the mount then hides. Checks that
# loktfs and lokt doctor report those jobs.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

# doctor CODE LINE: its exit code, and what it says of the files below the mount
doctor() {
	"$LOKT" --mount "$M" doctor >"$T/out"
	same "exit code of doctor" "$1" $?
	grep -Eq "^$2" "$T/out" || fail "no '$2' in: $(grep hidden "$T/out")"
}

mkdir "$L"
sleep 1000 9>"$L/deploy" &
early=$!
wait_until 5 test -e "$L/deploy" || fail "the early job does not begin"
lokt_start
grep -qF "loktfs: $M was not empty: the mount hides locks, with files open in pid $early (" "$T/daemon.log" ||
	fail "it does not name the early job: $(<"$T/daemon.log")"
exec 9>"$L/late"
doctor 1 "fail +hidden .*: pid $early \(.* — restart them.*jobs may have overlapped"
refute "a job in the mount is named" grep -q "pid $$ " "$T/out"
exec 9>&-
die KILL "$early"
if [ "$(id -u)" = 0 ]; then
	doctor 0 'warn +hidden .*: locks — jobs may have overlapped.*own lock file'
else
	doctor 0 'ok +hidden +no process of yours'
fi
lokt_stop

: >"$T/daemon.log" # the files alone
lokt_start
grep -qF "$M was not empty: the mount hides locks; start jobs" "$T/daemon.log" || fail "it says: $(<"$T/daemon.log")"
section=$(sed -n 's/.*jobs may have overlapped; see "\(.*\)" in lokt-guide(7)$/\1/p' "$T/daemon.log")
check "the section that it names" "$MANUAL" text README "${section:?}"
lokt_stop

mv "$L" "$M/other"
: >"$T/daemon.log"
lokt_start
doctor 0 '(ok|warn) +hidden '
refute "another file counts as an overlap" grep overlapped "$T/daemon.log" "$T/out"
lokt_stop

rm -r "$M/other"

# A link may lead into the mount, before it has a server.
for name in locks run; do
	ln -s "$M/files" "$M/$name"
	timeout -s KILL 60 "$LOKTFS" -o "state=$S" "$M" >>"$T/daemon.log" 2>&1 ||
		{ umount -cf "$M"; fail "loktfs does not mount over the link $name"; }
	lokt_started
	doctor 0 '(ok|warn) +hidden '
	lokt_stop
	rm "$M/$name"
done

: >"$T/daemon.log"
lokt_start
refute "it warns of an empty directory" grep -q 'not empty' "$T/daemon.log"
doctor 0 'ok +hidden '
lokt_stop
