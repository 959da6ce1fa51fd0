#!/usr/bin/env bash
# suites: checked
# When the user directory (such as LDAP) does not answer, only the users whose names must come from it have to wait.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh"
others_ready

# people LINE…: what the directory says from here on; see people.c.
people() {
	printf '%s\n' "$@" >"$T/people.new"
	mv "$T/people.new" "$T/people"
}

with_library people
people "$ada -" "$bob bob"
lokt_start allow_other

# ---- ada waits, nobody else does ----
others_are "$ada"
take first x
take second x
take gives_up x
wait_until 5 test -e "$T/people.$ada" || fail "nobody looks up ada's name"
others_are "$bob"
hold other y
same "bob has his name" bob "$(status y .holder.owner)"
let_go "$other"
lib_as=()
hold mine x
same "ada is not answered" "" "$(said "$first")"

# ---- a signal ends the wait for the name ----
kill -KILL "$gives_up"
wait_until 5 lib_dead "$gives_up" || fail "a process that waits for its user's name cannot be killed"

# ---- but Ctrl-Z and fg do not fail a call about an ordinary file ----
others_are "$ada"
"${lib_as[@]}" mkdir "$M/files/made" &
maker=$!
lib_as=()
wait_until 5 as "$ada" grep -q 'request_wait\|fuse' "/proc/$maker/wchan" || fail "mkdir does not wait"
"$TRY" "settle:$M"
kill -STOP "$maker" && kill -CONT "$maker"
"$TRY" "settle:$M"

# ---- the next server goes on with it ----
asked=$(now_ms)
lokt_die
others_are "$bob"
hold other y
let_go "$other"
same "ada is still not answered" "" "$(said "$first")"

# ---- the directory answers ----
people "$ada ada" "$bob bob"
wait "$maker" || fail "mkdir has failed"
wait_until 5 lib_waits "$first" x || fail "ada does not wait: $(said "$first")"
wait_until 5 lib_waits "$second" x || fail "ada does not wait: $(said "$second")"
names=$(status x '[.waiters[].owner] | join(" ")')
# On a slow machine the server may have stopped waiting for the name, which takes five seconds.
[ "$names" = "ada ada" ] || (($(now_ms) - asked >= 5000)) || fail "ada waits as $names"
let_go "$mine"
wait_until 5 state_is x held || fail "nobody has it"
kill -USR1 "$first" "$second"
wait "$first" "$second"
same "each had it" 2 "$(count '.event == "acquire" and .name == "x" and .uid == $u' --argjson u "$ada")"

# ---- a name that was known is known to the next server, so nobody loses a place ----
lib_as=()
hold mine x
others_are "$ada"
queue first x
others_are "$bob"
queue second x
lokt_die
same "in order" "ada bob" "$(status x '[.waiters[].owner] | join(" ")')"
let_go "$mine" "$first" "$second"

# ---- a directory that never answers: the number, until there is a name ----
people "$carol -"
others_are "$carol"
take slow z
wait_until 30 grep -q '^open OK' "${lib_out[$slow]}" || fail "carol waits for ever"
same "under her number" "$carol" "$(status z .holder.owner)"
let_go "$slow"
people "$carol carol"
has_name() {
	as "$carol" "$TRY" "open:rw:$L/z" close && happened '.event == "acquire" and .owner == "carol"'
}
wait_until 5 has_name || fail "a name that comes late is not taken"

# ---- a name in UTF-8, in the status, in the log, and read from it by the next server ----
people "$bob jürgen"
lokt_die
others_are "$bob"
hold other u
same "in the status" jürgen "$(status u .holder.owner)"
same "in the log" jürgen "$(events '.event == "acquire" and .name == "u"' | jq -r .owner)"
lokt_die
same "after a restart" jürgen "$(status u .holder.owner)"
let_go "$other"
