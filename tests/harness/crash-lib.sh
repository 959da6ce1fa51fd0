# shellcheck shell=bash
# Fails a test for a crash, a sanitizer's report or an unknown command. lib.sh and strict source this file.
#
#	$LOKT_CRASHLOG   the folder with lokt-crashlog.so, which writes its files there; see crashlog.c
#
# A test that clears the environment must pass LD_PRELOAD on. One that preloads another library must add it to LD_PRELOAD.

# crashlog_begin FOLDER: creates FOLDER with lokt-crashlog.so in it. All programs started afterwards preload that library.
crashlog_begin() {
	local built=${LOKT_BUILD-}/lokt-crashlog.so library=$1/lokt-crashlog.so
	mkdir -m 777 "$1" && : >"$1/intended" || return
	if [ -f "$built" ]; then
		cp "$built" "$library"
	else
		${CC:-cc} -D_GNU_SOURCE -shared -fPIC -o "$library" "$(dirname "${BASH_SOURCE[0]}")"/helpers/{crashlog,hidden_accounts}.c
	fi && chmod 755 "$library" || return
	# For hidden_accounts.c. Other users read these files.
	stat -Lc "%d %i $EUID" /etc/passwd >"$1/passwd" && stat -Lc "%d %i ${GROUPS[*]}" /etc/group >"$1/group" &&
		chmod 644 "$1"/{passwd,group} || return
	export LOKT_CRASHLOG=$1 LD_PRELOAD=$library
	# UBSan must not halt a server. Its replacement would get the same request, and halt too.
	export UBSAN_OPTIONS=${UBSAN_OPTIONS-}:halt_on_error=0:print_stacktrace=1
}

# crash_send SIGNAL PID: crashes a program of Lokt on purpose. crashlog_check then ignores this signal for this process only.
crash_send() {
	echo "(pid $2) crashed: SIG$1 from another process" >>"$LOKT_CRASHLOG/intended"
	kill "-$1" "$2"
}

# crashlog_check: prints the first three reports, and fails if there are any.
crashlog_check() {
	local report found=0
	for report in "$LOKT_CRASHLOG"/report.*; do
		[ -e "$report" ] || continue
		grep -aE 'ERROR: \w+Sanitizer:|runtime error:|\) crashed: |: command not found$' "$report" |
			grep -qvFf "$LOKT_CRASHLOG/intended" || continue
		((found++ < 3)) || break
		echo "FAIL: process ${report##*.} has reported a fault:"
		head -n 60 "$report"
	done
	[ "$found" = 0 ]
}

# command_not_found_handle NAME…: bash calls it, so a misspelled assertion fails the test.
command_not_found_handle() {
	local line="${BASH_SOURCE[1]-}:${BASH_LINENO[0]}: $1: command not found"
	echo "$line" >>"$LOKT_CRASHLOG/report.$BASHPID"
	echo "$line" >&2
	return 127
}
