#!/usr/bin/env bash
# suites: once extra release long
# Three hosts that are also etcd's members live through a month, with real systemd, cron and reboots. The commands come from the
# manual and the examples' pages, and the units from the tree, and each runs in a new shell. Only cron's schedules are changed, to
# every minute.
export LOKT_TEST_LIMIT=${LOKT_TEST_LIMIT:-3000}
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/fleet-lib.sh" || exit 1

need etcd etcdctl openssl jq cron crontab anacron /usr/bin/python3
fleet_make e1 e2 e3

# at HOST CODE: runs the code in a new shell of root's, which stops at the first command that fails.
at() {
	fleet_use "$1"
	inside env HOME=/root bash -ec "cd; $2"
}

# run HOST CODE: the code succeeds.
run() {
	fleet_use "$1"
	check "on $1" at "$@"
}

everywhere() {
	local host
	for host in "${fleet[@]}"; do run "$host" "$1"; done
}

# soon SECONDS HOST CODE: the code succeeds within this time.
soon() {
	local until=$((SECONDS + $1))
	until at "$2" "$3" >"$T/said" 2>&1; do
		((SECONDS < until)) || fail "on $2, after $1 s: $3: $(<"$T/said")"
		sleep 1
	done
}

# block PAGE TEXT: prints the page's one block of code with this text.
block() {
	"$MANUAL" block "$1" "$2" || fail "$1 has not exactly one block with '$2'" >&2
}

# span PAGE HEADING TEXT: prints the section's first command that begins with this text.
span() {
	"$MANUAL" code "$1" "$2" | grep -m 1 "^$3" || fail "'$2' of $1 lacks '$3'" >&2
}

# hand_out FILE…: copies these files of e1's /root/etcd to the other hosts.
hand_out() {
	local host
	for host in e2 e3; do (cd "$T/e1/root/etcd" && cp "$@" "$T/$host/root/etcd") || fail "cannot copy $*"; done
}

# put HOST PATH: saves standard input as a program.
put() {
	install -D /dev/stdin "$T/$1$2"
}

# cron_add HOST ENTRY: root's cron runs it every minute, with the path of the installed lokt.
cron_add() {
	sed -E 's,^(\S+ +){5},* * * * * ,; s,~/.local/bin,/usr/local/bin,' <<<"$2" >>"$T/$1/root/crontab"
	run "$1" 'crontab crontab'
}

is_down() {
	fleet_use "$1"
	gone "$guest_nspawn"
}

# comes_back HOST: it shuts down, and boots again.
comes_back() {
	wait_until 60 is_down "$1" || fail "$1 does not shut down: $(inside systemctl list-jobs)"
	guest_boot || fail "$1 does not boot"
}

serves='lokt doctor | grep "this host serves"'
step() { echo "$SECONDS s: $*"; }

# ---- what the machines have before the manual begins ----
for host in "${fleet[@]}"; do
	fleet_use "$host"
	guest_service cron.service /usr/sbin/cron
	guest_service etcd.service /usr/bin/etcd
	guest_service anacron.service /usr/sbin/anacron
	: >"$G/etc/anacrontab" && : >"$G/etc/default/anacron"
	check "the packages" chroot "$G" sh -ec 'id etcd || useradd -r etcd; rm -rf /var/lib/etcd /var/spool/cron
		install -d -o etcd /var/lib/etcd; mkdir -p /var/spool/cron/crontabs /var/spool/anacron'
	printf '#!/bin/sh\nfor url; do :; done\necho "$url" >>/srv/pings\n' | put "$host" /usr/bin/curl
	printf '#!/bin/sh\necho run >>/srv/dumps\n[ -e /srv/mended ]\n' | put "$host" /srv/dump.sh
	# A job runs until it is told to end. It then cleans up for two seconds, for which it needs a remote file system.
	put "$host" /srv/nightly.sh <<-'END'
		#!/bin/sh
		trap 'trap "" TERM HUP; sleep 2 && [ -e /srv/share/mounted ] && echo >>/srv/cleaned; exit 7' TERM HUP
		echo >>/srv/began
		until [ -e /srv/end ]; do sleep 0.5; done
	END
	cp "$G/srv/nightly.sh" "$G/srv/cleanup.sh"
	put "$host" /srv/scheduler <<-'END'
		#!/usr/bin/python3 -IS
		import os, socket, time
		while not time.sleep(1):
		    socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(b"WATCHDOG=1", os.environ["NOTIFY_SOCKET"])
	END
	# This job is not told to end, and finishes by itself a while after its host has begun to shut down.
	put "$host" /srv/weekly.sh <<-'END'
		#!/bin/sh
		echo >>/srv/began
		until [ -e /srv/end ] || [ "$(systemctl is-system-running)" = stopping ]; do sleep 0.5; done
		sleep 8 && [ -e /srv/share/mounted ] && echo >>/srv/cleaned
		exit 7
	END
	guest_unit cleanup.service '[Service]' Type=oneshot ExecStart=/srv/cleanup.sh
	guest_unit cleanup.timer '[Timer]' 'OnCalendar=*-02-29' Persistent=true '[Install]' WantedBy=timers.target
	guest_unit srv-share.mount '[Mount]' What=share Where=/srv/share Type=tmpfs Options=_netdev '[Unit]' Before=remote-fs.target \
		'[Install]' WantedBy=remote-fs.target
	guest_unit shop.service '[Service]' "ExecStart=sh -c 'sleep 3; [ ! -e /srv/bad-update ]'" RemainAfterExit=yes \
		'[Install]' WantedBy=multi-user.target
	guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"
	run "$host" 'systemctl enable --now shop remote-fs.target srv-share.mount; systemctl status networking'
done

step "the setup"
page=lokt-cluster.7 setup='Three members with TLS'
etcd_page=$lib_tree/examples/etcd.md leader_page=$lib_tree/examples/leader.md reboots_page=$lib_tree/examples/reboots/README.md
run e1 "$(block $page 'openssl req -x509')"
ca=$(<"$T/e1/root/etcd/ca.key")
refute "step 2 runs a second time" at e1 "$(block $page 'openssl req -x509')"
same "the CA after that" "$ca" "$(<"$T/e1/root/etcd/ca.key")"
for host in e2 e3; do run $host "$(span $page "$setup" mkdir)"; done
hand_out ca.pem etcd.pem etcd.key
everywhere "$(block $page 'install -d -o etcd')"
for host in "${fleet[@]}"; do
	block $page ETCD_PRE_VOTE | sed "1,3s/e1/$host/" >"$T/$host/etc/default/etcd"
done
starts=()
for host in "${fleet[@]}"; do
	at "$host" "$(span $page "$setup" 'systemctl restart')" &
	starts+=($!)
done
for pid in "${starts[@]}"; do wait "$pid" || fail "a member does not start"; done
run e1 "$(block $page 'auth enable')"
hand_out lokt.password
everywhere "$(block $page 'lokt status --hosts')"

for host in "${fleet[@]}"; do
	block $page 'lokt doctor --json' | put "$host" /usr/local/bin/check-etcd
	block "$leader_page" 'lokt exists scheduler' | put "$host" /srv/leads
	cron_add "$host" "$(block $page 'check-etcd >/dev/null')"
	cron_add "$host" "$(block lokt-jobs.7 'trouble >/dev/null 2>&1 && curl')"
	cron_add "$host" "$(block lokt-jobs.7 /srv/dump.sh)"
	fleet_use "$host"
	guest_unit cleanup.service.d/override.conf "$(block lokt-jobs.7 /srv/cleanup.sh)"
	guest_unit scheduler.service "$(block README SuccessExitStatus)"
	guest_unit scheduler.service.d/override.conf "$(block "$leader_page" WATCHDOG_USEC)"
	run "$host" 'systemctl daemon-reload; systemctl enable --now scheduler'
	run "$host" "$(block "$reboots_page" examples/reboots)"
	guest_unit lokt-reboot.service.d/override.conf "$(block "$reboots_page" IGNORE=)"
	guest_unit lokt-reboot-done.service.d/override.conf "$(block "$reboots_page" HEALTHY=)"
	run "$host" 'systemctl daemon-reload'
done

step "the shared job runs once and fails, which stops the pings of every host"
soon 90 e1 'lokt jobs --trouble | grep "^dump *failed"'
sleep 10 # a ping of the same minute may have come before the failure
rm -f "$T"/e?/srv/pings
for host in "${fleet[@]}"; do
	soon 90 "$host" 'grep -x https://monitor.example/etcd /srv/pings'
	refute "$host pings in trouble" grep -x https://monitor.example/ping "$T/$host/srv/pings"
	: >"$T/$host/srv/mended"
done
same "the runs of the shared job" 1 "$(cat "$T"/e?/srv/dumps 2>/dev/null | wc -l)"
run e2 "lokt guard dump $(span lokt-jobs.7 'One crontab on many hosts' '--try --every') -- /srv/dump.sh"
soon 90 e3 'grep -x https://monitor.example/ping /srv/pings'

step "the leader"
# leader_find [FORMER]: waits until one host other than FORMER says that it leads, and the others say that they do not. Sets leader.
leader_find() {
	local host codes until=$((SECONDS + 120))
	while ((SECONDS < until)); do
		codes='' leader=''
		for host in "${fleet[@]}"; do
			at "$host" /srv/leads >/dev/null 2>&1 && leader=$host
			codes+=$?
		done
		[[ ! $codes =~ ^(033|303|330)$ || $leader = "${1-}" ]] || return 0
		sleep 1
	done
	fail "the hosts answer $codes"
}
leader_find
run "$leader" 'systemctl restart scheduler'
leader_find "$leader"
run e1 'lokt jobs | grep "^scheduler *stopped"; lokt jobs --trouble'

run "$leader" 'kill -STOP "$(pgrep -x scheduler)"'
leader_find "$leader"

fleet_cable "$leader" down
soon 20 "$leader" '/srv/leads || code=$?; [ "${code-}" = 1 ]'
run "$leader" 'jq -e .holder.local /mnt/lokt/status/scheduler.json'
[ "$leader" = e1 ] && other=e2 || other=e1
soon 60 "$other" "check-etcd | grep $leader"
fleet_cable "$leader" up
for host in "${fleet[@]}"; do soon 120 "$host" check-etcd; done
leader_find

# in_session COMMAND: prints the code that starts this command in a login session of root's.
in_session() {
	echo "systemd-run -q -p PAMName=login -p User=root $1; until loginctl list-sessions | grep root; do sleep 0.2; done"
}

# in_anacron COMMAND: prints the code that has anacron start this command.
in_anacron() {
	echo "rm -f /var/spool/anacron/*; echo '7 0 weekly /usr/local/bin/$1' >/etc/anacrontab
		systemctl restart anacron"
}

# shutdown_time HOST: reboots it, and prints for how many milliseconds lokt-cron-jobs has delayed the shutdown.
shutdown_time() {
	run "$1" 'mkdir -p /var/log/journal; journalctl --flush; systemctl --no-block reboot' >&2
	comes_back "$1"
	at "$1" "journalctl -b -1 -u lokt-cron-jobs -o json" | jq -s 'map(select(.JOB_TYPE == "stop") | .__MONOTONIC_TIMESTAMP | tonumber)
		| (last - first) / 1000 | round' >"$T/delay"
}

step "one host reboots while the jobs of cron, a timer, a session and anacron run on it"
cp "$T/e2/root/crontab" crontab.e2
cron_add e2 "$(block lokt-jobs.7 'backup --try --overdue-after 26h -- /srv' | sed s/backup.sh/nightly.sh/)"
cron_add e2 "0 3 * * * /usr/local/bin/$(block $page 'lokt guard nightly')"
run e2 'touch /srv/share/mounted; systemctl start --no-block cleanup'
run e2 "$(in_session 'lokt guard session --grace 30m -- /srv/nightly.sh')"
run e2 "$(in_anacron 'lokt guard weekly --grace 30m -- /srv/weekly.sh')"
soon 90 e2 '[ "$(wc -l </srv/began)" = 5 ]'
run e2 'grep session- "/proc/$(jq .holder.pid /mnt/lokt/status/session.json)/cgroup"'
cp crontab.e2 "$T/e2/root/crontab"
# The timer has missed a run when its host comes back, and from now on that host gets its name only with its network.
run e2 'crontab crontab; : >/etc/anacrontab; systemctl enable cleanup.timer; echo localhost >/etc/hostname
	mkdir -p /var/lib/systemd/timers; touch -d 2020-01-01 /var/lib/systemd/timers/stamp-cleanup.timer'
guest_unit networking.service.d/dhcp.conf '[Service]' 'ExecStart=hostname e2'
run e2 'systemctl --no-block reboot'
wait_until 60 is_down e2 || fail "e2 does not shut down"
same "the jobs that have cleaned up" 5 "$(wc -l <"$T/e2/srv/cleaned")"
for name in backup nightly cleanup session weekly; do
	run e1 "lokt guard probe -- true; jq -e '.jobs[0] | .last.exit == 7' /mnt/lokt/jobs/$name && lokt guard $name --try -- true"
done

step "its timer catches up at boot, although the host joins late"
rm "$T/e2/srv/began"
fleet_cable e2 down
(sleep 25 && fleet_cable e2 up && wait_until 120 test -e "$T/e2/srv/began" && : >"$T/e2/srv/end") &
comes_back e2
soon 120 e2 "$serves"
soon 60 e2 'jq -e ".jobs[0].last.exit == 0" /mnt/lokt/jobs/cleanup'
run e2 'rm /srv/end; systemctl disable --now cleanup.timer; ! systemctl is-failed cleanup'

step "a host without holders, but with the lease reboot, shuts down at once, even beside a slow service"
run e3 "systemctl stop scheduler; lokt lock reboot 30d --owner e3
	systemd-run -q -p RemainAfterExit=yes -p 'ExecStop=sleep 15' true"
shutdown_time e3
step "lokt-cron-jobs took $(<"$T/delay") ms"
within "the delay is far from the service's 15 s" 0 10000 "$(<"$T/delay")"
soon 180 e1 'lokt status reboot | grep "is free"'

# rollout_follow COUNT: boots each host that goes down, until so many have. No two are down together. Sets rebooted.
rollout_follow() {
	local host other until=$((SECONDS + 600))
	rebooted=()
	while ((${#rebooted[@]} < $1)); do
		((SECONDS < until)) || fail "only '${rebooted[*]}' rebooted: $(at e1 'lokt status reboot' 2>&1)"
		for host in "${fleet[@]}"; do
			is_down "$host" || continue
			sleep 10 # a real machine takes longer than a guest
			comes_back "$host"
			rebooted+=("$host")
			for other in "${fleet[@]}"; do refute "$other is down beside $host" is_down "$other"; done
			step "$host has rebooted"
		done
		sleep 1
	done
}
rollout=$(block "$reboots_page" 'no-block lokt-reboot')

cancel=$(span "$reboots_page" 'Rolling reboots' 'systemctl stop lokt-reboot')

# waits_for HOST TEXT: the host has the turn, logs that it waits for this, and stays up.
waits_for() {
	soon 60 "$1" "journalctl -q _SYSTEMD_INVOCATION_ID=\$(systemctl show -P InvocationID lokt-reboot) | grep 'waiting for $2'"
	sleep 12
	refute "$1 reboots instead of waiting for $2" is_down "$1"
	run "$1" "lokt status reboot | grep '^holder *$1'"
}

# cancelled HOST CODE: after this code, the host stays up, and neither the turn nor its alert is left.
cancelled() {
	run "$1" "$2"
	soon 30 "$1" 'lokt status reboot | grep "is free"'
	sleep 6
	refute "$1 reboots after a cancel" is_down "$1"
	run "$1" '! systemctl is-failed lokt-reboot && ! jq -e ".jobs[] | select(.name == \"reboot\") | .watch" /mnt/lokt/jobs.json'
}

step "a rollout waits for a timer, a session and anacron, and is cancelled on a host with a failed unit"
rm -f "$T"/e?/srv/began
run e3 'systemctl start --no-block cleanup; systemd-run -q -u broken false'
run e3 "$(in_session 'lokt guard session -- /srv/nightly.sh')"
run e3 "$(in_anacron 'lokt guard weekly --grace 30m -- /srv/weekly.sh')"
soon 60 e3 '[ "$(wc -l </srv/began)" = 3 ]'
run e3 "$rollout"
for name in cleanup session weekly; do waits_for e3 "$name, held by root"; done
run e1 "$rollout"
soon 20 e1 'lokt status reboot | grep "^waiter.* e1"'
run e1 "$cancel"
cancelled e3 "$cancel"
refute "e1 reboots after a cancel" is_down e1
run e3 ': >/etc/anacrontab; : >/srv/end; systemctl reset-failed broken'
soon 60 e3 '! lokt exists weekly'

step "a rollout waits for an inhibitor, and is cancelled with lokt-reboot-done"
inhibit='systemd-run -q -u apt systemd-inhibit --what=shutdown --who=APT --mode=block sleep infinity'
run e3 "$inhibit; $rollout"
waits_for e3 'the inhibitor APT'
cancelled e3 "$(span "$reboots_page" 'Rolling reboots' 'systemctl start lokt-reboot-done')"

step "a rollout waits for a cron job, and for a member of etcd"
cp "$T/e1/root/crontab" crontab.e1
cron_add e1 "0 3 * * * /usr/local/bin/$(block $page 'lokt guard nightly')"
soon 90 e1 'test -e /srv/began'
cp crontab.e1 "$T/e1/root/crontab"
run e1 "crontab crontab; $rollout"
waits_for e1 nightly
run e3 'systemctl stop etcd'
soon 60 e1 'check-etcd | grep e3'
: >"$T/e1/srv/end"
soon 30 e1 'lokt last nightly | grep e1 && ! lokt exists nightly'
waits_for e1 'the member e3'
cancelled e1 "$cancel"
run e1 "$rollout"
waits_for e1 'the member e3'
run e3 'systemctl start etcd'
run e2 "$rollout"
rollout_follow 2
same "the hosts that have rebooted" "e1 e2" "${rebooted[*]}"
run e3 "$rollout"
soon 180 e3 'lokt status reboot | grep "^holder *e3"'
waits_for e3 'the inhibitor APT'
run e3 'systemctl stop apt'
rollout_follow 1
soon 180 e1 'lokt status reboot | grep "is free"'
everywhere '[ "$(systemctl is-system-running)" = running ]'
run e1 '! jq -e ".jobs[] | select(.name == \"reboot\") | .watch" /mnt/lokt/jobs.json'

step "a bad update stops a rollout"
for host in "${fleet[@]}"; do
	fleet_use "$host"
	guest_unit lokt-reboot.service.d/overdue.conf '[Service]' Environment=OVERDUE=1m
done
everywhere "systemctl daemon-reload; : >/srv/bad-update; $rollout"
rollout_follow 1
broken=${rebooted[0]}
soon 120 "$broken" "$serves"
sleep 45
for host in "${fleet[@]}"; do refute "$host reboots after a bad update" is_down "$host"; done
run "$broken" "$(span "$reboots_page" 'Rolling reboots' 'systemctl --failed') | grep shop; lokt status reboot | grep '^holder *$broken'"
soon 90 e1 'lokt jobs --trouble | grep "^reboot *overdue"'

step "the rollout is cancelled, and the host repaired"
for host in "${fleet[@]}"; do
	[ "$host" = "$broken" ] || run "$host" "$cancel"
done
everywhere 'rm /srv/bad-update; systemctl restart shop'
soon 60 e1 'lokt status reboot | grep "is free"'
for host in "${fleet[@]}"; do soon 60 "$host" '[ "$(systemctl show -P ActiveState lokt-reboot-done)" = inactive ]'; done
run e1 '! lokt jobs --trouble | grep ^reboot'
leader_find

step "the certificate is about to expire, and is renewed"
renewal=$(block "$etcd_page" 'req -new -key')
run e1 "${renewal/days 730/days 5}"
hand_out etcd.pem
for host in "${fleet[@]}"; do
	run "$host" "$(block "$etcd_page" '/root/etcd/etcd.pem /etc/etcd'); systemctl restart etcd"
done
for host in "${fleet[@]}"; do soon 90 "$host" 'check-etcd | grep expires'; done
run e1 "$renewal"
hand_out etcd.pem
everywhere "$(block "$etcd_page" '/root/etcd/etcd.pem /etc/etcd')"
for host in "${fleet[@]}"; do soon 150 "$host" check-etcd; done

step "a snapshot, and then a new password"
run e1 'lokt lock early 1d'
run e1 "$(block $page 'snapshot save')"
run e1 "$(span "$etcd_page" 'Changing the password' 'openssl rand')"
hand_out lokt.password
everywhere "$(span "$etcd_page" 'Changing the password' install)"
run e1 "$(block "$etcd_page" 'user passwd')"
everywhere 'lokt guard probe --timeout 1m -- true'
run e1 'lokt lock late 1d'
token=$(at e3 'lokt guard probe -- printenv LOKT_TOKEN') || fail "no token"

step "the restore"
restore='Restoring a snapshot'
everywhere "$(span $page "$restore" 'systemctl stop cron'); systemctl stop scheduler"
run e3 "$(span $page "$restore" 'systemctl stop loktfs')"
run e1 "$(span $page "$restore" 'openssl rand')"
hand_out etcd.db restore.id
everywhere "$(span $page "$restore" 'systemctl stop etcd')"
sleep 60
everywhere "$(block $page 'snapshot restore')"
everywhere "$(span $page "$restore" 'systemctl start --no-block')"
soon 60 e1 "$(span $page "$restore" 'systemctl is-active')"
run e1 "$(block "$etcd_page" 'user passwd')"
soon 180 e1 "$serves"
run e3 "$(span $page "$restore" 'systemctl start loktfs')"
for host in "${fleet[@]}"; do
	soon 180 "$host" "$serves"
	run "$host" "[ \$(lokt guard probe -- printenv LOKT_TOKEN) -gt $token ]; lokt exists early; ! lokt exists late"
done
run e1 "$(span $page "$restore" 'lokt export')"
run e1 "$(block $page 'snapshot save')"
everywhere 'systemctl start cron scheduler'
leader_find

step "a host retires; cluster-upkeep.sh replaces a member"
run e3 "crontab -r; systemctl disable --now scheduler; $(span $page 'Retiring or renaming a host' 'lokt unmount')"
soon 30 e1 'lokt status --hosts | grep "^e3 *gone"'
run e1 'lokt guard probe --try -- true; check-etcd'

step "on its own, the retired host reboots with the same units"
run e3 "rm -rf /var/lib/lokt /etc/systemd/system/loktfs@*.d; lokt mount --boot -o state=/var/lib/alone; lokt status --json | jq -e '.cluster == null'"
run e3 "$rollout"
comes_back e3
soon 60 e3 'journalctl -qb -u lokt-reboot-done | grep "gave the turn back"'
step "the month is over"
