# shellcheck shell=bash
# Debian packages for the tests. Source it after lib.sh.

# package_build: sets `package` to LOKT_PACKAGE, or to the package of the last commit. Tests of one commit share one build.
package_build() {
	local folder=$LOKT_BUILD/package commit
	package=${LOKT_PACKAGE-}
	[ -z "$package" ] || return 0
	need dh
	commit=$(git -C "$lib_tree" rev-parse HEAD 2>/dev/null) || commit=$T
	(
		flock 9
		[ "$(cat "$folder/commit" 2>/dev/null)" != "$commit" ] || exit 0
		rm -rf "$folder" && mkdir "$folder" && DEB_BUILD_OPTIONS=noopt "$lib_tree/tools/package" "$folder" &&
			echo "$commit" >"$folder/commit"
	) 9>"$folder.lock" >"$T/said" 2>&1 || fail "$(tail -n 20 "$T/said")"
	package=$(echo "$folder"/loktfs_*.deb)
}

# package_release FILE: packs the programs, the units and the maintainer scripts of the last release.
package_release() {
	local programs root=$T/release file version commit
	read -r version commit < <(tail -n 1 "$lib_tree/tests/promises/releases.txt")
	programs=$("$lib_tree/tests/promises/build-release.sh" "$version") || case $? in
	77) skip "${programs#SKIP: }" ;;
	*) fail "cannot build the release" ;;
	esac
	mkdir -p "$root/DEBIAN" "$root/usr/lib/systemd/system"
	install -D "$programs/lokt" "$root/usr/bin/lokt"
	install -D "$programs/loktfs" "$root/usr/sbin/loktfs"
	for file in loktfs@.service.in loktfs-early@.service; do
		git -C "$lib_tree" show "$commit:tools/packaging/share/$file" | sed 's,@sbindir@,/usr/sbin,' \
			>"$root/usr/lib/systemd/system/${file%.in}"
	done
	for file in postinst prerm postrm; do
		git -C "$lib_tree" show "$commit:tools/packaging/debian/$file" | install /dev/stdin "$root/DEBIAN/$file"
	done
	printf '%s\n' 'Package: loktfs' "Version: $version" "Architecture: $(dpkg --print-architecture)" \
		'Maintainer: The Lokt authors <lokt@example.org>' 'Description: the release' >"$root/DEBIAN/control"
	check "the package of the release" dpkg-deb -Znone -b "$root" "$1"
}
