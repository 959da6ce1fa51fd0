#!/usr/bin/env bash
# suites: once first
# The manual has each command, flag and option that the programs offer, and no other.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

# lacking WORDS OTHERS: prints those of the words that are not among the others. Both have a word a line.
lacking() {
	[ -n "$1" ] || echo "(found no word to look for)"
	comm -23 <(sort -u <<<"$1") <(sort -u <<<"$2") | xargs
}

# flags: copies each flag in its input to a line.
flags() {
	grep -oE -e '(^|[^[:alnum:]-])(--[a-z][a-z-]*|-[a-zA-Z]\b)' | sed 's/^[^-]//'
}

# help_flags PROGRAM ARGUMENT…: the flags that its help lists, with the other names that their rows give.
help_flags() {
	"$@" --help | grep -oE '^ {2,6}(-[a-zA-Z]\b(, )?)?(--[a-z-]+)?|\(also: .*\)' | flags
}

# items PAGE HEADING: the section's list items, each up to the colon before its explanation.
items() {
	"$MANUAL" text "$@" | sed -n 's/: .*//; s/^- //p'
}

# options: copies each option in a list such as "ttl=DUR, bg" to a line.
options() {
	tr , '\n' | sed -nE 's/^ *([a-z_]+).*/\1/p'
}

# Three flags are described once for all commands.
general=$'-h\n--help\n--mount\n--json'
same "general flags that lokt.1 lacks" "" "$(lacking "$general" "$("$MANUAL" text lokt.1 USAGE | flags)")"

# described COMMAND PAGE HEADING: the section has each flag of the command's help, and lists no other.
described() {
	local offered listed
	# shellcheck disable=SC2086 # words
	offered=$(help_flags "$LOKT" $1)
	same "flags that $2 lacks under '$3'" "" "$(lacking "$offered" "$general"$'\n'"$("$MANUAL" text "$2" "$3" | flags)")"
	listed=$(items "$2" "$3" | grep -e '^-' | flags)
	[ -z "$listed" ] || same "flags that the help of 'lokt $1' lacks" "" "$(lacking "$listed" "$offered")"
}

# Each command has a heading, and a line in the list at the top, in the same order.
mapfile -t commands < <("$LOKT" --help | awk '/^  [a-z]/ && $1 != "version" { print $1 }')
within "the commands in the help" 10 100 ${#commands[@]}
headings=$("$MANUAL" text lokt.1 COMMANDS | sed -n 's/^### lokt //p')
same "the headings of commands" "$(printf '%s\n' "${commands[@]}" "audit verify" | sort)" "$(sort <<<"$headings")"
same "the list of commands" "$headings" "$("$MANUAL" table lokt.1 DESCRIPTION | sed -E '1d; s/^(\| |\w[^\t]*\t)//; s/\t.*//')"
for command in "${commands[@]}"; do
	[ "$command" = demo ] || described "$command" lokt.1 "lokt $command"
done
for demo in mosaic playground "playground bench"; do
	[ "$demo" = mosaic ] || [ -x "$LOKT_BUILD/tools/demos/playground/lokt-playground" ] || continue
	described "demo $demo" "$lib_tree/tools/demos/${demo/ //}/README.md" "The command"
done

# Each flag and mount option of loktfs has a list item, and each item is in the help. SELinux's options are the kernel's.
same "the flags of loktfs in loktfs.8" "$(help_flags "$LOKTFS" | sort)" "$(items loktfs.8 OPTIONS | flags | sort)"
offered=$("$LOKTFS" --help | grep -oP '^  \K[a-z_]+|[a-z_]+(?==[A-Z])')
listed=$(items loktfs.8 'MOUNT OPTIONS' | options)
same "mount options that loktfs.8 lacks" "" "$(lacking "$offered" "$listed")"
same "mount options that the help lacks" "" "$(lacking "$(grep -v 'context$' <<<"$listed")" "$offered")"

# So has each option of a spec.
offered=$(sed -nE '/ spec_options\[.*= \{$/,/^\};/s/^\t\{"([a-z_]+)",.*/\1/p' "$lib_tree/core/base/spec.c")
listed=$(items lokt.5 'NAMES AND SPECS' | options)
same "options of a spec that lokt.5 lacks" "" "$(lacking "$offered" "$listed"$'\n'"$({ items lokt.5 LEASES && items lokt.5 DECLARATIONS; } | options)")"
same "options in lokt.5 that no spec has" "" "$(lacking "$listed" "$offered")"
