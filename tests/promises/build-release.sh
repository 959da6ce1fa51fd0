#!/usr/bin/env bash
# Builds loktfs and lokt of a release from git history, and prints the directory that has them.
#
#	old=$(tests/promises/build-release.sh VERSION) || { code=$?; echo "$old"; exit $code; }
#
# The directory is release-VERSION in LOKT_BUILD (build/ in the tree when unset). The first call builds it, without
# optimisation. Calls that come meanwhile wait for that build.
# Exit: 0 built · 1 the build failed · 64 usage · 77 the history is missing, and the output is one line that says so.
set -u -o pipefail
commit=$("$(dirname "$0")/commit-of" "${1-}") || exit
tree=$(cd "$(dirname "$0")/../.." && pwd)
build=$(cd "${LOKT_BUILD:-$tree/build}" && pwd) || exit 1
release=$build/release-$1
work=$release.work
. "$tree/tools/build.sh"

# The directory appears with one rename, so a build that was interrupted leaves no half of it.
release_build() {
	compiler_require && rm -rf "$work" && mkdir -p "$work/programs" &&
		git -C "$tree" -c core.abbrev=7 archive "$commit" | tar -x -C "$work" &&
		meson setup --buildtype=plain "$work/build" "$work" &&
		ninja -C "$work/build" loktfs lokt &&
		mv "$work/build/loktfs" "$work/build/lokt" "$work/programs" &&
		mv "$work/programs" "$release"
}

exec 9>"$release.lock" && flock 9 || exit 1
if [ ! -d "$release" ]; then
	if ! git -C "$tree" cat-file -e "$commit^{commit}" 2>/dev/null; then
		echo "SKIP: git has no commit ${commit:0:7} here; use a clone with its whole history"
		exit 77
	fi
	trap 'rm -rf "$work"' EXIT
	if ! said=$(release_build 2>&1); then
		printf 'cannot build the release %s:\n%s\n' "$1" "$(tail -n 20 <<<"$said")" >&2
		exit 1
	fi
fi
echo "$release"
