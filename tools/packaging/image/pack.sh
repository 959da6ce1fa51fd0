# shellcheck shell=sh
# Builds the static lokt and the container image. tools/package sources this file in a copy of the tree, where every file is
# dated at the time of the commit.
#
# loktfs is linked statically too, because `loktfs --upgrade` runs the new program inside the old container, whose libraries
# may not fit.
umask 022
version=$(sed -n "s/^  version: '\(.*\)',/\1/p" meson.build)
made=$(stat -c %Y meson.build)
export LIBRARY_PATH="$tree/.cache/lib${LIBRARY_PATH:+:$LIBRARY_PATH}" # tools/deps puts libcjson.a there

lacks() {
	echo "tools/package: $1 is missing; \`tools/deps image\` installs it" >&2
	exit 1
}

# programs_build PROGRAM…: the linker writes PROGRAM.map beside each.
programs_build() {
	command -v busybox >/dev/null || lacks busybox
	for library in cjson zstd $(pkg-config --static --libs-only-l libcrypto | sed 's/\(^\| \)-l/ /g'); do
		[ ! -e "$tree/.cache/lib/lib$library.a" ] || continue # clang's -print-file-name ignores LIBRARY_PATH
		[ "$(${CC:-cc} -print-file-name="lib$library.a")" != "lib$library.a" ] || lacks "lib$library.a"
	done
	echo "Building $*, which takes about half a minute." >&2
	quietly env CFLAGS="-ffunction-sections -fdata-sections ${CFLAGS:--O2 -fstack-protector-strong -D_FORTIFY_SOURCE=2}" \
		LDFLAGS="-s -Wl,-Map=. ${LDFLAGS-}" meson setup --buildtype=plain --default-library=static "$work/build"
	quietly ninja -C "$work/build" "$@"
}

# archives_linked PROGRAM…: prints the static libraries of which these have a part. Debian's shared cJSON stands for the static
# one, which is built from the same source package. libgcc is left out, because the compiler may be no Debian package, and
# the GCC Runtime Library Exception lets a program contain it under the program's own terms.
archives_linked() {
	for program; do
		sed -n 's,^\(/.*\.a\)(.*,\1,p' "$work/build/$program.map"
	done | sort -u | sed -e '/\/libgcc\(_eh\)\?\.a$/d' -e "s,.*/libcjson\.a$,$(${CC:-cc} -print-file-name=libcjson.so),"
}

# package_of FILE: prints its Debian package, with the architecture if that may differ.
# dpkg knows some files of /usr only by their path without /usr.
package_of() {
	real=$(realpath "$1")
	dpkg-query -S "$real" "${real#/usr}" 2>/dev/null | grep -v 'diversion ' | sed -n '1s/[:,] .*//p' | grep . || {
		echo "tools/package: cannot find the licence of $1: no Debian package has that file; use the packaged one" >&2
		exit 1
	}
}

# licences_copy FOLDER: reads paths, one a line. Writes Lokt's licence, the terms and versions of the source packages of those
# files, and the texts that the terms cite.
licences_copy() {
	install -D -m 644 LICENSE "$1/lokt"
	while IFS= read -r file; do
		package=$(package_of "$file")
		cp "/usr/share/doc/${package%:*}/copyright" "$1/$(dpkg-query -W -f '${source:Package}' "$package")"
		dpkg-query -W -f '${Package}: Debian source package ${source:Package} ${source:Version}\n' "$package"
	done >"$work/sources"
	grep -ohE '/usr/share/common-licenses/[A-Za-z0-9.-]*[A-Za-z0-9]' "$1"/* | sort -u | xargs -I @ cp -L @ "$1"
	sort -u "$work/sources" >"$1/SOURCES"
}

# archive FOLDER [MEMBER…]: prints a tar archive that does not depend on who makes it, or when.
archive() {
	tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$made" -cf - -C "$@"
}

static_pack() {
	name=lokt-$version-linux-$(uname -m)
	install -D "$work/build/lokt" "$work/$name/lokt"
	archives_linked lokt | licences_copy "$work/$name/licences"
	archive "$work" "$name" | gzip -n >"$work/$name.tar.gz"
	deliver "$work/$name.tar.gz"
}

# authorities_copy FOLDER: writes Debian's public CAs where OpenSSL looks, and prints the path of one for its licence.
# This machine's own bundle may have private CAs.
authorities_copy() {
	root=$1
	set -- /usr/share/ca-certificates/mozilla/*.crt
	[ -e "$1" ] || lacks ca-certificates
	mkdir -p "$root/etc/ssl/certs" "$root/usr/lib/ssl"
	printf '%s\0' "$@" | LC_ALL=C sort -z | xargs -0 awk 1 >"$root/etc/ssl/certs/ca-certificates.crt"
	ln -s /etc/ssl/certs/ca-certificates.crt "$root/usr/lib/ssl/cert.pem"
	echo "$1"
}

# root_fill FOLDER: the files of the image. busybox runs loktfs-node, the probes, the server of the metrics, and the copy of an init container.
root_fill() {
	mkdir -p "$1/bin" "$1/etc" && mkdir -m 1777 "$1/tmp"
	install -D -t "$1/usr/bin" "$work/build/lokt"
	install -D -t "$1/usr/sbin" "$work/build/loktfs" tools/packaging/image/loktfs-node
	install -D -t "$1/usr/share/lokt/www/cgi-bin" tools/packaging/image/metrics
	install "$(command -v busybox)" "$1/bin"
	env -u LD_PRELOAD ldd "$1/bin/busybox" 2>/dev/null | grep -o '/[^ ]*' | tee "$work/copied" | xargs -r cp -L --parents -t "$1"
	for applet in $(busybox --list); do
		[ -e "$1/bin/$applet" ] || ln -s busybox "$1/bin/$applet"
	done
	echo root:x:0:0::/:/bin/sh >"$1/etc/passwd"
	echo root:x:0: >"$1/etc/group"
	authorities_copy "$1" >>"$work/copied"
	{ command -v busybox && cat "$work/copied" && archives_linked lokt loktfs; } | licences_copy "$1/usr/share/licences"
}

# blob TYPE: stores standard input in the layout, and prints the members of its descriptor.
blob() {
	cat >"$work/blob"
	sum=$(sha256sum <"$work/blob" | cut -c-64)
	printf '"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%s' "$1" "$sum" "$(wc -c <"$work/blob")"
	mv "$work/blob" "$work/oci/blobs/sha256/$sum"
}

sum_of() {
	echo "$1" | grep -oE '[0-9a-f]{64}'
}

# The OCI image layout, and the manifest.json that older versions of Docker read instead.
image_pack() {
	name=localhost/lokt:$version
	architecture=$(dpkg --print-architecture | sed 's/^armhf$/arm/; s/^i386$/386/; s/^ppc64el$/ppc64le/')
	mkdir -p "$work/oci/blobs/sha256"
	root_fill "$work/root"
	layer=$(archive "$work/root" . | blob layer.v1.tar)
	config=$(blob config.v1+json <<-END
		{"created":"$(date -u -d "@$made" +%FT%TZ)","architecture":"$architecture","os":"linux",
		"config":{"Env":["PATH=/usr/sbin:/usr/bin:/bin"],"Cmd":["lokt","--help"]},
		"rootfs":{"type":"layers","diff_ids":["sha256:$(sum_of "$layer")"]}}
	END
	)
	manifest=$(blob manifest.v1+json <<-END
		{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json","config":{$config},"layers":[{$layer}]}
	END
	)
	cat >"$work/oci/index.json" <<-END
		{"schemaVersion":2,"manifests":[{$manifest,
		"annotations":{"io.containerd.image.name":"$name","org.opencontainers.image.ref.name":"$name"}}]}
	END
	cat >"$work/oci/manifest.json" <<-END
		[{"Config":"blobs/sha256/$(sum_of "$config")","RepoTags":["$name"],"Layers":["blobs/sha256/$(sum_of "$layer")"]}]
	END
	echo '{"imageLayoutVersion":"1.0.0"}' >"$work/oci/oci-layout"
	archive "$work/oci" blobs index.json manifest.json oci-layout >"$work/lokt-$version-$architecture.oci.tar"
	deliver "$work/lokt-$version-$architecture.oci.tar"
}
