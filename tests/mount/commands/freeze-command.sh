#!/usr/bin/env bash
# suites: checked first
# lokt freeze, lokt unfreeze.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start "$(for_others freeze_ttl=10m)"
export LOKT_MOUNT=$M

same "it says for how long" "x is frozen for 20 s" "$("$LOKT" freeze x --ttl 20s)"
within "as the mount has it" 1 20000 "$(status x .freeze.remaining_ms)"
same "changed" "x is frozen for 1 h" "$("$LOKT" freeze --ttl=1h x)"
within "as the mount has it" 20001 3600000 "$(status x .freeze.remaining_ms)"
expect 'open EBUSY' "open:rw:$L/x"
check "lifted" "$LOKT" unfreeze x
expect 'open OK' "open:rw:$L/x"
"$LOKT" unfreeze x 2>"$T/out"
same "it is not frozen" 3 $?
check "says so" grep -q "x is not frozen" "$T/out"
same "by the mount's default" "x is frozen for 10 min" "$("$LOKT" freeze x)"
check "lifted" "$LOKT" unfreeze x

# Until a time: of the local zone unless it says another, and of tomorrow when it is over today.
export TZ=XXX-5
until_of() {
	[[ $("$LOKT" freeze x --until "$1" --reason same) = "x is frozen for "*", until 2"*" XXX" ]] ||
		fail "--until '$1' does not say when it ends"
	status x .freeze.remaining_ms
}
within "in two hours" 3600000 7200100 "$(until_of "$(date -d '2 hours' +%T)")"
within "an hour ago, tomorrow" 79200000 82800100 "$(until_of "$(date -d '1 hour ago' +%T)")"
within "with a date" 169200000 172800100 "$(until_of "$(date -d '48 hours' +%FT%T)")"
within "with a zone" 3600000 7200100 "$(until_of "$(date -u -d '2 hours' +%FT%TZ)")"
within "with an offset" 3600000 7200100 "$(until_of "$(TZ=YYY+3 date -d '2 hours' +%FT%T%:z)")"
within "tomorrow" 1 86400100 "$(until_of tomorrow)"
weekday() {
	LC_ALL=C date -d "$1" "+%A${2-}" | tr '[:upper:]' '[:lower:]'
}
within "a weekday" 86400000 259200100 "$(until_of "$(weekday '3 days')")"
within "a weekday and a time to come" 3600000 7200100 "$(until_of "$(weekday '2 hours' ' %T')")"
within "a weekday and a time gone by" 597600000 601200100 "$(until_of "$(weekday '1 hour ago' ' %T')")"
for bad in '' month 10m 25:00 yesterday 2020-01-01 2999-01-01 '18:00 or so'; do
	"$LOKT" freeze x --until "$bad" 2>"$T/out"
	same "--until '$bad'" 64 $?
done
"$LOKT" freeze x --until 18:00 --ttl 1h 2>"$T/out"
same "until, and for how long" 64 $?
unset TZ
check "lifted" "$LOKT" unfreeze x

# A duration behind the name, and a reason, which all are told whom the freeze stops.
same "the time as a word" "x is frozen for 20 min" "$("$LOKT" freeze x 20m --reason "5s for new disks")"
within "as the mount has it" 1190000 1200000 "$(status x .freeze.remaining_ms)"
same "the reason" "5s for new disks" "$(status x .freeze.reason)"
for command in "guard x -- true" "guard x --try -- true" "lock x" "why x" "status x" status; do
	# shellcheck disable=SC2086
	"$LOKT" $command >"$T/out" 2>&1
	check "lokt $command says why" grep -q "frozen by [^ ]* (5s for new disks), thaws in" "$T/out"
done
check "audit too" grep -q "freeze .*5s for new disks" <("$LOKT" audit)
check "lifted" "$LOKT" unfreeze x
check "by the mount's default, with a reason" "$LOKT" freeze x --reason other
same "the default" 600000 "$(status x .freeze.ttl_ms)"
same "the reason" other "$(status x .freeze.reason)"
check "lifted" "$LOKT" unfreeze x

# Once it is declared, `all` is a name like any other.
code 1 freeze all 1m
: >"$M/declared/all"
code 0 freeze all 1m
expect 'open EBUSY' "open:rw:$L/all"
expect 'open OK' "open:rw:$L/y"
check "lifted" "$LOKT" unfreeze all

same "all of it" "the whole mount is frozen for 1 min" "$("$LOKT" freeze @all --ttl 60s | sed 's/60 s/1 min/')"
expect 'open EBUSY' "open:rw:$L/y"
"$LOKT" guard y -- true 2>"$T/out"
same "frozen" 2 $?
check "says so" grep -q "y is frozen by .*the whole mount is" "$T/out"
check "status too" grep -q "^the whole mount is frozen by" <("$LOKT" status)
check "lifted" "$LOKT" unfreeze @all

for bad in "freeze" "freeze x y" "freeze x 0" "freeze x 10m --ttl 10m" "freeze x 10m new disks" \
	"freeze x --reason $(printf 'x%.0s' {1..128})" "freeze x --ttl 0" "freeze x --ttl none" "freeze @none" "unfreeze" \
	"unfreeze a/b"; do
	# shellcheck disable=SC2086
	"$LOKT" $bad >"$T/out" 2>&1
	same "usage: lokt $bad" 64 $?
done

# Not yours: neither the mount's owner, nor the holder's user, nor who froze it.
if [ "$(id -u)" = 0 ] && command -v setpriv >/dev/null; then
	other() {
		setpriv --reuid=65534 --regid=65534 --clear-groups "$@"
	}
	install -m 755 "$LOKT" "$T/lokt" # the build may be where another user cannot go
	other test -x "$T/lokt" || skip "another user cannot run $T/lokt"
	other "$T/lokt" freeze x --ttl 1s 2>"$T/out"
	same "freezing is not yours" 4 $?
	check "ours" "$LOKT" freeze x --ttl 1m
	other "$T/lokt" unfreeze x 2>"$T/out"
	same "unfreezing is not yours" 4 $?
fi
