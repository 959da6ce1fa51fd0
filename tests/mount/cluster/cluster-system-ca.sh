#!/usr/bin/env bash
# suites: checked long
# Without ca=, a host follows the system's CAs as they change, and its job goes on. It parses their file only after a change.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1
need openssl

new_key=(-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes)

# ca_renew: writes a new ca.pem with the name of the last one, and a certificate for etcd from it.
ca_renew() {
	openssl req -x509 "${new_key[@]}" -subj /CN=ca -keyout ca.key -out ca.pem &&
		openssl req "${new_key[@]}" -subj /O=server -keyout server.key -addext subjectAltName=IP:127.0.0.1 |
		openssl x509 -req -CA ca.pem -CAkey ca.key -days 100 -copy_extensions copy -out server.pem ||
		fail "openssl cannot make the certificates"
} 2>/dev/null

member() {
	jq -e ".cluster.members[0] | $1" "$M/status.json"
}

# reconnect FILTER: restarts etcd, and waits until the filter is true of the member.
reconnect() {
	etcd_kill 0
	wait_until 5 member '.reachable == false' || fail "still reachable: $(member .)"
	etcd_resume 0
	wait_until 10 member "$1" || fail "never $1: $(member .)"
}

goes_on() {
	reconnect .reachable
	catch_up a
	check "the job runs" runs job
}

mkdir certs store
export SSL_CERT_FILE=$PWD/cert.pem SSL_CERT_DIR=$PWD/missing:$PWD/certs
ca_renew
cp ca.pem store/bundle
ln -s store/bundle cert.pem
ETCD_SCHEME=https ETCD_CTL_FLAGS=(--cacert ca.pem)
etcd_start 1 --cert-file server.pem --key-file server.key
with_library parses
host_start a session_ttl=5m
guard job --mount "$M" -- ./work job

echo "the file behind the link is replaced, as by update-ca-certificates"
ca_renew
cp ca.pem store/new && mv store/new store/bundle
goes_on

echo "the same CAs are not parsed again"
check "parses are counted" test -s "$T/parses"
: >"$T/parses"
goes_on
same "the parses" "" "$(<"$T/parses")"

echo "a file that is half written or missing changes nothing"
truncate -s 200 store/bundle
goes_on
rm store/bundle
goes_on

echo "a CA that has left the file is not trusted, until the file is rewritten in place"
check "another CA" openssl req -x509 "${new_key[@]}" -subj /CN=other -keyout other.key -out store/bundle
reconnect '.error // "" | test("not trusted")'
cat ca.pem >>store/bundle
wait_until 10 member .reachable || fail "not reachable: $(member .)"

echo "a CA in the directory is renewed behind its link"
check "another CA" openssl req -x509 -key other.key -subj /CN=other -out store/bundle
cp ca.pem store/own.pem
ln -s ../store/own.pem "certs/$(openssl x509 -noout -hash -in ca.pem).0"
goes_on
ca_renew
cat ca.pem >store/own.pem
goes_on
finish job
