# shellcheck shell=bash disable=SC2207 # candidates are words
# Completion of lokt(1) and loktfs(8) for bash. Commands, flags and options are those that --help
# lists, names are those that the mount has in use or remembers.

# _lokt_help ARG…: the help of the program that is being typed.
_lokt_help() {
	"${COMP_WORDS[0]/#\~/$HOME}" "$@" --help 2>/dev/null
}

# _lokt_list DIR: what DIR of the mount lists; the mount is --mount, LOKT_MOUNT or the first.
_lokt_list() {
	local i mount=${LOKT_MOUNT-}
	for ((i = 1; i < COMP_CWORD - 1; i++)); do
		[[ ${COMP_WORDS[i]} = --mount ]] || continue
		mount=${COMP_WORDS[i + 1]}
		[[ $mount != = ]] || mount=${COMP_WORDS[i + 2]}
	done
	[[ $mount ]] || mount=$(awk '$3 == "fuse.loktfs" && $1 != "lokt-private-demo" { print $2; exit }' /proc/self/mounts)
	mount=$(printf %b "${mount/#\~/$HOME}")
	timeout 1 ls -p -- "$mount/$1/" 2>/dev/null ||
		timeout 1 ls -p -- "$mount/../$1/" 2>/dev/null # it is a directory inside the mount
}

# The names that are in use or declared, and the jobs that the mount remembers.
_lokt_names() {
	{ _lokt_list locks; _lokt_list jobs; _lokt_list declared | sed 's/@.*//; /[*]/d'; } | sort -u
}

# _lokt_locks CURRENT [WORD]: names, and once their beginning is typed, paths.
_lokt_locks() {
	local cur=${1//\\/} entry
	case $cur in
	run/* | files/*)
		while IFS= read -r entry; do
			[[ ${cur%/*}/$entry != "$cur"* ]] || COMPREPLY+=("${cur%/*}/$entry")
		done < <(_lokt_list "${cur%/*}")
		compopt -o filenames 2>/dev/null
		;;
	*/*) compopt -o default 2>/dev/null ;;
	*) COMPREPLY=($(compgen -W "$(_lokt_names) ${2-} ${cur:+run/ files/}" -- "$cur")) ;;
	esac
	[[ ${COMPREPLY[0]-} != */ ]] || compopt -o nospace 2>/dev/null
}

# _lokt_frozen CURRENT: what is frozen. A path may have any bytes, so compgen -W must not expand it.
_lokt_frozen() {
	local entry
	while IFS= read -r entry; do
		entry=${entry//%2F//} entry=${entry//%25/%}
		[[ $entry != "${1//\\/}"* ]] || COMPREPLY+=("$entry")
	done < <(_lokt_list freezes | sed '/%2F/!s/@label=.*//' | sort -u)
	[[ ${COMPREPLY[*]} != *[/*]* ]] || compopt -o filenames 2>/dev/null
}

# _lokt_value KIND CURRENT: candidates for what the help calls KIND.
_lokt_value() {
	local words=
	case $1 in
	DIR) compopt -o filenames 2>/dev/null && COMPREPLY=($(compgen -d -- "$2")) ;;
	FILE) compopt -o filenames 2>/dev/null && COMPREPLY=($(compgen -f -- "$2")) ;;
	NAME) # in a group a+b, the part behind the last +
		COMPREPLY=($(compgen -P "${2%"${2##*+}"}" -W "$(_lokt_names)" -- "${2##*+}"))
		;;
	LOCK) _lokt_locks "$2" ;;
	USER) COMPREPLY=($(compgen -u -- "$2")) ;;
	GROUP) COMPREPLY=($(compgen -g -- "$2")) ;;
	DUR) words='10s 1m 10m 1h' ;;
	SLOTS) words='named none' ;;
	WHAT) words='kill term warn' ;;
	MODE) words='lokt nolock broken' ;;
	ORDER) words='scanline hilbert spiral' ;;
	SCENARIO) words='happy freeze crash timeout nolock corrupt all' ;;
	PICTURE) words='padlock noise' ;;
	VIEW) words='ledger picture' ;;
	FORMAT) words='claude-md cursorrules windsurfrules copilot clinerules aider' ;;
	esac
	[[ -z $words ]] || COMPREPLY=($(compgen -W "$words" -- "$2"))
}

# _lokt_operand COMMAND CURRENT: what may follow the command that is no flag.
_lokt_operand() {
	case $1 in
	freeze | wait) _lokt_locks "$2" @all ;;
	unfreeze) _lokt_frozen "$2" ;;
	demo) COMPREPLY=($(compgen -W 'mosaic playground' -- "$2")) ;;
	'demo playground') COMPREPLY=($(compgen -W 'start stop status clean bench passwords' -- "$2")) ;;
	audit) _lokt_locks "$2" verify ;;
	mount | unmount) _lokt_value DIR "$2" ;;
	'audit verify' | cron | import) _lokt_value FILE "$2" ;;
	jobs | declare) COMPREPLY=($(compgen -W "$(_lokt_names)" -- "$2")) ;;
	guard | run | lock | renew) _lokt_value NAME "$2" ;;
	unlock) if [[ $2 = *+* && $2 != */* ]]; then _lokt_value NAME "$2"; else _lokt_locks "$2"; fi ;;
	status | list | ls | queue | exists | why | stats | last) _lokt_locks "$2" ;;
	top) [[ $2 != */* ]] || _lokt_locks "$2" ;;
	esac
}

# _lokt_command: completes the command that `guard NAME --` runs, which begins at word $1.
_lokt_command() {
	if declare -F _command_offset >/dev/null; then
		_command_offset "$1"
	elif ((COMP_CWORD == $1)); then
		COMPREPLY=($(compgen -c -- "$2"))
	else
		compopt -o default 2>/dev/null
	fi
}

_lokt() {
	local cur=$2 before=$3 command=${COMP_WORDS[1]-} flags kind i
	COMPREPLY=()
	if ((COMP_CWORD == 1)); then
		flags='--help --version'
		[[ $cur = -* ]] || flags=$(_lokt_help | awk '/^  [a-z]/ { print $1 }')
		COMPREPLY=($(compgen -W "$flags" -- "$cur"))
		return
	fi
	for ((i = 2; i < COMP_CWORD; i++)); do
		[[ ${COMP_WORDS[i]} != -- ]] || { _lokt_command $((i + 1)) "$cur" && return; }
	done
	case $command:${COMP_WORDS[2]-} in
	demo:mosaic | demo:playground | audit:verify) ((COMP_CWORD > 2)) && command+=" ${COMP_WORDS[2]}" ;;
	esac
	[[ $command:${COMP_WORDS[3]-} = 'demo playground:bench' ]] && ((COMP_CWORD > 3)) && command+=' bench'
	if [[ $cur = = ]]; then # --flag=value comes in three words
		cur=
	elif [[ $before = = ]]; then
		before=${COMP_WORDS[COMP_CWORD - 2]}
	fi
	# shellcheck disable=SC2086 # a command and what follows it
	flags=$(_lokt_help $command | sed -n 's/^  -., /  /; s/^  --/--/p' |
		awk '{ print $1, $2 ~ /^[A-Z]+$/ ? $2 : "" }')
	kind=$(awk -v flag="$before" '$1 == flag { print $2 }' <<<"$flags")
	if [[ $kind = LABEL && $before != --owner ]]; then
		COMPREPLY=($(compgen -W "$(_lokt_list freezes | sed -n '/%2F/!s/.*@label=//p')" -- "$cur"))
	elif [[ $kind ]]; then
		_lokt_value "$kind" "$cur"
	elif [[ $cur = -* ]]; then
		COMPREPLY=($(compgen -W "$(awk '{ print $1 }' <<<"$flags")" -- "$cur"))
	else
		_lokt_operand "$command" "$cur"
	fi
}

# The options of loktfs -o are a list with commas, of which the last is completed.
_loktfs() {
	local cur=${2#=} before=${COMP_LINE:0:COMP_POINT} last options
	COMPREPLY=()
	last=${before##*[[:space:]]} last=${last##*,} # state=/va comes in three words
	if [[ $before =~ [[:space:]]-o[[:space:]]*[^[:space:]]*$ && $last != *=* ]]; then
		options=$(_lokt_help | sed -nE 's/^  ([a-z_]+=?).*/\1/p')
		options+=$'\n'$(_lokt_help | sed -nE 's/.*,( with )?([a-z_]+=)FILE.*/\2/p')
		compopt -o nospace 2>/dev/null
		COMPREPLY=($(compgen -P "${cur%"${cur##*,}"}" -W "$options" -- "${cur##*,}"))
	elif [[ $cur = -* ]]; then
		options=$(_lokt_help | sed -nE 's/^ +(-.)?,? *(--[a-z]+)? .*/\1 \2/p')
		COMPREPLY=($(compgen -W "$options" -- "$cur"))
	elif [[ $last =~ ^(ca|cert|key|password_file)= ]]; then
		_lokt_value FILE "$cur"
	elif [[ $last = state=* || $last != *=* ]]; then
		_lokt_value DIR "$cur"
	fi
}

complete -F _lokt lokt
complete -F _loktfs loktfs
