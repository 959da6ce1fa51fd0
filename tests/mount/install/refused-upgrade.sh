#!/usr/bin/env bash
# suites: once
# tools/install exits with 1 if a mount refuses the upgrade, and still tries the other mounts. A stand-in for meson installs
# the file $T/new as loktfs.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
need findmnt

mkdir bin tools && cp "$lib_tree"/tools/{install,build.sh} tools
install /dev/null tools/deps && install /dev/null bin/ninja
printf '#!/bin/sh\necho 1000\n' | install /dev/stdin bin/id # root's install would write to /etc
install /dev/stdin bin/meson <<END
#!/bin/sh
[ "\$1" = install ] || exit 0
install -D /dev/null "\$3/meson-logs/install-log.txt" && install -D '$T/new' '$T/prefix/bin/loktfs'
END

# installs CODE: tools/install exits with this code.
installs() {
	PATH=$T/bin:$PATH LOKT=tools/install code "$1" --prefix "$T/prefix"
}

cp "$LOKTFS" new
installs 0
mkdir 'a b'
LOKTFS=$T/prefix/bin/loktfs M="$T/a b" lokt_start "state=$T/other"
LOKTFS=$T/prefix/bin/loktfs lokt_start
installs 0
told "The mount at $M runs this build now"

for refusing in "$T/a b" "$M"; do
	printf '#!/bin/sh\n[ "$2" != "%s" ]\n' "$refusing" >new
	installs 1
	told "$T/prefix/bin/loktfs --upgrade $(sed "/ /s/.*/'&'/" <<<"$refusing")"
	same "the upgraded mounts" 1 "$(grep -c 'runs this build now' said)"
done

# A server whose mount is not visible here, as in a container or after a lazy unmount, has refused nothing.
exec 8<"$M/status.json"
check "the lazy unmount" fusermount3 -uz "$M"
installs 0
exec 8<&-
check "the other unmount" fusermount3 -u "$T/a b"
