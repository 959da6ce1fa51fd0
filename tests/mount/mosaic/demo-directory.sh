#!/usr/bin/env bash
# suites: once first
# The demos use the home if the current directory cannot hold their files, as in the mount. A --dir in the mount is refused
# for that reason.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

unset LOKT_ROOT
export LOKT_MOUNT=$M
lokt_start
small=(--workers 2 --grid 2x2 --tile 4 --tile-delay 0 --chunk-delay 0)

# paints FOLDER PLACE FLAG…: the mosaic, typed in this folder, is painted below PLACE.
paints() {
	cd "$1" || fail "no folder $1"
	code 0 demo mosaic "${small[@]}" "${@:3}"
	same "the picture, from $1" "$2/demo/mosaic/mosaic.ppm" "$(tail -n 1 "$T/said")"
	code 0 demo mosaic --verify "$2/demo/mosaic"
	rm -r "$2"
	refute "it leaves something in $1" compgen -G '.lokt*'
	cd "$T" || exit 1
}

for folder in "$M" "$M"/{locks,leases,freezes,jobs,status,declared} /proc; do
	paints "$folder" "$HOME/.lokt"
done
paints "$M/files" "$HOME/.lokt" --grid 4x2 --tile 256 --chunk-size 1000000
paints "$M/files" "$HOME/.lokt" --private
paints "$M/files" .lokt
mkdir open closed && chmod 555 closed
paints open .lokt
is_root || paints closed "$HOME/.lokt"

for dir in "$M/new" "$L" "$L/new"; do
	code 1 demo mosaic "${small[@]}" --dir "$dir"
	told "$dir is inside a Lokt mount"
done
code 1 demo mosaic "${small[@]}" --dir "$M/files/new" --private
told "cannot mount its own lock service"

"$LOKT" demo playground --help >/dev/null 2>&1 && type -P etcd >/dev/null || exit 0 # the playground is optional
cd "$M/files" || exit 1
code 3 demo playground status
told "no playground in $HOME/.lokt/demo/playground"
code 1 demo playground start --dir new
told "new is inside a Lokt mount"
