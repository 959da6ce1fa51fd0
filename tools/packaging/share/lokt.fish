# Completion of lokt(1) and loktfs(8) for fish. Commands, flags and options are those that --help
# lists, names are those that the mount has in use or remembers.

# What DIR of the mount lists; the mount is --mount, LOKT_MOUNT or the first.
function __lokt_list --argument-names dir
	set -l words (commandline -opc)
	set -l at (contains -i -- --mount $words)
	set -l mount $LOKT_MOUNT
	if set -q at[1]
		set mount $words[(math $at + 1)]
	else if test -z "$mount"
		set mount (string unescape -- (awk '$3 == "fuse.loktfs" && $1 != "lokt-private-demo" { print $2; exit }' /proc/self/mounts))
	end
	timeout 1 ls -p -- $mount/$dir/ 2>/dev/null
	or timeout 1 ls -p -- $mount/../$dir/ 2>/dev/null # it is a directory inside the mount
end

# The names that are in use or declared, and the jobs that the mount remembers.
function __lokt_known
	__lokt_list locks
	__lokt_list jobs
	__lokt_list declared | sed 's/@.*//; /[*]/d'
end

function __lokt_names
	set -l head (string match -r '.*\+' -- (commandline -ct)) # of a group a+b
	printf '%s\n' "$head"(__lokt_known)
end

# Names, and once their beginning is typed, paths.
function __lokt_locks
	set -l typed (string unescape -- (commandline -ct))
	switch "$typed"
		case 'run/*' 'files/*'
			set -l folder (string replace -r '/[^/]*$' '' -- $typed)
			printf '%s\n' $folder/(__lokt_list $folder)
		case '*/*'
			__lokt_value FILE
		case '*'
			__lokt_known
			test -z "$typed"; or printf '%s\n' run/ files/
	end
end

# Candidates for what the help calls KIND.
function __lokt_value --argument-names kind
	switch $kind
		case DIR
			__fish_complete_directories (commandline -ct)
		case FILE
			__fish_complete_path (commandline -ct)
		case NAME
			__lokt_names
		case LOCK
			__lokt_locks
		case USER
			__fish_complete_users
		case GROUP
			__fish_complete_groups
		case DUR
			string split ' ' '10s 1m 10m 1h'
		case SLOTS
			string split ' ' 'named none'
		case WHAT
			string split ' ' 'kill term warn'
		case MODE
			string split ' ' 'lokt nolock broken'
		case ORDER
			string split ' ' 'scanline hilbert spiral'
		case SCENARIO
			string split ' ' 'happy freeze crash timeout nolock corrupt all'
		case PICTURE
			string split ' ' 'padlock noise'
		case VIEW
			string split ' ' 'ledger picture'
		case FORMAT
			string split ' ' 'claude-md cursorrules windsurfrules copilot clinerules aider'
	end
end

# What may follow the command that is no flag.
function __lokt_operand --argument-names command
	switch $command
		case freeze wait
			__lokt_locks
			echo @all
		case unfreeze
			__lokt_list freezes | string replace -r '^([^%]*)@label=.*' '$1' | string replace -a %2F / | string replace -a %25 %
		case demo
			string split ' ' 'mosaic playground'
		case 'demo playground'
			string split ' ' 'start stop status clean bench passwords'
		case audit
			echo verify
			__lokt_locks
		case mount unmount
			__lokt_value DIR
		case 'audit verify' cron import
			__lokt_value FILE
		case jobs declare
			__lokt_known
		case guard run lock renew
			__lokt_names
		case unlock
			if string match -qr '^[^/]*\+[^/]*$' -- (commandline -ct)
				__lokt_names
			else
				__lokt_locks
			end
		case status list ls queue exists why stats last
			__lokt_locks
		case top
			__lokt_locks | string match '*/*'
	end
end

# Everything behind `lokt`.
function __lokt_candidates
	set -l words (commandline -opc)
	set -l command $words[2]
	if not set -q words[2]
		$words[1] --help | string replace -rf '^  ([a-z]+) +' '$1\t'
		return
	end
	if contains "$words[2..3]" 'demo mosaic' 'demo playground' 'audit verify'
		set command $words[2..3]
	end
	test "$words[2..4]" = 'demo playground bench'; and set command $words[2..4]
	set -l flags ($words[1] $command --help 2>/dev/null | string replace -rf -- '^  (-., )?--' --)
	set -l kind (string replace -rf "^$words[-1] ([A-Z]+) .*" '$1' -- $flags)
	if test "$kind" = LABEL; and test "$words[-1]" != --owner
		__lokt_list freezes | string replace -rf '^[^%]*@label=' ''
	else if set -q kind[1]
		__lokt_value $kind
	else if string match -q -- '-*' (commandline -ct)
		string replace -r '^(--[a-z-]+)(?: [A-Z]+)? +' '$1\t' -- $flags
	else
		__lokt_operand "$command"
	end
end

# The options of loktfs -o.
function __loktfs_options
	loktfs --help |
		sed -E 's/^(  cert=FILE),(key=FILE)(.*)/\1\3\n  \2\3/; s/, with ([a-z_]+=FILE)/\n  \1  the password/' |
		string replace -rf '^  ([a-z_]+=?)[A-Z]* +' '$1\t'
end

complete -c lokt -n __fish_use_subcommand -l help -d 'print help'
complete -c lokt -n __fish_use_subcommand -l version -d 'print the version'
complete -c lokt -f -n 'not contains -- -- (commandline -opc)' -a '(__lokt_candidates)'
complete -c lokt -f -n 'contains -- -- (commandline -opc)' \
	-a '(__fish_complete_subcommand --fcs-skip=(contains -i -- -- (commandline -opc)))'

complete -c loktfs -f -a '(__fish_complete_directories (commandline -ct))'
complete -c loktfs -s f -l foreground -d 'stay in the foreground'
complete -c loktfs -s d -l debug -d 'stay in the foreground and print every request'
complete -c loktfs -l upgrade -d 'replace the loktfs of a mount while it is in use'
complete -c loktfs -l options -d 'print the options last used at this mount point'
complete -c loktfs -s h -l help -d 'print help'
complete -c loktfs -s V -l version -d 'print the version'
complete -c loktfs -s o -x -d 'mount options' -a '(__fish_append , (__loktfs_options))'
