# shellcheck shell=sh
# Unpacks Debian packages into the checkout, without root. tools/deps sources this.
#
#	.cache/root/       the files of the packages, and of those dependencies that the machine lacks
#	.cache/bin/        a link to each of their programs; the tests put it at the end of their PATH
#	.cache/lib/        libcjson.a, for the static programs
#	.cache/packages    the names that were asked for
#
# No script of a package runs, so no service starts. Remove .cache/ to get newer versions.
# shellcheck disable=SC2046,SC2086,SC2154 # the lists are words, and tools/deps sets $tree, $code and $offline
cache=$tree/.cache
apt=$cache/apt

# A cache serves one system. Backup programs skip a folder with this tag.
cache_open() {
	system="$(sed -n 's/^PRETTY_NAME=//p' /etc/os-release) $(dpkg --print-architecture)"
	[ "$(cat "$cache/system" 2>/dev/null)" != "$system" ] || return 0
	rm -rf "$cache" && mkdir "$cache"
	echo 'Signature: 8a477f597d28d172789f06886806bc55' >"$cache/CACHEDIR.TAG"
	: >"$cache/packages"
	echo "$system" >"$cache/system"
}

# apt_prepare: makes private lists of packages in $apt. The machine's own lists and hooks are left alone.
# It fails if any repository is down. The others can still be used.
apt_prepare() {
	rm -rf "$apt" && mkdir -p "$apt/lists/partial" "$apt/archives/partial"
	cat >"$apt/conf" <<-END
		#clear APT::Update;
		Dir::State::lists "$apt/lists";
		Dir::Cache "$apt";
		Debug::NoLocking "true";
		APT::Sandbox::User "$(id -un)";
	END
	apt-get -c "$apt/conf" update -o APT::Update::Error-Mode=any
}

is_offered() {
	LC_ALL=C apt-cache -c "$apt/conf" policy "$1" | grep -q 'Candidate: [0-9]'
}

# offered PACKAGE…: prints those that this system has. Debian 12 has promtool inside prometheus.
offered() {
	for name; do
		[ "$name" != promtool ] || is_offered promtool || name=prometheus
		if is_offered "$name"; then echo "$name"; fi
	done
}

# files_extract ROOT: unpacks what was downloaded. No program keeps a setuid bit, and no link leads out of ROOT needlessly.
files_extract() {
	mkdir -p "$1/usr/bin" "$1/usr/sbin" "$1/usr/lib" && ln -s usr/bin usr/sbin usr/lib "$1" || return
	ln -s ../etc "$1/usr/etc" # fish then finds its files beside itself
	for deb in "$apt"/archives/*.deb; do
		dpkg-deb --fsys-tarfile "$deb" | tar -x -C "$1" --keep-directory-symlink --no-same-owner --no-same-permissions \
			--exclude=./usr/share/doc --exclude=./usr/share/locale --exclude=./usr/share/man --exclude='*.jmod' || return
	done
	find "$1" -lname '/*' | while IFS= read -r link; do
		target=$1$(readlink "$link")
		[ ! -e "$target" ] || ln -sfnr "$target" "$link"
	done
}

# programs_relocate ROOT: each program finds its libraries in ROOT, and its other files through tests/harness/helpers/unpacked.c.
# Go programs need neither.
programs_relocate() {
	libraries=$(dpkg-query -L "libc6:$(dpkg --print-architecture)" | sed -n 's,.*/\([^/]*\)/libc\.so\.6$,usr/lib/\1,p')
	patchelf=$(PATH=$PATH:$1/usr/bin command -v patchelf) &&
		${CC:-cc} -O2 -D_GNU_SOURCE -shared -fPIC -o "$1/usr/lib/lokt-unpacked.so" "$tree/tests/harness/helpers/unpacked.c" || return
	find "$1/usr/bin" "$1/usr/sbin" -type f ! -name patchelf | while IFS= read -r program; do
		case $(readelf -SW "$program" 2>/dev/null) in
		*.go.buildinfo*) ;;
		*.interp*)
			own=$("$patchelf" --print-rpath "$program" | sed -E 's,^/usr(.*),$ORIGIN/..\1:&,')
			"$patchelf" --force-rpath --set-rpath "\$ORIGIN/../../$libraries:\$ORIGIN/../lib${own:+:$own}" "$program" &&
				"$patchelf" --add-needed lokt-unpacked.so "$program" || exit
			;;
		esac
	done
}

# Links the programs, also those that a package's script would name through update-alternatives.
programs_link() (
	mkdir -p "$cache/bin" && cd "$cache/bin" && find . -lname '../root/*' -delete || exit
	for program in ../root/usr/sbin/* ../root/usr/bin/* ../root/usr/lib/jvm/default-java/bin/java*; do
		[ ! -f "$program" ] || ln -sf "$program" .
	done
	[ ! -e php.default ] || ln -sf php.default php
	[ ! -e ksh93 ] || ln -sf ksh93 ksh
)

# packages_unpack PACKAGE…: makes .cache/root anew.
packages_unpack() {
	apt-get -c "$apt/conf" install -y --download-only --no-install-recommends $(offered "$@" patchelf) &&
		files_extract "$apt/root" && programs_relocate "$apt/root" &&
		rm -rf "$cache/root" && mv "$apt/root" "$cache/root" && programs_link
}

# cache_unpack PACKAGE…: adds those that are neither installed nor in the cache.
cache_unpack() {
	new=$(printf '%s\n' $(missing "$@") | grep -vxFf "$cache/packages" | words)
	[ -n "$new" ] || return 0
	echo "Unpacking into $cache, with their dependencies: $new"
	wanted="$new $(cat "$cache/packages")"
	if ! logged apt_prepare; then
		wanted=$(offered $wanted) # the next run asks for the others again
		[ -n "$(offered $new)" ] || { say "cannot download them: apt-get gives its reason above; repeat this with a network" && exit "$offline"; }
	fi
	logged packages_unpack $wanted || { say "cannot unpack them; the reason is above" && exit 1; }
	printf '%s\n' $wanted >"$cache/packages"
	rm -rf "$apt"
}

cjson_build() (
	apt_prepare || : # a stranger's repository may be down
	cd "$apt" || exit
	apt-get -c conf indextargets --format 'deb-src $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Identifier: Packages' |
		grep -E ' (main|universe)$' | sort -u >sources.list
	set -- -c conf -o "Dir::Etc::sourcelist=$PWD/sources.list" -o Dir::Etc::sourceparts=-
	apt-get "$@" update || : # as above
	apt-get "$@" source cjson && ${CC:-cc} -O2 -ffunction-sections -DENABLE_LOCALES -c cjson-*/cJSON.c &&
		ar rc libcjson.a cJSON.o && install -D -m 644 -t "$cache/lib" libcjson.a
)

# Debian has no static cJSON, so it is compiled from the source package.
cjson_provide() {
	[ ! -e "$cache/lib/libcjson.a" ] && [ "$code" = 0 ] || return 0
	echo "Building $cache/lib/libcjson.a from the source package"
	logged cjson_build || { say "cannot build it; the reason is above" && exit 1; }
	rm -rf "$apt"
}

# Debian has no kubelet or CoreDNS, and its Prometheus cannot find pods. They come from conda-forge if micromamba is installed,
# and their tests are skipped otherwise.
kubernetes_provide() {
	[ ! -e "$cache/bin/kube-prometheus" ] && command -v micromamba >/dev/null || return 0
	echo "Unpacking into $cache: Kubernetes, CoreDNS and Prometheus, from conda-forge"
	logged micromamba create -y -r "$cache/mamba" -p "$cache/mamba/kubernetes" --override-channels -c conda-forge --no-deps \
		kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34 coredns prometheus &&
		(cd "$cache/mamba/kubernetes/bin" && mv prometheus kube-prometheus &&
			install -D -t "$cache/bin" kube-apiserver kube-controller-manager kube-scheduler kubectl kubelet coredns kube-prometheus) ||
		say "continuing without Kubernetes"
	rm -rf "$cache/mamba"
}

etcd_download() (
	apt_prepare || : # a stranger's repository may be down
	cd "$apt" && apt-get -c conf download etcd-server && dpkg-deb -x etcd-server_*.deb root
)

# Debian's package would start and enable a service. The script on the PATH yields to that package, once it is installed.
# Root may run this in a user's checkout, so the cache is left alone.
etcd_provide() {
	! command -v etcd >/dev/null || return 0
	echo "Installing without a service: /usr/local/bin/etcd /usr/local/lib/lokt-etcd/etcd"
	may_be_root || { say "you may not install etcd; an admin can, as root: '$tree/tools/deps' cluster" && exit 77; }
	apt=$(mktemp -d)/apt
	trap 'rm -rf "${apt%/apt}"' EXIT
	trap 'exit 130' INT TERM HUP
	logged etcd_download || { say "cannot download etcd-server; the reason is above" && exit 1; }
	cat >"$apt/etcd" <<-'END'
		#!/bin/sh
		[ ! -x /usr/bin/etcd ] || exec /usr/bin/etcd "$@"
		exec /usr/local/lib/lokt-etcd/etcd "$@"
	END
	as_root install -D -t /usr/local/lib/lokt-etcd "$apt/root/usr/bin/etcd"
	as_root install -D -t /usr/local/bin "$apt/etcd"
}
