#!/usr/bin/env bash
# suites: checked kernel
# Checks that a removed file exists until the kernel drops its last reference. Such files count against separate limits,
# and no longer against their owner's usual ones.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/files-lib.sh" || exit 1

lokt_start
check "removed files" python3 "$lib_tree/tests/harness/helpers/removed.py" "$M" "$M"
lokt_started
wait_until 10 no_strays || fail "contents are left: $(ls "$S/contents")"

lokt_stop
lokt_start max_space=64K,max_files=4
check "the limits" python3 - "$R/big" "$S/contents" "$(on_cluster && echo "$M/audit.jsonl")" <<'END'
import errno, os, sys, time
path, contents, audit = sys.argv[1:]
paths, opened = [], []
forgotten = lambda: open(audit, "rb").read().count(b'"event":"forget"')
before = audit and forgotten()
for i in range(60):  # each file takes all of the user's space
    with open(path, "wb") as file:
        file.write(bytes([i]) * os.statvfs(path).f_bavail * 1024)
    paths.append(os.open(path, os.O_PATH))
    os.unlink(path)
    while audit and forgotten() <= before + i:  # until then the hosts share it, and an open file counts
        time.sleep(0.002)
    try:
        opened.append(os.open(f"/proc/self/fd/{paths[-1]}", os.O_RDONLY))
    except OSError as error:
        assert error.errno == errno.ESTALE, error
assert 0 < len(opened) < 60 and all(os.read(fd, 1) == bytes([i]) for i, fd in enumerate(opened))
assert os.fstat(paths[-1]).st_size > 0
used = sum(entry.stat().st_size for entry in os.scandir(contents))
assert used < 4 * os.statvfs(os.path.dirname(path)).f_blocks * 1024, used
END
wait_until 10 no_strays || fail "contents are left: $(ls "$S/contents")"

lokt_stop
lokt_start max_space=1G,max_file_size=64M
check "large closed files go early, but for the last" python3 - "$R/big" "$(on_cluster && echo "$M/audit.jsonl")" <<'END'
import errno, os, sys, time
paths, audit = [], sys.argv[2]
forgotten = lambda: open(audit, "rb").read().count(b'"event":"forget"')
before = audit and forgotten()
for size in 20 << 20, 40 << 20:
    with open(sys.argv[1], "wb") as file:
        file.truncate(size)
    paths.append(os.open(sys.argv[1], os.O_PATH))
    os.unlink(sys.argv[1])
while audit and forgotten() < before + 2:
    time.sleep(0.002)
assert os.fstat(paths[1]).st_size == 40 << 20
try:
    os.open(f"/proc/self/fd/{paths[0]}", os.O_RDONLY)
    sys.exit("both are kept")
except OSError as error:
    assert error.errno == errno.ESTALE, error
END
