#!/usr/bin/env bash
# suites: checked
# Each of the EXAMPLES of lokt(1) runs as printed, and does what the page says.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start
cd "$T" || exit 1
mkdir bin
ln -s "$LOKT" bin/lokt
export PATH=$T/bin:$PATH LOKT_MOUNT=$M
for job in backup report train deploy test; do
	printf '#!/bin/sh\necho "$LOKT_SLOT" >%s.slots\nlokt status >%s.saw\n' $job $job >$job.sh
	chmod +x $job.sh
done

# example TEXT [CODE]: runs the one line of the section with this text. Its output is in $T/said.
example() {
	local line
	line=$(grep -F -e "$1" lines) && [[ $line != *$'\n'* ]] || fail "not exactly one example has '$1'"
	sh -c "$line" >said 2>&1
	same "the exit code of '$line'" "${2:-0}" $?
	echo "$line" >>tried
}
"$MANUAL" code lokt.1 EXAMPLES | sed -n 's/^\$ //p' | sed '/^lokt renew/{N; N; s/\n/; /g}' >lines

hold rival backup
example ./backup.sh 2
refute "the backup ran beside another" test -e backup.saw
let_go "$rival"
example ./backup.sh
check "the backup ran under its lock" grep -qw backup backup.saw

example ./report.sh
example 'jobs --trouble'
same "what it prints while all jobs are healthy" "" "$(<said)"
echo 'exit 1' >>report.sh
example ./report.sh 1
example 'jobs --trouble' 2
told report

example ./train.sh
same "the job's slots" 0,1 "$(<train.slots)"
example 'declare solver'
code 0 guard solver --take 4 -- true

example ./deploy.sh
check "the deploy ran under its branch's lock" grep -q feature-login- deploy.saw

example 'lokt lock staging'
echo 'test -e passes' >>test.sh
example ./test.sh 1
check "the step ran under the lease" grep -q ci-41 test.saw
code 0 exists staging
: >passes
example ./test.sh
code 3 exists staging
code 0 last staging

example 'lokt freeze'
code 2 guard prod-web -- true
told "database upgrade"
example 'lokt wait'
example 'lokt unfreeze'
code 0 guard prod-web -- true

code 0 lock deploy 1h --owner maria
example 'lokt why' 2
told maria
example 'unlock --force'
code 3 exists deploy

example 'lokt audit'
told backup
example 'lokt last'

same "examples that were not run" "" "$(grep -vxFf tried lines)"
