# shellcheck shell=bash disable=SC2016
# Takes the shell idioms out of the pages and the examples. An idiom is a recipe that takes a lock, with the word `job`
# in place of its work. Source this after lib.sh.
#
#	${idioms[N]}    the text of an idiom
#	${origins[N]}   the file that teaches it

lib_descriptor='exec [0-9][<>]+[^ `]*/|flock( -[a-z]+)* [0-9]|[^ `] [0-9][<>]+[^ `]*locks/'
lib_acquires="$lib_descriptor|flock .*/|lokt (guard|lock|freeze|renew|exists) |renew >&"
lib_acquires+='|(>|mkdir )[^ ]*/(freezes|run)/|(> *|=)[^ ]*leases/'
idioms=() origins=()

# idiom_add ORIGIN TEXT: adds an idiom. If it has no work, `job` follows the line that takes its lease, or else its end.
# The work of a move to another mount is all from its export to its import, which move-recipes.sh runs.
idiom_add() {
	local text
	text=$(sed -E "s,^([0-9*/-]+ +){5},,; s,^ExecStart=,,; s,^\[ .*date .* && ,,
		s,[^ ]*/bin/lokt,lokt,; s,^sudo ,,; s, +# .*,,; s,(~/\.local)?/mnt/lokt,$M,g
		s,(\./|/srv/)[a-z.]+|\.\.\.|\bJOB\b|systemctl [a-z]+|make$|echo (it works|my turn)|sleep [0-9]+,job,g; s, --mount ~/trial,,
		/^ +lokt export /,/^ +lokt import /c job &&" <<<"$2")
	if [[ ! $text =~ (^|[[:space:]\'])job($|[[:space:]\'\;]) ]]; then
		if [[ $text = *leases/* ]]; then text=$(sed '0,/>.*/s//&\njob/' <<<"$text"); else text+=$'\njob'; fi
	fi
	idioms+=("$text") origins+=("$1")
}

# lib_statements ORIGIN: adds each statement of its input that takes a lock. The recipe of a lease lasts until its rm, or
# until the line ``` that ends its block. A block that begins with #! is one script, which runs in a subshell.
lib_statements() {
	local line text=
	while IFS= read -r line; do
		if [ "$line" = '#!/bin/sh' ]; then
			while IFS= read -r line && [ "$line" != '```' ]; do text+=$line$'\n'; done
			text="("$'\n'"$text)"
		elif [ "$line" != '```' ]; then
			[[ ! $line =~ ^\ *(#|$) ]] || continue
			text+=${text:+$'\n'}$line
			[[ $text != *leases/* || $text = *'rm '* ]] && bash -n <<<"$text" 2>/dev/null || continue
		fi
		# Two recipes take no lock of Lokt's: the question of who leads, and the job that frees a full disk.
		# The way back to the last release has no job either, and going-back.sh runs it. Nor has a reservation by hand.
		[[ ! $text =~ $lib_acquires || $text =~ exists\ scheduler|/run/free-disk|lokt\.options|2h\ demo ]] || idiom_add "$1" "$text"
		text=
	done
}

# lib_blocks PAGE: prints its blocks of code, except for transcripts, other languages and lines for containers. A unit's
# ExecStartPre= is joined to its ExecStart=, which systemd runs only after a success.
lib_blocks() {
	awk '/^ *```/ { inside = !inside; other = /python|ruby|js|yaml/; if (!inside) print "```"; next }
		sub(/^ExecStartPre=/, "") { before = $0 " && "; next } before && sub(/^ExecStart=lokt/, "lokt") { $0 = before $0; before = "" }
		/^\$ |^(podman|docker|kubectl) / { other = 1 } inside && !other' "$1"
}

# lib_transcripts PAGE: prints each different command of a transcript that has a job.
lib_transcripts() {
	sed -nE 's/ &$//; s,^\$ ((.* )?(\./|/srv/).*|.* [0-9][<>].*),\1,p' "$1" | sort -u
}

# idioms_of_page PAGE: adds those in the blocks, transcripts and sentences of a Markdown file.
idioms_of_page() {
	local line spans='`[^`]+`' prose
	lib_statements "$1" < <(lib_blocks "$1")
	while IFS= read -r line; do
		idiom_add "$1" "$line"
	done < <(lib_transcripts "$1")
	prose=$(awk '/^ *```/ { inside = !inside; next } !inside' "$1")
	while IFS= read -r line; do
		idiom_add "$1" "${line:1:-1}"
	done < <(grep -oE "$spans" <<<"$prose" | grep -E "$lib_descriptor" | sort -u)
	same "$1: code that is not marked as such" "" "$(sed -E "s/$spans//g" <<<"$prose" | grep -E "$lib_descriptor")"
}

# idioms_of_text FILE: adds those in the indented lines of a plain text.
idioms_of_text() {
	lib_statements "$1" < <(sed 's/^[^ ].*/```/; s/^ *//' "$1")
}

# idioms_of_script FILE: adds single lines of a script, since readers copy them without its `set -e`.
idioms_of_script() {
	local line
	while read -r line; do
		idiom_add "$1" "$line"
	done < <(grep -E "^[[:space:]]*($lib_descriptor|echo .*>.*/freezes/)" "$1")
}
