#!/usr/bin/env bash
# The programs need nothing that Ubuntu 22.04 or RHEL 9 lacks, as far as symbol versions and meson's warnings show.
#
#	oldest.sh BUILD PROGRAM…
#
# Exit: 0 they do not · 1 one does, with a line for each reason · 77 this system cannot tell.
set -u -o pipefail
export LC_ALL=C
declare -A oldest=([GLIBC]=2.34 [FUSE]=3.10 [OPENSSL]=3.0.0)

# later A B: version A is later than B.
later() {
	! printf '%s\n' "$1" "$2" | sort -CV
}

# too_new PROGRAM: prints each symbol that it takes from a later version of a library.
too_new() {
	local symbols library version
	symbols=$(objdump -T "$1" | grep -F '*UND*') || echo "$1: cannot read its symbols"
	while read -r library version; do
		[ -n "${oldest[$library]-}" ] && later "$version" "${oldest[$library]}" || continue
		awk -v tag="(${library}_$version)" -v program="${1##*/}" \
			'$(NF - 1) == tag { print program " needs " $NF " " tag }' <<<"$symbols"
	done < <(sed -n 's/.*(\([A-Z0-9_]*\)_\([0-9.]*\)).*/\1 \2/p' <<<"$symbols" | sort -u)
}

# Later headers rename old functions, such as strtol(3) in glibc 2.38 and fuse_session_new() in libfuse 3.17.
if later "$(getconf GNU_LIBC_VERSION)" 'glibc 2.37' || later "$(pkg-config --modversion fuse3)" 3.16.99; then
	echo "SKIP: the headers of this glibc or libfuse choose their own symbol versions"
	exit 77
fi
reasons=$(
	grep -E 'WARNING: Project (targets|targeting) .* introduced in' "$1/meson-logs/meson-log.txt"
	for program in "${@:2}"; do
		too_new "$program"
	done
)
[ -z "$reasons" ] || { echo "$reasons" && exit 1; }
