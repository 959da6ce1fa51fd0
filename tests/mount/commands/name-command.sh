#!/usr/bin/env bash
# suites: checked first
# lokt name always makes the same lock name from a text, leaves a valid name unchanged, and needs no mount.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

export LOKT_MOUNT=$T/nowhere
while IFS='|' read -r name text; do
	same "the name of '$text'" "$name" "$("$LOKT" name "$text")"
	same "the name of that name" "$name" "$("$LOKT" name -- "$name")"
done < <(grep -v '|$' "$lib_tree/tests/promises/formats/names-1.txt") # the sample also has the empty text
same "bytes that are no text" "a-b-$(printf 'a\n\377b' | sha256sum | cut -c -10)" "$("$LOKT" name $'a\n\377b')"
code 64 name
code 64 name my job
code 64 name -- ''
code 64 name ''
told "TEXT is empty"
code 64 guard "$("$LOKT" name '' 2>/dev/null)" -- true

# Values that are the names of the new commands keep their meaning.
lokt_start
export LOKT_MOUNT=$M
for word in name mount unmount; do
	code 0 --owner $word lock $word 1m
	code 0 --owner $word renew $word
	same "the label" $word "$(status $word .holder.owner)"
done

# So do lines of lock that look like those of guard.
code 0 lock a 10m --owner -c --wait
code 0 lock b 1 -- hour
same "the TTL" 3600000 "$(status b .holder.ttl_ms)"

# Text as people type it comes back unchanged. An override of the direction does not reach a terminal.
reason=$'Don’t — “db”… می\xe2\x80\x8cشود 👩\xe2\x80\x8d💻'
code 0 freeze deploy 1h --reason "$reason"
same "the reason" "$reason" "$(status deploy .freeze.reason)"
code 2 guard deploy -- true
told "$reason"
code 0 freeze deploy 1h --reason $'\xe2\x80\xaelive'
code 2 guard deploy -- true
refute "an override is printed" grep -F $'\xe2\x80\xae' "$T/said"
# Nor does a line separator or an isolate, which come along with pasted text. Each shows as one question mark.
code 0 freeze pasted 1h --reason $'née\xe2\x80\xa8\xe2\x81\xa6fix'
for command in status audit; do
	code 0 $command pasted
	told "née??fix"
done
# Latin-1 stays readable, and so do emoji with joiners.
code 0 freeze latin 1h --reason $'f\xfcr M\xfcller\x9b, 👩‍💻'
for command in status audit; do
	code 0 $command latin
	told "für Müller?, 👩‍💻"
done
: >"$M/files/Ada’s.lock"
code 0 audit "files/Ada’s.lock"
told "files/Ada’s.lock"
