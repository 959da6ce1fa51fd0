#!/usr/bin/env bash
# suites: checked first
# Checks that lokt doctor tells two builds of one version apart, and that its advice works. It must never suggest a
# downgrade.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

M="$T/a mount"
mkdir "$M" other
lokt_start
export LOKT_MOUNT=$M PATH=$LOKT_BUILD:$PATH
version=$(jq -r .daemon.version "$M/status.json")
commit=$(jq -r .daemon.commit "$M/status.json")
this="$version ($commit)" other="$version (${commit//?/z})"
sed "s/$commit/${commit//?/z}/g" "$LOKTFS" >other/loktfs && chmod +x other/loktfs

# Another build is installed, and then it serves.
PATH=$T/other:$PATH code 0 doctor
told "warn  version      lokt and the serving loktfs are $this, but $T/other/loktfs is $other — install both from the newer build"
check "the upgrade" other/loktfs --upgrade "$M"
PATH=$T/other:$PATH code 0 doctor
told "warn  version      lokt is $this, but loktfs $other serves the mount — install both from the newer build, then upgrade it with: "
told "loktfs --upgrade '$M'"

# This build is installed again.
code 0 doctor
told "warn  version      lokt and the installed loktfs are $this, but loktfs $other serves the mount — upgrade it with: "
check "the advice" eval "$(sed -n 's/^warn  version .* — upgrade it with: //p' said)"
lokt_started
code 0 doctor
told "ok    version      lokt and loktfs are $this"

# A program that names no build is ignored.
printf '#!/bin/sh\necho nonsense\n' >other/loktfs.new && chmod +x other/loktfs.new && mv other/loktfs{.new,}
PATH=$T/other:$PATH code 0 doctor
told "ok    version      lokt and loktfs are $this"

# newer_serves EDIT: after an upgrade to a program with this edit, doctor does not advise the way back.
newer_serves() {
	sed "s/$commit/${commit//?/z}/g; $1" "$LOKTFS" >other/loktfs.new && chmod +x other/loktfs.new && mv other/loktfs{.new,}
	check "the upgrade" other/loktfs --upgrade "$M"
	lokt_started
	code 0 doctor
	told "warn  version      lokt is $this, but the newer loktfs "
	told "(${commit//?/z}) serves the mount — an export may be incomplete"
	refute "doctor advises a downgrade after $1" grep -e --upgrade said
}
time=$(jq .daemon.commit_time "$M/status.json")
newer_serves "s/${version//./[.]}/9${version:1}/g"
[ "$time" = 0 ] || newer_serves "s/$time/$((time + 1))/g"

# A shell in the daemon's own container gets the warning too.
if unshare -m true 2>/dev/null; then
	unshare -m "$LOKT" doctor >said
	told "warn  version      lokt is $this, but the newer loktfs "
	told "replace this container"
fi

# Versions are ordered by their numbers, so 9 comes before 10.
sed "s/${version//./[.]}/0.9.99/g" "$LOKTFS" >other/older && chmod +x other/older
check "the way back" other/older --upgrade "$M"
lokt_started
code 0 doctor
told "but loktfs 0.9.99 ($commit) serves the mount — upgrade it with: "
