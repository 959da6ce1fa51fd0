#!/usr/bin/env bash
# suites: checked first
# Checks that a freeze or a lease fails if its name would keep no job out, and that the advice works.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M
for name in '*' gpu@slots=4 one@slots=1 'many*@slots=2' card@slots=named card.a web@slots=2 'web.*'; do
	: >"$M/declared/$name"
done
put() { echo 1h 2>"$T/error" >"$M/$1"; }

# misleads FILE ADVICE: the open of that file fails, and why has the advice.
misleads() {
	refute "$1" put "$1"
	check "$1: $(<"$T/error")" grep -q 'Invalid argument' "$T/error"
	check "$1: $(<"$M/why")" grep -qF -- "$2" "$M/why"
}

# meant FILE…: each can be made.
meant() {
	for file; do
		check "$file" put "$file"
		check "rm $file" rm "$M/$file"
	done
}

misleads freezes/all 'write @all instead'
misleads freezes/all@label=x 'write @all instead'
misleads freezes/gpu.0 'write gpu instead'
misleads freezes/gpu.4@label=x 'write gpu instead'
misleads freezes/card.b 'write card.b* instead'
misleads leases/gpu.1@owner=ada 'write gpu@slots=4, or give lokt the name gpu'
misleads leases/db+gpu.1@timeout=1s 'gpu.1 is a separate lock'
refute "touch" touch "$M/freezes/gpu.0"
code 1 freeze all 2h --label x --reason 'a b'
told "freeze @all 2h --label x --reason 'a b'"
code 1 freeze gpu.0 1h
told 'write gpu instead'
code 1 freeze card.b 1h
told 'card.b is not a declared slot of the pool card; to list the slots'
code 1 lock gpu.0 1h
told 'write gpu@slots=4, or give lokt the name gpu'
same "what is left" "" "$(ls "$M/freezes")$(ls "$M/leases")"

# The advice, and the names that mislead nobody.
meant freezes/{@all,@all@label=x,gpu,'card.b*'} leases/gpu@slots=4
meant freezes/{gpu.5,gpu.x,gpu.0.1,'gpu.0*',one.0,many.0,card.a,card.b.c,web.0,other.0,'all*'}
meant leases/{all,gpu.5,card.a,web.0}
: >"$M/declared/all"
: >"$M/declared/gpu.3"
meant {freezes,leases}/gpu.3
check "a declared all" put freezes/all
rm "$M/declared/all"
meant freezes/all # it exists, so it can be extended and lifted

# A job may take such a name, which then is meant.
hold holder gpu.0
meant freezes/gpu.0
let_go "$holder"
code 0 guard gpu.1 --grace 1m -- true
meant {freezes,leases}/gpu.1
