#!/usr/bin/env bash
# promtool accepts examples/alerts.yml. Each alert fires for its trouble, and none for a healthy host.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need promtool
rules=$lib_tree/examples/alerts.yml
promtool check rules --lint-fatal "$rules" >said 2>&1 || fail "$(<said)"

# Twenty minutes of a healthy host.
declare -A healthy=(
	['node_textfile_mtime_seconds{file="/var/lib/prometheus/node-exporter/lokt.prom"']=0+60x20
	['lokt_cluster_state{lokt_cluster="c",state="serving"']=1x20
	['lokt_cluster_state{lokt_cluster="c",state="stalled"']=0x20
	['lokt_cluster_sessions_lost_total{lokt_cluster="c"']='3x14 0x5' # a new server
	['lokt_etcd_members{lokt_cluster="c"']=3x20
	['lokt_etcd_members_healthy{lokt_cluster="c"']=3x20
	['lokt_etcd_members_alarmed{lokt_cluster="c"']=0x20
	['lokt_etcd_used_bytes{lokt_cluster="c"']=59x20
	['lokt_etcd_quota_bytes{lokt_cluster="c"']=100x20
	['lokt_etcd_certificate_expiry_timestamp_seconds{lokt_cluster="c"']=1300000x20
	['node_textfile_mtime_seconds{file="/var/lib/prometheus/node-exporter/lokt-last.prom"']=0+60x20
	['lokt_jobs_failed_total{lokt_cluster="c"']='3x14 0x5'
	['lokt_jobs_failed_total{job="single"']=3x20
	['lokt_last_status{name="nightly"']=0x20
	['lokt_last_success_timestamp_seconds{name="nightly"']=-92400x20 # 26 hours before the end
	['lokt_log_writable{job="node"']=1x20
	['lokt_log_disk_full{job="node"']=0x20
	['lokt_oldest_hold_seconds{job="node"']=3600+60x20
	['up{app="lokt-metrics"']=1x20
	['lokt_last_success_timestamp_seconds{app="lokt-metrics",name="pods"']=-92400x20
	['lokt_oldest_hold_seconds{job="lokt"']=90000+60x20
	['lokt_long_hold_seconds{job="lokt",name="worker"']=90000+60x20 # a standby Deployment
	['lokt_long_hold_seconds{job="lokt",name="backup"']=3600+60x20
)

# story HOSTS PATTERN VALUES ALERT: of the hosts a, b and c, these have other values in one series. Exactly this alert fires, once.
story() {
	local host series values wanted='[]'
	[ -z "$4" ] || wanted="[{labels: '{alertname=\"$4\"}', value: 1}]"
	printf '  - interval: 1m\n    input_series:\n'
	for host in a b c; do
		for series in "${!healthy[@]}"; do
			values=${healthy[$series]}
			[[ $1 != *$host* || ! $series =~ $2 ]] || values=$3
			echo "      - {series: '$series,instance=\"$host\"}', values: '$values'}"
		done
	done
	echo "    promql_expr_test:"
	echo "      - {expr: 'count by (alertname) (ALERTS{alertstate=\"firing\"})', eval_time: 20m, exp_samples: $wanted}"
}

{
	printf 'rule_files: ["%s"]\ntests:\n' "$rules"
	story '' . '' ''
	story a 'lokt[.]prom' 0x20 LoktMetricsStale
	story a 'last[.]prom' 0x20 LoktMetricsStale
	story a 'failed.*single' '0x10 1x9' LoktJobFailed
	story abc 'failed.*cluster' '0x10 1x9' LoktJobFailed
	story a last_status '0x19 2' LoktLastRunFailed
	story a last_status '2x19 0' ''
	story a last_status 3x20 ''
	story a last_success -92401x20 LoktJobMissing
	story ab pods -92401x20 ''
	story abc pods -92401x20 LoktJobMissing
	story a serving '1x15 0x4' LoktNotServing
	story a serving '1x19 0' ''
	story a writable 0x20 LoktNotServing
	story a disk_full '0x19 1' LoktDiskFull
	story a lost '0x15 1x4' LoktSessionLost
	story a lost '0x5 1x14' ''
	story a oldest 21600+60x20 LoktHolderStuck
	story a oldest '21600+60x18 0x1' ''
	story a backup 21600+60x20 LoktHolderStuck
	story a ^up '1x15 0x4' LoktMountDown
	story a ^up '1x19 0' ''
	story abc healthy 2x20 LoktEtcdMemberDown
	story abc healthy '3x17 2x2' ''
	story a healthy 0x20 ''
	story abc used 61x20 LoktEtcdFilling
	story abc alarmed '0x19 1' LoktEtcdAlarm
	story ab expiry 1200000x20 LoktCertificateExpires
} >stories.yml
promtool test rules stories.yml >said 2>&1 || fail "$(<said)"
while read -r alert; do
	check "a story for $alert" grep -qw "$alert" stories.yml
done < <(sed -n 's/.*- alert: //p' "$rules")
