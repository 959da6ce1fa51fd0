#!/usr/bin/env bash
# lokt doctor tells two builds of one version apart, and its advice works.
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
told "warn  version      lokt and the serving loktfs are $this, but $T/other/loktfs is $other — install both from one build"
check "the upgrade" other/loktfs --upgrade "$M"
PATH=$T/other:$PATH code 0 doctor
told "warn  version      lokt is $this, but loktfs $other serves the mount — install both from one build, then run "
told "loktfs --upgrade '$M'"

# This build is installed again.
code 0 doctor
told "warn  version      lokt and the installed loktfs are $this, but loktfs $other serves the mount — run "
check "the advice" eval "$(sed -n 's/^warn  version .* — run //p' said)"
lokt_started
code 0 doctor
told "ok    version      lokt and loktfs are $this"

# A program that names no build is ignored.
printf '#!/bin/sh\necho nonsense\n' >other/loktfs.new && chmod +x other/loktfs.new && mv other/loktfs{.new,}
PATH=$T/other:$PATH code 0 doctor
told "ok    version      lokt and loktfs are $this"
