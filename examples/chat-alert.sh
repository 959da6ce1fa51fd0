#!/bin/sh
# Sends a message whenever the names of the jobs in trouble change, or the exit code of `lokt jobs --trouble`.
#
#	chat-alert.sh HOOK FILE text       posts JSON to a hook of Slack or Mattermost
#	chat-alert.sh HOOK FILE content    posts JSON to a hook of Discord
#	chat-alert.sh - FILE               prints the message, so that cron mails it
#	chat-alert.sh HOOK FILE            posts only the names and the exit code, as in "backup exit=2"
#
# HOOK is a file whose first line is the webhook's URL. You may give the URL itself instead, but then ps shows it to all users.
# FILE records what was last delivered. So a hook that fails or hangs is tried again at the next start.
usage() {
	echo "usage: chat-alert.sh HOOK-FILE|URL|- FILE [text|content]" >&2
	exit 64
}

[ $# = 2 ] || [ $# = 3 ] || usage
url=$1 sent=$2 key=${3-}
case $key in *[!A-Za-z0-9_]*) usage ;; esac
command -v lokt >/dev/null || { echo "chat-alert.sh: lokt is not found; set PATH in the crontab" >&2 && exit 1; }

# No URL begins with a dot or a slash, so such an argument names a file even if that file is missing.
if { [ "$1" != - ] && [ -f "$1" ]; } || [ "${1#[./]}" != "$1" ]; then
	url=$(head -n 1 -- "$1" | tr -d '[:space:]')
	[ -n "$url" ] || { echo "chat-alert.sh: cannot read a URL from $1; put your webhook's URL on its first line" >&2 && exit 1; }
fi

headline() {
	case $code in
	0) echo "Lokt on $(uname -n): no job is in trouble." ;;
	2) echo "Lokt on $(uname -n): these jobs are in trouble. Run lokt why NAME there for the cause." ;;
	*) echo "Lokt on $(uname -n) cannot tell whether a job is in trouble (exit $code). Run lokt jobs --trouble there." ;;
	esac
}

# Prints the columns JOB, STATE and NOW of each row. At least two blanks separate the columns. The column RUNS may be empty,
# which makes LAST OK the third field.
rows() {
	printf '%s\n' "$board" | awk -F '  +' 'NR > 1 {
		first = $3 ~ /never|[0-9]/ ? 4 : 5
		now = $first
		for (i = first + 1; i <= NF; i++) now = now " " $i
		print $1 ": " $2 (now == "" ? "" : " (" now ")")
	}'
}

# The column NOW may contain other users' text. A code block turns off Markdown, and replacing @ and < with look-alikes prevents
# mentions. The rows are limited to 1,700 bytes, since Discord accepts only 2,000 characters.
rows_for_chat() {
	rows | sed "s/\`/'/g; s/@/＠/g; s/</‹/g" | LC_ALL=C awk '
		NR == 1 { print "```" }
		(bytes += length($0) + 1) <= 1700 { print; next }
		{ more++ }
		END {
			if (more) print "and " more " more"
			if (NR) print "```"
		}'
}

# lokt prints no control characters, so only backslashes, quotes and line ends need an escape.
json_escape() {
	sed 's/[\\"]/\\&/g; $!s/$/\\n/' | tr -d '\n'
}

# post BODY [CURL-OPTION…]: curl reads the URL from its standard input, because ps would show an argument.
post() {
	printf 'url = "%s"\n' "$(printf '%s\n' "$url" | json_escape)" | curl -fsS -o /dev/null -d "$@" --max-time 20 --config -
}

deliver() {
	if [ "$url" = - ]; then
		headline && rows
	elif [ -n "$key" ]; then
		text=$({ headline && rows_for_chat; } | json_escape)
		# An HTTP redirect does not deliver the message, so these options make curl fail on one.
		post "{\"$key\":\"$text\"}" -H 'Content-Type: application/json' --location --max-redirs 0
	else
		post "$summary"
	fi
}

board=$(lokt jobs --trouble 2>/dev/null)
code=$?
# Only the first column counts, since the times in the others change with each run.
names=$(printf '%s\n' "$board" | sed '1d; s/  .*//' | sort | paste -sd ' ')
summary="${names:+$names }exit=$code"

[ "$summary" != "$(cat "$sent" 2>/dev/null)" ] || exit 0
deliver && printf '%s\n' "$summary" >"$sent"
