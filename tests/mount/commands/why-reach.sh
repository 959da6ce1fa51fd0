#!/usr/bin/env bash
# suites: once
# lokt why reads little of the log if all is well, and still finds what happened half a megabyte ago if that matters.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need jq flock
[ -r /proc/self/io ] || skip "the kernel does not count the bytes that are read"
export LOKT_MOUNT=$M
# cheap OPERAND: lokt why reads only the last lines. A shell's counter includes the children that it has waited for.
cheap() {
	within "bytes read by lokt why $1" 1 400000 \
		"$(bash -c '"$@" >/dev/null; sed -n "s/^rchar: //p" /proc/$$/io; exit' bash "$LOKT" why "$1")"
}
# field OPERAND FILTER: a part of the answer.
field() {
	"$LOKT" why "$1" --json | command jq -r "$2"
}

lokt_start
code 0 guard well --overdue-after 1h -- true
code 1 guard failed -- false
for name in held frozen skipped; do
	code 0 guard $name --overdue-after 1h -- true
	code 0 lock $name 1h --owner other
done
code 2 guard held -n -- true
code 2 guard skipped -n --overdue-after 1h -- true
code 0 unlock skipped --owner other
code 0 unlock frozen --owner other
code 0 freeze frozen 1h
code 0 lock broken 1h
code 0 unlock broken --force
for name in flocked moved named; do echo $$ >"$M/run/$name.pid"; done
flock "$M/run/flocked.pid" true
flock "$M/run/moved.pid" true
while (($(stat -c %s "$M/audit.jsonl") < 500000)); do log_grow 1 100; done
echo $$ >"$M/run/linked.pid"
ln "$M/run/linked.pid" "$M/run/link.pid"
flock "$M/run/link.pid" true
mv "$M/run/moved.pid" "$M/run/renamed.pid"
echo $$ >"$M/run/new.pid"
echo $$ >"$M/run/used.pid"
flock "$M/run/used.pid" true

for operand in well run/new.pid run/used.pid run/none.pid; do cheap $operand; done
same "a failed run" 1 "$(field failed .ended.exit)"
same "a refusal at a held lock" held "$(field held '.denials[].reason')"
same "a refusal in the job's record" held "$(field skipped '.denials[].reason')"
same "the last hold of a frozen lock" other "$(field frozen .ended.owner)"
same "a lease, which has no record" force-break "$(field broken .ended.event)"
for name in flocked renamed linked used none; do same "$name.pid" free "$(field run/$name.pid .verdict)"; done
for name in named new; do same "$name.pid" live "$(field run/$name.pid .verdict)"; done
