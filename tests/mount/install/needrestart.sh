#!/usr/bin/env bash
# suites: once extra release long
# Upgrades the package under Debian's needrestart while guarded jobs run. The jobs continue, and guarded services are restarted.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1
. "$lib_tree/tests/harness/package-lib.sh" || exit 1

need apt-get perl
guest_make
apt-get -qq download needrestart lib{intl,module-find,proc-processtable,sort-naturally,term-readkey}-perl >said 2>&1 ||
	skip "cannot download needrestart: $(tail -n 1 said)"
for deb in *.deb; do
	check "unpacking $deb" dpkg-deb -x "$deb" "$G"
done
package_build
cp "$package" "$G/new.deb"

# shellcheck disable=SC2016 # the job's shell expands it
printf '#!/bin/sh\necho $$ >/srv/$1.pid\nexec sleep 1d\n' | install -D /dev/stdin "$G/srv/job"
# A runner behind a script, which passes a stop on to the job.
install /dev/stdin "$G/srv/agent" <<'END'
#!/bin/sh
trap 'kill "$(cat /srv/agent.pid)"' TERM
perl -e 'system qw(lokt guard agent -- /srv/job agent)' &
wait
END
for timer in oneshot simple retried 'wrapped@a\x2db' delayed; do
	guest_unit "$timer.timer" '[Timer]' OnActiveSec=0 AccuracySec=1ms
done
guest_unit oneshot.service '[Service]' Type=oneshot 'ExecStart=lokt guard oneshot -- /srv/job oneshot'
guest_unit simple.service '[Service]' 'ExecStart=lokt guard simple -- /srv/job simple'
guest_unit retried.service '[Service]' Restart=on-failure 'ExecStart=lokt guard retried -- /srv/job retried'
guest_unit wrapped@.service '[Service]' 'ExecStart=sh -c "lokt guard wrapped -- /srv/job wrapped; true"'
guest_unit manual.service '[Service]' Type=oneshot 'ExecStart=lokt guard manual -- /srv/job manual'
guest_unit runner.service '[Service]' Restart=always 'ExecStart=perl -e "system qw(lokt guard runner -- /srv/job runner)"'
guest_unit agent.service '[Service]' KillMode=process 'ExecStart=/srv/agent'
guest_unit script.service '[Service]' 'ExecStart=sh -c "lokt guard script -- /srv/job script; true"'
guest_unit plain.service '[Service]' 'ExecStart=lokt guard plain -- /srv/job plain'
guest_unit delayed.service '[Service]' Restart=always 'ExecStart=lokt guard delayed -- /srv/job delayed'
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"

# pids NAME…: prints the pid of the latest run of each.
pids() {
	local name
	for name; do
		[ -s "$G/srv/$name.pid" ] && cat "$G/srv/$name.pid" || return
	done
}

job_names=(oneshot simple retried wrapped manual runner agent transient)
check "the install" inside dpkg -i /new.deb
check "the mount" inside lokt mount
check "the units start" inside systemctl start --no-block manual runner agent script plain \
	{oneshot,simple,retried,'wrapped@a\x2db',delayed}.timer
check "a job by hand" inside systemd-run -q lokt guard transient -- /srv/job transient
wait_until 20 pids "${job_names[@]}" script plain delayed >/dev/null || fail "the jobs do not run"
before=$(pids "${job_names[@]}")
rm "$G"/srv/{script,plain,delayed}.pid

check "the upgrade" inside dpkg -i /new.deb
# needrestart would wait for ever if it restarted a oneshot job.
inside timeout 60 needrestart -l -r a >said 2>&1 || fail "needrestart does not finish: $(<said)"
refute "needrestart warns of our file: $(<said)" grep -q ' line [0-9]' said
wait_until 20 pids script plain delayed >/dev/null || fail "the services are not restarted: $(<said)"
same "the jobs' pids" "$before" "$(pids "${job_names[@]}")"
# shellcheck disable=SC2086 # process ids
check "the jobs still run" inside kill -0 $before
