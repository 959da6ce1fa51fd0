#!/usr/bin/env bash
# suites: once first long
# lokt demo mosaic, where there is no mount: it starts one of its own, and whatever ends it, no
# process and no mount is left of that.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

own_mounts
need pgrep setpriv
unset LOKT_MOUNT LOKT_ROOT
ulimit -c 0
umask 022
as=() # what makes somebody else of a demo

# demo DIR FLAG…: paints, fast. What it says is in $T/out, its exit code in `code`.
demo() {
	"${as[@]}" "$LOKT" demo mosaic --dir "$1" --workers 8 --grid 8x4 --tile 4 \
		--tile-delay 5ms --chunk-delay 0 "${@:2}" >"$T/out" 2>&1
	code=$?
}

# painted DIR FLAG…: the same, and it is painted, and nothing is left when it ends.
painted() {
	demo "$@"
	same "$* said: $(<"$T/out")" 0 $code
	grep -q "^VERIFIED  32 tiles" "$T/out" || fail "$* does not say so, but: $(<"$T/out")"
	same "left" "" "$(find "$1" -mindepth 1 -maxdepth 1 ! -name 'mosaic*')"
}

# refused_with DIR TEXT: the run does not start, and this line is its only output.
refused_with() {
	demo "$1"
	same "refused: $(<"$T/out")" 1 $code
	same "one line: $(<"$T/out")" 1 "$(wc -l <"$T/out")"
	grep -q "^lokt: .*$2" "$T/out" || fail "no '$2' in: $(<"$T/out")"
	ended || fail "loktfs is left"
}

# start DIR: paints slowly in the background, and says so in $T/started: `run`, and its `daemon`.
start() {
	rm -f "$1/mosaic.ledger.jsonl"
	# A shell's background jobs ignore SIGINT and SIGQUIT; the default is wanted here.
	"${as[@]}" env --default-signal=INT,QUIT "$LOKT" demo mosaic --dir "$1" --workers 40 \
		--grid 64x36 --tile 4 --tile-delay 5ms --chunk-size 8 --private >"$T/started" 2>&1 &
	run=$!
	wait_until 20 begun "$1" || fail "it does not begin: $(<"$T/started")"
	daemon=$(pgrep -P $run -x loktfs) || fail "there is no loktfs"
}

begun() {
	[ "$(wc -l <"$1/mosaic.ledger.jsonl")" -ge 3 ]
}

# ended: the mount is gone, and so are the processes of its daemon.
ended() {
	! grep -q ' - fuse.loktfs ' /proc/self/mountinfo && [ -z "$(pgrep -s "${daemon:-1}" -x loktfs)" ]
}

# ends CODE: the demo in the background ends, with this exit code.
ends() {
	wait $run 2>/dev/null
	code=$?
	same "its exit code, having said $(<"$T/started")" "$1" $code
	wait_until 10 ended || fail "left: $(ps -s "$daemon" -o pid,args)"
}

# ---- without a mount ----
painted "$T/alone"
check "it says where" grep -qF "$T/alone/mount" "$T/out"
odd="$T/a b,ttl=1ms,c'd\"e"
painted "$odd"
cd "$odd" || exit 1
painted relative/to,this
cd "$T" || exit 1

# ---- whatever ends it; the next run removes what the last could not ----
for signal in INT TERM HUP QUIT KILL; do
	start "$T/ended"
	kill -$signal $run
	ends $((128 + $(kill -l $signal)))
	[ $signal = KILL ] || check "nothing is left" [ ! -e "$T/ended/mount.state" ]
done
start "$T/ended"
kill -KILL -- "-$daemon"
ends 1
check "it says why" grep -q '^lokt: .* gave up' "$T/started"
start "$T/ended"
kill -STOP $run
kill -KILL -- "-$daemon"
kill -KILL $run
wait $run 2>/dev/null
same "a dead mount" 1 "$(grep -c ' - fuse.loktfs ' /proc/self/mountinfo)"
painted "$T/ended" --private

start "$T/ended"
head -c 100000 /dev/zero >"$T/ended/mount/files/x" && sync -d "$T/ended/mount/files/x"
check "the state has a directory" [ -d "$T/ended/mount.state/contents" ]
kill -TERM $run
ends 143
check "a state with plain files is removed" [ ! -e "$T/ended/mount.state" ]

# ---- beside other mounts ----
start "$T/first"
painted "$T/second"
check "not the first one's, which may end any time" grep -qF "$T/second/mount" "$T/out"
kill -TERM $run
ends 143
lokt_start
painted "$T/there"
check "on the mount that there is" happened '.event == "acquire" and .name == "mosaic"'
before=$(count '.event == "acquire"')
painted "$T/there" --private
same "none there with --private" "$before" "$(count '.event == "acquire"')"
LOKT_MOUNT=$T/nowhere demo "$T/there"
same "a mount that is none" 1 $code
check "said" grep -q "$T/nowhere is not a lokt mount" "$T/out"
lokt_stop

# ---- it cannot start ----
mkdir -p "$T/way/mount"
echo x >"$T/way/mount/file"
refused_with "$T/way" "$T/way/mount could not be removed: Directory not empty"
same "not ours" x "$(<"$T/way/mount/file")"
rm -r "$T/way/mount"
mount --bind /dev/null /dev/fuse
refused_with "$T/way" "cannot mount at $T/way/mount"
umount /dev/fuse
if [ ! -e /usr/local/sbin/loktfs ] && [ ! -e /usr/sbin/loktfs ]; then
	mkdir "$T/bin"
	cp "$LOKT" "$T/bin"
	LOKT=$T/bin/lokt refused_with "$T/found" "no loktfs "
	as=(env "PATH=$PATH:${LOKTFS%/*}")
	LOKT=$T/bin/lokt painted "$T/found"
fi

# ---- somebody who is not root ----
user=65534 # fusermount3 wants one that has a name
mkdir "$T/home"
chown $user "$T/home"
cp "$LOKT" "$LOKTFS" "$T/home" # the checkout may be closed to other users
LOKT=$T/home/lokt
as=(env "HOME=$T/home" setpriv "--reuid=$user" "--regid=$user" --clear-groups)
if "${as[@]}" "$LOKT" --version >/dev/null 2>&1 && [ -u "$(command -v fusermount3)" ]; then
	# Where /dev/fuse is root's alone, another one is put over it.
	"${as[@]}" test -w /dev/fuse ||
		{ mknod -m 666 "$T/fuse" c 10 229 && mount --bind "$T/fuse" /dev/fuse; }
	if "${as[@]}" test -w /dev/fuse; then
		painted "$T/home/x"
		start "$T/home/x"
		kill -KILL $run
		ends 137
		painted "$T/home/x"
	fi
fi

# ---- outside a temporary folder, the daemon leaves dangling links in the mount point ----
as=()
mount -t tmpfs -o mode=755 none /mnt || fail "cannot cover /mnt"
painted /mnt/picture --private
