# shellcheck shell=bash
# For the tests of locks on files. Source lib.sh of the harness first.
need jq python3

# stories NAME: runs the stories of NAME.py in this folder, and the commands that they pass to shell(); see harness.py.
# LOKT_STORY, a regular expression, selects some of them by name.
stories() {
	local command pid
	mkfifo "$T/asked" "$T/answered"
	T=$T python3 -BS "${lib_self%/*}/file-locks/$1.py" 3>"$T/asked" 4<"$T/answered" &
	pid=$!
	while read -ru 3 command; do
		eval "$command" 3<&- 4>&-
		echo $? >&4
	done 3<"$T/asked" 4>"$T/answered"
	wait $pid || fail "the stories of $1.py"
	rm "$T/asked" "$T/answered"
}

# remount [OPTIONS]: replaces the daemon with one that has these options.
remount() {
	lokt_started
	lokt_stop
	lokt_start "$@"
}
