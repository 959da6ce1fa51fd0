#!/usr/bin/env bash
# suites: checked first
# lokt prime: what it tells a coding agent is true.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

# lokt looks at every mount there is: at those of other tests too, which may stand still.
[ "$(id -u)" != 0 ] || own_mounts
lokt_start
mkdir "$T/bin" "$T/work"
ln -s "$LOKT" "$T/bin/lokt"
ln -s "$M" "$T/a mount"
PATH=$T/bin:$PATH
unset LOKT_MOUNT LOKT_OWNER LOKT_AGENT_ID
prime() {
	lokt prime --mount "$M" "$@"
}

# block: the commands in what is piped in.
block() {
	# shellcheck disable=SC2016 # the fence
	sed -n '/^```sh$/,/^```$/{/^```/d;p}'
}

# ---- the forms ----
prime >"$T/plain" || fail "nothing"
same "the default" "$(<"$T/plain")" "$(prime --format claude-md)"
same "one block of commands" 2 "$(grep -c '^```' "$T/plain")"
for format in claude-md cursorrules windsurfrules copilot clinerules aider; do
	prime --format $format >"$T/$format" || fail "no $format"
	check "$format is in the help" grep -q "^  $format " <(lokt prime --help)
	same "$format tells the same" "$(sed 1d "$T/plain")" "$(sed '0,/^#/d' "$T/$format")"
done
for format in claude-md copilot aider; do
	same "$format goes into a file that has its own title" "## Locks" "$(head -n 1 "$T/$format")"
done
same "clinerules is a file" "# Locks" "$(head -n 1 "$T/clinerules")"
same "cursorrules has its front matter" "--- alwaysApply: true --- # Locks" \
	"$(sed -n '1p;/^alwaysApply/p;5,${/^---/p;/^#/{p;q}}' "$T/cursorrules" | xargs)"
same "windsurfrules too" "--- trigger: always_on --- # Locks" "$(sed '/^#/q' "$T/windsurfrules" | xargs)"
check "short enough for every tool" [ "$(wc -c <"$T/plain")" -lt 6000 ]

# ---- where the mount is ----
check "the one that is meant" grep -q "LOKT_MOUNT=$M$" "$T/plain"
check "by the variable" grep -q "LOKT_MOUNT=/some/where$" <(LOKT_MOUNT=/some/where lokt prime)
check "from wherever one works" grep -q "LOKT_MOUNT=$T/m$" <(lokt prime --mount m)
check "by what is mounted, or where it usually is" grep -Eq "LOKT_MOUNT=/" <(lokt prime 2>/dev/null)

# ---- worktrees of a repository share the lock, and other repositories have their own ----
if command -v git >/dev/null; then
	name_in() {
		(cd "$1" && prime) | sed -n 's/^lokt why \([^ ]*\).*/\1/p'
	}
	for repository in one/app two/app; do
		check "a repository" git init -q "$T/$repository"
	done
	check "a commit" git -C one/app -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m first
	check "a worktree" git -C one/app worktree add -q "$T/tree"
	mkdir tree/below
	[[ $(name_in one/app) = checkout-app-?????????? ]] || fail "the name is $(name_in one/app)"
	same "the name in a worktree" "$(name_in one/app)" "$(name_in tree/below)"
	[ "$(name_in one/app)" != "$(name_in two/app)" ] || fail "two repositories share a lock"
fi

# ---- every command works, in the order of the text ----
cd "$T/work" || exit 1
cat >deploy.sh <<-'END'
	#!/bin/sh
	echo "$LOKT_TOKEN" >>tokens
END
chmod +x deploy.sh
same "the commands" 7 "$(block <"$T/plain" | grep -c '^[^#]*$')"
for form in plain cursorrules; do
	block <"$T/$form" >commands
	bash -eu commands >said 2>&1 || fail "the commands of $form: $(<said)"
done
lokt prime --mount "$T/a mount" | block >commands
bash -eu commands >said 2>&1 || fail "with a blank in the mount's name: $(<said)"
same "the guarded one ran under the lock each time" 3 "$(wc -l <tokens)"
same "each run has an id of its own" 3 "$(events '.name == "checkout"' -r | jq -r .owner | sort -u | grep -c '^agent-[0-9a-f]\{8\}$')"
same "holds and leases" "3 3" "$(count '.event == "acquire" and .kind == "open"') $(
	count '.event == "acquire" and .kind == "lease"')"
same "each has a reason" 6 "$(count '.event == "reason"')"
check "all given back" state_is checkout free
check "the text names a command" grep -q '`lokt [a-z]' "$T/plain"
for command in $(grep -o '`lokt [a-z]*' "$T/plain" | cut -d' ' -f2 | sort -u); do
	check "lokt $command is a command" lokt "$command" --help
done
check "the advice for a server" grep -q 'Add `--close`' "$T/plain"
check "a server" env LOKT_MOUNT="$M" sh -c "$(sed -n '/^lokt guard/s,-- ./deploy.sh,--close -- sh -c "sleep 900 >\&- 2>\&- \&",p' commands)"
wait_until 5 state_is checkout free || fail "the server keeps the lock"
check "two at once" lokt guard --mount "$M" a+b -- true

# ---- two agents read the same file; each command has a shell of its own, which forgets variables ----
# agent_step ID WORD: the command of the text with this word, with the id written into it.
agent_step() {
	local command
	command=$(block <"$T/plain" | grep "^$2")
	env -u LOKT_AGENT_ID LOKT_MOUNT="$M" bash -c "${command//\$LOKT_AGENT_ID/$1}" >said 2>&1
}
agent_begins() {
	bash -c "$(block <"$T/plain" | head -n 2)"
}
one=$(agent_begins)
two=$(agent_begins)
[ "$one" != "$two" ] || fail "two agents are both $one"
check "one takes it" agent_step "$one" "lokt lock"
agent_step "$two" "lokt unlock"
code=$?
same "the other cannot end it" 4 $code
refute "nor is it told how" grep -q -e "--owner" said
refute "nor renew it" agent_step "$two" "echo 10m"
check "one renews it" agent_step "$one" "echo 10m"
refute "an agent that forgot its id ends nothing" agent_step "" "lokt unlock"
refute "and takes nothing" agent_step "" "lokt lock"
same "held" "$one" "$(status checkout .holder.owner)"
check "one gives it back" agent_step "$one" "lokt unlock"

# ---- the errors mean what it says ----
export LOKT_MOUNT=$M LOKT_AGENT_ID=agent-1
renew=$(grep '^echo 10m' commands)
ends() {
	local code
	"${@:2}" >said 2>&1
	code=$?
	same "${*:2}, which says: $(<said)" "$1" $code
}
ends 3 lokt unlock checkout
refute "nothing to renew" bash -c "$renew"
check "says so" grep -q 'No such file' <(bash -c "$renew" 2>&1)
check "taken" lokt lock checkout --ttl 1m
check "renewed" bash -c "$renew"
same "for so long" 600000 "$(status checkout .holder.ttl_ms)"
check "given back" lokt unlock checkout
check "another agent" env LOKT_AGENT_ID=agent-2 lokt lock checkout --ttl 1m
ends 2 lokt why checkout
ends 2 lokt lock checkout --ttl 1m
check "names it" grep -q agent-2 said
guarded=$(sed -n '/^lokt guard/{s/--timeout 5m/--timeout 100ms/; s,./deploy.sh,"$@",p}' commands)
ends 75 sh -ec "$guarded" - ./deploy.sh
check "Lokt's message" grep -q '^lokt: .*agent-2' said
ends 4 lokt unlock checkout
check "says so" grep -q 'Operation not permitted' <(bash -c "$renew" 2>&1)
check "given back" env LOKT_AGENT_ID=agent-2 lokt unlock checkout
for code in 1 2; do
	ends $code sh -ec "$guarded" - sh -c "exit $code"
	same "Lokt's message when the command fails" "" "$(<said)"
done
check "frozen" lokt freeze checkout --ttl 1m
ends 75 sh -ec "$guarded" - ./deploy.sh
ends 2 lokt lock checkout --ttl 1m

# ---- a script stops where a command fails ----
# stops WHEN: a shell without -e runs nothing after any command that takes, renews or releases the lock.
stops() {
	local command
	while read -r command; do
		printf '%s\necho unlocked >continued\n' "${command/--timeout 5m/--timeout 10ms}" >script
		refute "$1: $command" sh script
		refute "$1, the script continues after $command" test -e continued
	done < <(block <"$T/plain" | grep -v '^#' | tail -n +4)
}
stops "when it is frozen"

# ---- refusals ----
ends 64 lokt prime --format nothing
ends 64 lokt prime extra
lokt_slay
stops "on a dead mount"
ends 1 sh -ec "$guarded" - ./deploy.sh
check "Lokt's message on a dead mount" grep -q '^lokt: ' said
