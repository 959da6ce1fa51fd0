# shellcheck shell=sh
# Builds Lokt, and explains what this machine lacks. The scripts in tools/ and examples/playground.sh source this file.
# The functions that build expect to run at the top of the checkout.

# The options of build-quick/. -Og compiles in about half the time of a release. Warnings are not errors there, so a newer
# compiler's warnings cannot break a user's first build.
quick_options='-Doptimization=g -Ddebug=false'

# mount_advise PREFIX: prints the command with which an ordinary user starts a mount. PREFIX leads to the programs.
mount_advise() {
	if sudo -n -l true >/dev/null 2>&1 || { command -v sudo >/dev/null && id -nG | grep -qwE 'sudo|wheel|admin'; }; then
		echo "sudo install -d -o \"\$(id -u)\" /mnt/lokt && ${1}loktfs /mnt/lokt"
	else
		echo "${1}lokt mount"
	fi
}

# fuse_check: fails, with the cause and the remedy, if this user cannot open /dev/fuse.
fuse_check() {
	if [ ! -c /dev/fuse ]; then
		cause='/dev/fuse is missing' remedy='modprobe fuse'
	elif ! (: <>/dev/fuse) 2>/dev/null; then
		cause='you may not open /dev/fuse' remedy='chmod 666 /dev/fuse'
	else
		return 0
	fi
	cat >&2 <<-END
		Lokt cannot mount here: $cause.
		As root, run: $remedy
		A container needs these flags instead:
		    --device /dev/fuse --cap-add SYS_ADMIN --security-opt apparmor=unconfined
		See "Trying Lokt in a container" in tools/docs/lokt-containers.7.md.
	END
	return 1
}

# compiler_name COMMAND: prints which compiler that is, such as "gcc 14", or "missing".
compiler_name() {
	printf '#ifdef __clang__\nclang __clang_major__\n#else\ngcc __GNUC__\n#endif\n' |
		$1 -E -P - 2>/dev/null | grep -E '^(gcc|clang) [0-9]+$' || echo missing
}

# compiler_fits COMMAND: succeeds if it can build Lokt. meson.build has the same versions.
compiler_fits() {
	compiler=$(compiler_name "$1")
	case $compiler in
	gcc*) [ "${compiler#* }" -ge 16 ] ;;
	clang*) [ "${compiler#* }" -ge 22 ] ;;
	*) false ;;
	esac
}

# compiler_choose: succeeds if CC, or else cc, can build Lokt. If CC is unset and cc cannot, it exports an installed compiler
# that can as CC. It leaves CC unset for a good cc, because meson uses ccache only then.
compiler_choose() {
	! compiler_fits "${CC:-cc}" || return 0
	[ -z "${CC-}" ] || return 1
	for candidate in gcc-16 clang-22 gcc clang; do
		! compiler_fits $candidate || { export CC=$candidate && return; }
	done
	return 1
}

compiler_lack_say() {
	echo "Lokt needs gcc 16 or clang 22 to build, but ${CC:-cc} is $(compiler_name "${CC:-cc}")."
}

# compiler_require: as compiler_choose, but a failure prints its cause and the remedy.
compiler_require() {
	! compiler_choose || return 0
	compiler_lack_say >&2
	if [ -n "${CC-}" ]; then
		echo "Set CC to such a compiler, or let Lokt find or install one: unset CC" >&2
	else
		echo "To install one, run in Lokt's source: tools/deps" >&2
	fi
	return 1
}

# if_older NAME OLDEST VERSION: prints a line if that version is known and older.
if_older() {
	[ -z "$3" ] || printf '%s\n' "$2" "$3" | sort -CV || echo "$1 $3 is too old: Lokt needs $2 or later"
}

# Prints a line for each part of this machine that is too old.
too_old() {
	if_older meson 0.61 "$(meson --version)"
	if_older libfuse 3.10 "$(pkg-config --modversion fuse3)"
	if_older cJSON 1.7.13 "$(pkg-config --modversion libcjson)"
	if_older OpenSSL 3.0 "$(pkg-config --modversion libcrypto)"
	if_older glibc 2.34 "$(getconf GNU_LIBC_VERSION | cut -d ' ' -f 2)"
} 2>/dev/null

# Copies what explains a failure: the output of ninja's first failed command, or else the last lines.
failure_cut() {
	awk '/^FAILED: / && !failed++ { getline; shown = 1; next }
		/^\[[0-9]+\/[0-9]+\] |^ninja: / { shown = 0; next }
		shown { print }
		{ lines[++count] = $0 }
		END { if (!failed) for (i = count > 30 ? count - 29 : 1; i <= count; i++) print lines[i] }'
}

# After a failed build, says how to leave a conda environment. The scripts do not leave it by themselves, because a user without
# root may have meson or a library only there.
conda_advise() {
	[ -z "${CONDA_PREFIX-}" ] || cat <<-END
		The conda environment $CONDA_PREFIX is active.
		Its compiler, flags or pkg-config may hide the system's libraries.
		Leave it (with micromamba: micromamba deactivate), and then try again:

		    conda deactivate

	END
}

# conda_note DIR: records the active conda environment in DIR, because the build may use its compiler, flags and libraries.
conda_note() {
	[ -z "${CONDA_PREFIX-}" ] || [ ! -d "$1" ] || printf '%s\n' "$CONDA_PREFIX" >"$1/conda-prefix"
}

# conda_left DIR: succeeds if DIR was set up in a conda environment that is no longer active. Meson would keep using that
# environment's compiler and libraries.
conda_left() {
	[ -f "$1/conda-prefix" ] && [ "$(cat "$1/conda-prefix")" != "${CONDA_PREFIX-}" ]
}

# Copies the output of ninja, and shows its count of steps in one line of the terminal on descriptor 3.
progress_show() {
	while IFS= read -r line; do
		printf '%s\n' "$line"
		case $line in '['[0-9]*/[0-9]*'] '*)
			steps=${line%%]*} && steps=${steps#?}
			printf '\r%-40s' "${steps%/*} of ${steps#*/} steps are done" >&3
			;;
		esac
	done
	printf '\r%40s\r' '' >&3
}

# step_run COMMAND…: runs it, and keeps its output in $said. On a terminal it shows the progress.
step_run() {
	[ -t 1 ] || { said=$("$@" 2>&1) && return || return 1; }
	# A pipeline hides its first command's exit code, so a last line reports a success.
	{ said=$({ NINJA_STATUS='[%f/%t] ' "$@" 2>&1 3>&- && printf '\nsucceeded\n'; } | progress_show); } 3>&1
	[ "$(printf '%s\n' "$said" | tail -n 1)" = succeeded ]
}

# build_step COMMAND…: runs meson or ninja without its output. If that fails, it says why and exits.
build_step() {
	step_run "$@" && return
	printf '%s\n' "$said" | failure_cut >&2
	echo "${0##*/}: the build failed, for the reason above" >&2
	too_old >&2
	conda_advise >&2
	exit 1
}

# build_in DIR OPTIONS TARGET…: builds the targets in DIR. It runs meson setup with OPTIONS if DIR is new, if the checkout has
# moved, if a target needs a library that was installed after the last setup, or if the user has left a conda environment.
build_in() {
	folder=$1 options=$2
	shift 2
	[ ! -f "$folder/meson-private/coredata.dat" ] || options="--wipe $options"
	if conda_left "$folder" || ! { ninja -C "$folder" build.ninja && ninja -C "$folder" -n "$@"; } >/dev/null 2>&1; then
		# shellcheck disable=SC2086 # the options are words
		build_step meson setup $options "$folder"
		rm -f "$folder/conda-prefix"
		conda_note "$folder"
	fi
	# The user may have run meson setup by hand in this conda environment. Record it on failure, so that the folder is set up
	# again once the user has left it.
	(build_step ninja -C "$folder" "$@") || { conda_note "$folder" && exit 1; }
}

# build_targets TARGET…: builds these in build/, if that is configured. Otherwise it shares build-quick/ with tools/test,
# and build/lokt and build/loktfs are links to that build.
build_targets() {
	compiler_require
	echo "Building, which takes about a minute."
	if [ -f build/meson-private/coredata.dat ]; then
		build_in build '' "$@"
	else
		build_in build-quick "$quick_options" "$@"
		mkdir -p build && ln -sf ../build-quick/lokt ../build-quick/loktfs build
	fi
}
