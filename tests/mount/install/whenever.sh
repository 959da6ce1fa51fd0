#!/usr/bin/env bash
# suites: once extra
# The real whenever writes the crontab from the recipe of lokt-cron(7), in two releases of a project. The job follows the deploy,
# and keeps its lock and its watch. Root's test runs the job as an ordinary user.
# shellcheck disable=SC2016 # other shells expand these
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

need ruby whenever
export GEM_PATH=$UNPACKED/usr/share/rubygems-integration/all: # the gems that tools/deps has unpacked
user=()
! is_root || { others_ready && user=(as "$ada"); }
mkdir -p bin && mkdir -m 777 home && cp "$LOKT" "$lib_tree/tests/harness/helpers/crontab" bin
schedule=$("$MANUAL" block lokt-cron.7 job_type) || fail "lokt-cron(7) has no recipe for whenever"
lokt_start "$(for_others)"

# deploy RELEASE [EDIT]: makes a release with the page's schedule.rb, and runs whenever in it, as Capistrano does.
deploy() {
	local release="$T/my shop/releases/$1"
	mkdir -p "$release/config"
	sed -e "s,/usr/local/bin/lokt,$T/bin/lokt," -e "${2-}" <<<"$schedule" >"$release/config/schedule.rb"
	install -D /dev/stdin "$release/bin/rails" <<-'END'
		#!/bin/sh
		echo "${PWD##*/} $RAILS_ENV $*" >>~/ran
		while [ -e ~/slow ]; do sleep 0.02; done
		[ ! -e ~/down ] || { echo no database >&2; exit 3; }
	END
	env -C "$release" PATH="$T/bin:$PATH" ruby "$(type -P whenever)" --update-crontab shop --set environment=staging >said 2>&1 ||
		fail "whenever fails: $(<said)"
}

# night: runs the crontab's command as cron does. An unescaped % would end it.
night() {
	local command
	command=$(sed -nE '/^[0-9]/ { s/^(\S+ +){5}//; s/([^\\])%.*/\1/; s/\\%/%/g; p }' ~/.crontab)
	"${user[@]}" env -C home HOME="$T/home" PATH=/usr/bin:/bin SHELL=/bin/sh LOKT_MOUNT="$M" sh -ec "$command" >>mail 2>&1
}

jobs_are() {
	same "$1" "$2" "$("$LOKT" jobs --json --mount "$M" | jq -r '.jobs[] | select(.watch) | "\(.name) \(.last.result)"')"
}

deploy 1
touch home/slow
night &
old=$!
wait_until 10 test -s home/ran || fail "the job does not run: $(<mail)"
deploy 2
night
same "the exit code of the new release, while the old one runs" 2 $?
rm home/slow
wait $old || fail "the old release's run fails: $(<mail)"
check "the next night" night
same "the runs" $'1 staging billing:run\n2 staging billing:run' "$(<home/ran)"
jobs_are "both releases are one job" "billing ok"
check "lokt cron leaves the entry alone" cmp ~/.crontab <(LOKT_MOUNT=$M bin/lokt cron ~/.crontab 2>said)

# A task with quotes, a % and two steps, and a log.
rm home/ran
deploy 3 "s|billing:run|runner 'Bill.run(%q(a b))' \&\& bin/rails second|; 1i set :output, '$T/home/log'"
check "a task with two steps" night
same "its steps" $'3 staging runner Bill.run(%q(a b))\n3 staging second' "$(<home/ran)"
touch home/down
night
same "the exit code of a failure" 3 $?
jobs_are "a failure is recorded" "billing failed"
same "the log" "no database" "$(head -n 1 home/log)"
