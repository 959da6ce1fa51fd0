#!/usr/bin/env bash
# suites: checked first kernel
# The private ioctl for leases has the rights, log lines and errors of the files, also across a crash of the server.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1
need python3
python=$(PATH=/usr/bin:$PATH type -P python3) # a version manager's may be closed to other users

cat >call.py <<'END'
import errno, fcntl, os, struct, sys
mount, verb, spec = sys.argv[1:4]
fd = os.open(mount + "/renew", int(os.environ.get("MODE", os.O_RDWR)))
call = bytearray(struct.pack("I4096s", ["show", "renew", "release", "confirm", "known", "only", "unknown"].index(verb), spec.encode()))
if plan := os.environ.get("CRASH"):
    os.write(os.open("dying", os.O_WRONLY), plan.encode())
try:
    fcntl.ioctl(fd, 3 << 30 | len(call) << 16 | ord("L") << 8 | 0xe6, call)
    print(call[4:].rstrip(b"\0").decode() if verb == "show" else "OK")
except OSError as error:
    print(errno.errorcode[error.errno])
END

call() {
	"${lib_as[@]}" "$python" call.py "$M" "$@"
}

# lines NAME: prints its lines of the log, without the members that differ between two leases. The daemon joins
# refusals that come close together, so only the first of equal ones is printed.
lines() {
	events ".name == \"$1\" and .count == null" |
		jq -c 'with_entries(select(.key | IN("event", "owner", "uid", "reason", "ttl_ms", "exit") | not).value = 0)' |
		awk '!/"deny"/ || !seen[$0]++'
}

with_library dying
dying x b 0
lokt_start "$(for_others)"

for name in files calls; do echo 1h >"$M/leases/$name@owner=me"; done
same "its line" "$(status calls .holder.token)" "$(call show calls@owner=me | jq .token)"
{
	echo 2h >>"$M/leases/files@owner=me"
	echo renew >>"$M/leases/files@owner=me"
	echo renew >>"$M/leases/files@owner=you"
	rm -f "$M/leases/files@owner=you"
	rm "$M/leases/files@owner=me,exit=3"
} 2>refusals
same "renewals" "OK OK EPERM" "$(call renew calls@owner=me,ttl=2h) $(call renew calls@owner=me) $(call renew calls@owner=you)"
for mode in 0 3; do
	same "without the right to write" "EROFS EROFS" "$(MODE=$mode call renew calls@owner=me) $(MODE=$mode call release calls@owner=me)"
done
same "bad arguments" "EINVAL EINVAL EINVAL" "$(call unknown calls) $(call renew calls@exit=1) $(call show 'a b')"
same "releases" "EPERM OK" "$(call release calls@owner=you) $(call release calls@owner=me,exit=3)"
same "without a lease" "ENOENT ENOENT ENOENT" "$(call show calls) $(call renew calls) $(call release calls)"
same "the log" "$(lines files)" "$(lines calls)"

echo 1h >"$M/leases/steps@owner=me"
same "confirmations" "OK EPERM ENOENT" "$(call confirm steps@owner=me,ttl=1m) $(call confirm steps@owner=you) $(call confirm none)"
same "the TTL after them" 3600000 "$(status steps .holder.ttl_ms)"
same "renewals of a known grant" "OK ESTALE" "$(call known steps@owner=me,ttl=2h) $(call known steps@owner=you,ttl=1m)"
same "the TTL after them" 7200000 "$(status steps .holder.ttl_ms)"

if is_root; then
	echo 1h >"$M/leases/roots@owner=me"
	same "another user" "ENOENT EPERM EPERM EPERM ESTALE" \
		"$(others_are "$ada" && for verb in show renew release confirm known; do call $verb roots@owner=me; done | xargs)"
fi

# The server dies after it has read the request, or before its reply.
for plan in 'q a 00001' 'r b 00001'; do
	name=${plan// /}
	echo 1h >"$M/leases/$name"
	for verb in renew confirm known release; do
		server=$D
		same "$verb across '$plan'" OK "$(CRASH=$plan call $verb "$name")"
		lokt_started
		[ "$D" != "$server" ] || fail "the server has not crashed"
	done
	same "the events across '$plan'" "acquire renew renew renew release" "$(events ".name == \"$name\"" | command jq -r .event | xargs)"
done
