#!/usr/bin/env bash
# suites: checked first kernel
# Every file can be copied whole, whatever the program uses: read(2), sendfile(2) or mmap(2), by the size or to the end.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need python3
lokt_start
"$CROWD" churn 1 200 "$L" >"$T/churn" || fail "$(cat "$T/churn")" # a log of more than one page or two
echo 10m >"$M/leases/leased"
echo 1h >"$M/freezes/frozen"
: >"$M/leases/watched@overdue=1h"
files=(README status.json status.txt status/leased jobs.json jobs.txt recent.txt jobs/watched metrics audit.jsonl leases/leased freezes/frozen status/leased.json status/unused.json)

cat >"$T/copy.py" <<'EOF'
import mmap, os, sys

def send(fd, to):
    """Copies as busybox cat does: sendfile(2) to the end, or read(2) when that is refused at once."""
    os.lseek(to, 0, os.SEEK_SET)
    sent = 0
    try:
        while count := os.sendfile(to, fd, sent, 1 << 20):
            sent += count
    except OSError as error:
        if sent or error.errno != 22:
            raise
        return None
    return os.pread(to, 1 << 20, 0)

def check(path, what, wanted, got):
    if wanted != got:
        sys.exit(f"{path}: {what}: wanted {wanted!r}, got {got!r}")

for path in sys.argv[1:]:
    to = os.memfd_create("to")
    fd = os.open(path, os.O_RDONLY)
    sent = send(fd, to)                      # before anything asks for the size
    size = os.fstat(fd).st_size
    text = os.pread(fd, 1 << 20, 0)
    if not path.endswith("audit.jsonl"):     # others may write to that meanwhile
        check(path, "sendfile", text, sent)
        check(path, "st_size", len(text), size)
        check(path, "mmap", text, mmap.mmap(fd, 0, mmap.MAP_PRIVATE, mmap.PROT_READ)[:])
    check(path, "the end", b"\n", sent[-1:])
    again = os.open(f"/proc/self/fd/{fd}", os.O_RDONLY)
    sent, text = send(again, os.memfd_create("to")), os.pread(again, 1 << 20, 0)
    check(path, "opened again", b"\n", text[-1:])
    check(path, "sendfile of that is whole or refused", True, sent in (None, text))
EOF
check "one after the other" python3 "$T/copy.py" "${files[@]/#/$M/}"
pids=()
for ((i = 0; i < 4; i++)); do
	python3 "$T/copy.py" "${files[@]/#/$M/}" "${files[@]/#/$M/}" >"$T/out.$i" 2>&1 &
	pids+=($!)
done
for i in "${!pids[@]}"; do
	wait "${pids[i]}" || fail "several at once: $(cat "$T/out.$i")"
done

# A look costs no more than a look: the number and the time stay, as programs that copy check.
for file in "${files[@]}"; do
	same "the number of $file" "$(stat -c %i "$M/$file")" "$(stat -c %i "$M/$file")"
	size=$(stat -c %s "$M/$file")
	[[ $file = *.txt && $size = 1 ]] || [ "$size" -gt 50 ] || fail "the size of $file: $size"
done

# The text goes with the server. What was open then is refused to sendfile(2), and read(2) starts a fresh one.
# Linux 6.1 does not use the page cache for sendfile(2), so that starts a fresh text too.
exec 8<"$M/status.json" 7<"$M/leases/leased"
lokt_die
cat >"$T/after.py" <<'EOF'
import json, os
for fd in 8, 7:
    try:
        to = os.memfd_create("to")
        os.sendfile(to, fd, 0, 1 << 20)
        sent = os.pread(to, 1 << 20, 0)
        assert sent[-2:] == b"}\n" and json.loads(sent), sent
    except OSError as error:
        assert error.errno == 22, error
    text = os.read(fd, 1 << 20)
    assert text[-2:] == b"}\n", text
EOF
check "after a restart" python3 "$T/after.py"
exec 8<&- 7<&-
check "opened after it" python3 "$T/copy.py" "${files[@]/#/$M/}"

# sendfile(2) continues after a file of the log that is lost.
lokt_stop
lokt_start audit_max=1M
log_grow 1 800
lokt_stop
logs=("$S"/log.*)
rm "${logs[1]}"
lokt_start
python3 -c 'import shutil, sys; shutil.copyfile(*sys.argv[1:])' "$M/audit.jsonl" "$T/sent"
check "a copy has all that is left" cmp "$T/sent" <(cat "$S"/log.*)
