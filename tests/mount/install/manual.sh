#!/usr/bin/env bash
# suites: once
# The manual pages: they build, they are clean, and they name all that there is.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need lowdown mandoc
for source in "$lib_tree"/tools/docs/*.md; do
	page=$(basename "${source/%README.md/lokt-guide.7}" .md)
	same "to-man on $page" "" "$("$lib_tree/tools/docs/to-man" "$page" "$source" 2>&1 >"$T/$page")"
	same "mandoc on $page" "" "$(mandoc -T lint -W warning "$T/$page" 2>&1)"
	mandoc -T utf8 -O width=500 "$T/$page" | sed 's/.\x08//g' >"$T/$page.txt"
	same "Markdown that is left in $page" "" "$(grep -E '\]\([^ ]*(\.md|#)|``|\*\*|\|--+\|' "$T/$page.txt")"
	! man --version >/dev/null 2>&1 ||
		same "man on $page" "" "$(MANWIDTH=80 man --warnings -l "$T/$page" 2>&1 >/dev/null)"
done

printf '# a\n\nThe [rule](b.5.md#who-may), [who may](b.5.md#who-may) and [here](#top).\nSee [it](b.5.md#who-may) in b(5).\n' >a.1.md
printf '# b\n\n### Who may?\n' >b.5.md
same "links name their page" "The rule (see b(5), Who may?), who may (see b(5)) and here. See it in b(5)." \
	"$("$lib_tree/tools/docs/to-man" a.1 a.1.md | mandoc -T ascii -O width=500 | grep rule | xargs)"
mkdir -p tools/docs examples && printf '# c\n\n## Who may?\n' >examples/c.md
printf '# a\n\nThe [rule](../../examples/c.md#who-may) and [examples/c.md](../../examples/c.md).\n' >tools/docs/a.1.md
same "links name an example's page" "The rule (see examples/c.md, Who may?) and examples/c.md." \
	"$("$lib_tree/tools/docs/to-man" a.1 tools/docs/a.1.md | mandoc -T ascii -O width=500 | grep rule | xargs)"

# Tests quote the manual for each case that they leave out on a cluster. Only `tools/test --all` runs them there, so check here too.
mapfile -t quotes < <(grep -rhoIP '(?:unless|skip_on)_cluster[ (]([\x22\x27])\K\w.*?(?=\1)' "$lib_tree/tests" | sort -u)
[ ${#quotes[@]} -gt 0 ] || fail "found no test that quotes the manual"
for quote in "${quotes[@]}"; do LOKT_BACKEND=cluster unless_cluster "$quote" >/dev/null; done

# named PAGE WORD…: the page has each of these words.
named() {
	local page=$1 word
	shift
	[ $# -gt 0 ] || fail "found no word to look for in $page"
	for word; do
		grep -qwF -e "$word" "$T/$page.txt" || fail "$page does not name $word"
	done
}

mapfile -t names < <("$LOKT" --help | awk '/^  [a-z]/ { print "lokt " $1 }')
named lokt.1 "${names[@]}" "lokt run" "lokt list" "lokt ls"

lokt_start
hold holder a+b@slots=2,ttl=1h
hold second a@slots=2
queue waiter a+c@slots=2
echo 1h >"$M/freezes/f"
cd "$M" || exit 1
# shellcheck disable=SC2046 # words
{
	named lokt.5 $(ls -p | sed 's|/$||')
	named lokt-formats.5 $(jq -r '.. | objects | keys[]' status/a.json status/f.json freezes/f)
	named lokt-formats.5 $(jq -r 'keys[], (.daemon, .log | keys[])' status.json)
	named lokt.5 $(sed -nE 's/^\t+\[ERR_.*\] = (E[A-Z]+),.*/\1/p' "$lib_tree/fs/files/common/errors.c")
	named lokt-formats.5 $(sed -nE 's/^\t\[RE[A-Z_]+\] = "(.*)",$/\1/p' "$lib_tree/core/state/record.c")
}
cd "$T" || exit 1
die KILL "$holder"
die KILL "$waiter"
die KILL "$second"
