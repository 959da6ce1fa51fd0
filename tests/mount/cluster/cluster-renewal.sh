#!/usr/bin/env bash
# suites: checked extra
# Checks that lokt doctor and the metrics forget the alarm and the certificates of an etcd member that is down, and notice
# renewed certificates. Doctor warns of a renewed certificate that etcd refuses.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
need openssl curl

new_key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes)

# certificates DAYS: makes those of etcd and of the host.
certificates() {
	for name in server client; do
		openssl req "${new_key[@]}" -subj /O=$name -keyout $name.key -addext subjectAltName=IP:127.0.0.1 |
			openssl x509 -req -CA ca.pem -CAkey ca.key -days "$1" -copy_extensions copy -out $name.pem ||
			fail "openssl cannot make $name.pem"
	done
} 2>/dev/null

alarmed() {
	grep "^lokt_etcd_members_alarmed.* $1\$" "$M/metrics"
}

# Each attempt takes a second, since a renewal may show only after a minute.
renewed() {
	local expiry
	expiry=$(sed -n 's/^lokt_etcd_certificate_expiry.* //p' "$M/metrics")
	((${expiry%.*} > EPOCHSECONDS + 300 * 86400)) || ! sleep 1
}

# As above, each attempt takes a second.
refused() {
	grep reconnect_error "$M/status.json" || ! sleep 1
}

# Gives the host a certificate that etcd's CA has not signed.
certificate_spoil() {
	check "a self-signed certificate" openssl req -x509 -key client.key -subj /O=client -days 365 -out client.pem
}

alarm() {
	check "the alarm" curl -sf --noproxy '*' "${ETCD_CTL_FLAGS[@]}" "${ETCD_URLS[0]}/v3/maintenance/alarm" \
		-d "{\"action\":\"$1\",\"memberID\":1,\"alarm\":\"NOSPACE\"}"
}

check "a CA" openssl req -x509 "${new_key[@]}" -subj /CN=ca -days 730 -keyout ca.key -out ca.pem
certificates 5
ETCD_SCHEME=https ETCD_CTL_FLAGS=(--cacert ca.pem --cert server.pem --key server.key)
etcd_start 3 --cert-file server.pem --key-file server.key --client-cert-auth --trusted-ca-file ca.pem
host_start a ca=ca.pem,cert=client.pem,key=client.key,session_ttl=1m
doctor_awaited "that of this host expires"
check "it is a warning" grep -E '^warn +certificate ' "$T/said"

alarm ACTIVATE
wait_until 10 alarmed 3 || fail "no alarm: $(jq .cluster "$M/status.json")"
etcd_kill 2
wait_until 10 etcd_ctl get lokt/ || fail "etcd has no leader"
alarm DEACTIVATE
wait_until 10 alarmed 0 || fail "the alarm stays: $(jq .cluster "$M/status.json")"
refute "doctor reports the alarm" doctor_says "reports the alarm"

# The present connections still work, so the refusal is only a warning, and the members count as healthy.
certificate_spoil
LOKT_TEST_PATIENCE=1 wait_until 2 refused || fail "no refusal: $(jq .cluster "$M/status.json")"
doctor_awaited "the next connection will fail"
check "it is a warning with the cause" grep -E '^warn +certificate .* rejects the client certificate' "$T/said"
check "it says what to do" grep "correct that before" "$T/said"
wait_until 10 grep '^lokt_etcd_members_healthy.* 2$' "$M/metrics" || fail "a member counts as down"

certificates 365
LOKT_TEST_PATIENCE=1 wait_until 2 renewed || fail "the old dates stay: $(jq .cluster "$M/status.json")"
doctor_says "that of this host expires" || fail "doctor says: $(<"$T/said")"
refute "doctor warns of a certificate" grep -E '^(warn|fail) +certificate ' "$T/said"

# After a reconnect, two of the three members refuse the host. They need not be brought back.
certificate_spoil
for member in 0 1; do
	etcd_pause $member
done
doctor_awaited "0 of 3 members are reachable"
for member in 0 1; do
	etcd_resume $member
done
doctor_awaited "correct the errors above"
refute "doctor advises bringing members back" grep "members back" "$T/said"
refute "doctor reports a refusal twice" grep "the next connection" "$T/said"
