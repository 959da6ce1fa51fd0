#!/usr/bin/env bash
# suites: once
# Checks that promtool accepts examples/alerts.yml, and that on the metrics of real mounts each alert fires only for its
# own problem.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/move-lib.sh" || exit 1

need promtool python3
rules=$lib_tree/examples/alerts.yml
promtool check rules --lint-fatal "$rules" >said 2>&1 || fail "$(<said)"
mkdir samples

# sample NAME [PATTERN]: keeps what the mount and lokt last print, once a line of the mount matches.
sample() {
	wait_until 30 eval "cat '$M/metrics' >copy && grep -q '${2:-^lokt_log_writable 1}' copy" || fail "no sample $1: $(<copy)"
	{ cat copy && "$LOKT" last --metrics backup 2>/dev/null; } >"samples/$1"
}

# life PREFIX: the samples before the job's first run, after a success, after a service's clean stop, and after a failure.
life() {
	sample "$1new"
	code 0 guard backup --overdue-after 26h -- true
	sample "$1ok" '^lokt_job_success.* [1-9]'
	code 0 guard service -- sh -c 'trap "exit 0" TERM; kill $PPID; while :; do sleep 0.05; done'
	code 2 last service
	sample "$1stopped"
	code 1 guard backup --overdue-after 26h -- false
	sample "$1bad" '^lokt_job_trouble.* 1'
}

single alone
life s
code 0 guard backup --overdue-after 1ms -- true
sample slate '^lokt_job_trouble.* 1'
lokt_stop
{ grep -v lokt_last_ samples/sok && "$LOKT" last --metrics backup 2>/dev/null; } >samples/sdown

etcd_start 1 --unsafe-no-fsync
host_start member session_ttl=2m
wait_until 30 grep -q '^lokt_etcd_used_bytes' "$M/metrics" || fail "etcd's size is unknown"
life ''
etcd_pause 0
cat "$L/x" >/dev/null &
sample cut 'state="stalled"} 1'
etcd_resume 0
wait $!
# A busy machine can stall a host or its etcd for a moment.
sed -i -E 's/^(lokt_etcd_members_healthy\S*) .*/\1 1/' samples/*
sed -i -E 's/^(lokt_log_writable|lokt_cluster_state\S*serving\S*) .*/\1 1/' samples/{new,ok,stopped,bad}

# Other programs print the first four. The others take TLS, or a hold of ten minutes.
cat samples/ok - >samples/more <<'END'
up{app="lokt-metrics"} 1
node_textfile_scrape_error 0
node_textfile_mtime_seconds{file="/var/lib/prometheus/node-exporter/lokt.prom"} 1800
node_textfile_mtime_seconds{file="/var/lib/prometheus/node-exporter/lokt-last.prom"} 1800
lokt_etcd_certificate_expiry_timestamp_seconds{lokt_cluster="test"} 1300000
lokt_long_hold_seconds{name="worker"} 90000
lokt_long_hold_seconds{name="backup"} 3600
END

# Only the second job has failed. node_exporter has a file that it cannot read, or none.
{ cat samples/ok && sed -n '/^lokt_\(job\|last\)_/s/backup/other/p' samples/bad | grep -v '^lokt_last_success'; } >samples/two
echo node_textfile_scrape_error 1 >samples/unreadable
echo node_textfile_scrape_error 0 >samples/removed

# One user has nearly reached a limit.
cat samples/sok - >samples/heavy <<<'lokt_user_limit_used_percent{limit="max_files",uid="1000"} 90'

cat >stories <<'END'
a=more b=more c=more s=sok +25

# One failure is one alert of each kind, also if a host leaves afterwards. A single host's success hides nothing.
a=ok*10,bad b=ok*12,bad c=ok*10,bad*3,none s=sok LoktJobFailed LoktJobTrouble LoktLastRunFailed
a=ok s=sok*10,sbad t=sok LoktJobFailed@s LoktJobTrouble@s LoktLastRunFailed@s
a=ok s=slate t=slate u=sok LoktJobTrouble@s LoktJobTrouble@t
a=two b=two LoktJobTrouble LoktLastRunFailed
s=slate*3,sok s~failed_total=1x30
a=ok*10,stopped s=sok*10,sstopped

# A host that lags, is cut off or has left an old copy raises no alert about a job, and hides none.
a=ok b=bad
a=ok b=cut LoktNotServing@b
b=cut +27 LoktNotServing@b
a=ok*3,none b=bad!
a=bad b=ok! LoktJobTrouble LoktLastRunFailed

# A success counts for 26 hours: on a new host, without a daemon, and after the host that saw it. A retired job is forgotten.
a=ok b=new
a=ok*5,none b=new
s=sok*5,sdown
s=sdown*3,sok
s=sok*5,none s~last_success=-93000x4
a=ok b=ok c=new +27 LoktJobMissing
a=ok s=snew t=sok LoktJobMissing@s

a=more a~lokt[.]prom=0x30 LoktMetricsStale@a
a=more a~last[.]prom=0x30 LoktMetricsStale@a
a=unreadable LoktMetricsMissing@a
a=more*10,unreadable LoktMetricsMissing@a
a=more*10,removed LoktMetricsMissing@a
a=more*10,unreadable*2,more b=removed c=more*10,none
a=more a~^up=1x25;0x4 LoktMountDown@a
a=more a~^up=1x29;0
a=ok a~serving=1x25;0x4 LoktNotServing@a
a=ok a~serving=1x29;0
s=sok s~writable=0x30 LoktNotServing@s
s=sok s~disk_full=0x29;1 LoktDiskFull@s
a=ok a~sessions_lost=0x15;1x14 LoktSessionLost@a
a=ok s=sok a~sessions_lost=3x15;0x14 as~failed_total=3x15;0x14
a=more a~oldest_hold=90000x30
a=more a~long_hold.*backup=21600+60x30 LoktHolderStuck@a
a=ok b=ok c=ok abc~healthy=0x30 LoktEtcdMemberDown
a=ok b=ok c=ok abc~healthy=1x27;0x2
a=ok b=ok c=ok a~healthy=0x30
a=ok b=ok ab~quota=100x30 ab~used=59x30
a=ok b=ok ab~quota=100x30 ab~used=61x30 LoktEtcdFilling
a=ok b=ok ab~alarmed=0x29;1 LoktEtcdAlarm
a=more b=more c=more ab~expiry=1200000x30 LoktCertificateExpires

# A limit counts from 80 %, as in lokt doctor. A short peak does not count, nor does a host that is cut off.
a=ok b=ok s=sok abs~max_files=79x30
a=ok b=ok s=sok abs~max_files=80x30 LoktLimitFilling LoktLimitFilling@s
s=heavy t=heavy LoktLimitFilling@s LoktLimitFilling@t
s=sok s~max_files=0x22;100x7
a=ok b=cut b~max_files=99x30 LoktNotServing@b
END
python3 "$lib_tree/tests/harness/helpers/alert_stories.py" "$rules" samples <stories >stories.json || fail "the stories are invalid"
promtool test rules stories.json >said 2>&1 || fail "$(<said)"
while read -r alert; do
	check "a story for $alert" grep -qw "$alert" stories
done < <(sed -n 's/.*- alert: //p' "$rules")
