#!/usr/bin/env bash
# The layers: what each may include, and what the engine may call.
#
#	layers.sh TREE BUILD
#
# core/   itself; the C library's string and integer headers; libcrypto for the chain
# fs/     core/, libfuse, POSIX; only the few files that speak FUSE include its header. Of the log it includes journal.h
#         and its neighbours, never log/local/. Only fs/net/ uses OpenSSL and libnghttp2.
#         fs/os/ includes only itself, core/base/ and POSIX, because the tools link it too
# tools/  core/base/ and fs/os/; otherwise it uses the mount.
#         Only tools/demos/playground/ uses libcurl, and only its web/ uses libmicrohttpd.
#         Only tools/lokt/base/json_exact.c calls cJSON's printer, which changes large integers
# examples/   none of these: they use the mount
# tests/  core/, and the mount; fuzz/, sim/server/ and sim/cluster/ the daemon too, and fuzz/, sim/guard/ and
#         playground/ the tools
#
# Within core/, fs/ and tools/, a folder includes only itself and those after it in `rooms`.
# The same holds for calls and variables, but for host_open()'s reference to backend_cluster. Each folder
# of fs/cluster/ keeps its state.h to itself, and only host/ and cluster.c write struct cluster.
# The cluster's code and its README name the same rules.
# fs/files/ and fs/serve/ reach a cluster only through fs/engine/backend.h.
# No I/O, clock, threads, globals of the process, errno or fuse in core/. The rules are tried on a
# tree that breaks each of them first: a check that finds nothing there finds nothing anywhere.
# Exit: 0 all layers hold · 1 one does not, with a line for each breach · 77 no nm(1).
set -u
export LC_ALL=C

# What the engine may take from outside itself: memory, strings, numbers as text, SHA-256, and what
# compilers and sanitizers add.
calls='malloc|calloc|realloc|free|qsort|bsearch|strto(l|ll|ul|ull|imax|umax)
mem(chr|cmp|cpy|move|set|mem|rchr|pcpy)|bcmp|st(r|p)n?cpy|str(n?len|n?cmp|n?casecmp|r?chr|str|spn|cspn|sep)
strpbrk|strverscmp|v?snprintf|(__isoc(99|23)_)?sscanf|is[a-z]+|to(lower|upper)|__ctype_[a-z_]+|__isoc23_strto[a-z]+
EVP_(MD_CTX_(new|free|reset|copy_ex)|Digest(Init|Init_ex|Init_ex2|Update|Final|Final_ex)?|sha256)
EVP_(Q_digest|MD_fetch|MD_free)|SHA256(_Init|_Update|_Final)?
__assert_fail|abort|__[a-z]+_chk|__stack_chk_fail|_GLOBAL_OFFSET_TABLE_
__(a|u|m|l|t)san_.*|__ubsan_.*|__sanitizer_.*|__gcov_.*|__llvm_profile_.*|__start_.*|__stop_.*'
headers='string|strings|stdint|stdbool|stddef|stdarg|inttypes|limits|stdlib|stdio|ctype|assert'
headers="$headers|stdalign|stdatomic|endian|openssl/(evp|sha)"

# undefined ARCHIVE: what it calls and does not have itself.
undefined() {
	comm -23 <(nm -u "$1" 2>/dev/null | awk 'NF == 2 { print $2 }' | sort -u) \
		<(nm --defined-only "$1" 2>/dev/null | awk 'NF == 3 { print $3 }' | sort -u)
}

check_calls() {
	undefined "$1" | grep -vxE "$(paste -sd '|' <<<"$calls")" | sed 's/^/core calls /'
}

# includes TREE FOLDER: "file what" for each #include below the folder, with <> or "" kept.
includes() {
	(cd "$1" && find "$2" -name '*.[ch]' -exec grep -HE '^[[:space:]]*#[[:space:]]*include' {} + 2>/dev/null) |
		sed -E 's/^([^:]*):[[:space:]]*#[[:space:]]*include[[:space:]]*([<"][^>"]*[>"]).*/\1 \2/'
}

# own TREE FILE NAME FOLDER: a quoted name that is beside the file, or in its layer's folder.
own() {
	case $3 in
	*..*) return 1 ;;
	esac
	[ -e "$1/${2%/*}/$3" ] || [ -e "$1/$4/$3" ] || { [ "${3%%/*}" = "$4" ] && [ -e "$1/$3" ]; }
}

check_includes() {
	local tree=$1 layer file what name
	for layer in core fs tools examples tests; do
		[ -d "$tree/$layer" ] || continue
		while read -r file what; do
			name=${what:1:${#what}-2}
			case $layer:$what in
			core:\<*) [[ $name =~ ^($headers)(\.h)$ ]] && continue ;;
			*:\<microhttpd*) [[ $file = tools/demos/playground/web/* ]] && continue ;;
			*:\<curl/*) [[ $file = tools/demos/playground/* ]] && continue ;;
			fs:\<curses* | fs:\<ncurses* | fs:\<cjson*) ;;
			fs:\<openssl* | fs:\<nghttp2*) [[ $file = fs/net/*.c ]] && continue ;;
			fs:\<zstd*) [[ $file = fs/cluster/host/frame.c ]] && continue ;;
			tools:\<fuse* | examples:\<fuse*) ;;
			tests:\<fuse*) [[ $file = tests/@(speed|fuzz|sim/server)/* ]] && continue ;; # the benchmark's floor, and below
			*:\<*) continue ;;
			core:* | examples:*) own "$tree" "$file" "$name" "$layer" && continue ;;
			fs:*)
				[[ $name = core/base/* ]] || own "$tree" "$file" "$name" fs && continue
				[[ $name = core/* && $file != fs/os/* ]] && continue
				;;
			tools:*)
				own "$tree" "$file" "$name" tools/lokt || own "$tree" "$file" "$name" tools/demos && continue
				[[ $name = @(core/base|fs/os)/* ]] && continue
				;;
			tests:*)
				[[ $file = tests/@(fuzz|sim/cluster|sim/server)/* && $name = fs/* ]] && continue # the daemon, without a kernel
				[[ $file = tests/fuzz/* && $name = tools/* ]] && continue
				[[ $file = tests/playground/* && -f $tree/tools/demos/$name ]] && continue
				[[ $file = tests/sim/guard/* && -f $tree/tools/lokt/$name ]] && continue
				[[ $name = core/* ]] || own "$tree" "$file" "$name" tests && continue
				;;
			esac
			echo "$file includes $what"
		done < <(includes "$tree" "$layer")
	done
}

# The folders from the top down. Two that are joined by a comma may not use each other. A folder that is not listed
# belongs to the listed one that contains it. All of core/ but base/ may include engine.h, so it counts as core/state.
rooms='core/view core/restore core/engine.c core/rules core/state core/base
fs/main.c fs/serve fs/files/locks fs/files/views fs/files/plain fs/files/lost fs/files/common
fs/supervisor fs/supervisor/comeback,fs/supervisor/upgrade fs/supervisor/start fs/options fs/orphans fs/engine/uplink fs/engine
fs/cluster fs/cluster/follow fs/cluster/checks fs/cluster/session fs/cluster/requests fs/cluster/upkeep fs/cluster/host
fs/cluster/machine fs/log fs/log/local fs/carry fs/store fs/net fs/system/proc,fs/system/fuse fs/system fs/os
tools/lokt/commands
tools/lokt/commands/cron,tools/lokt/commands/doctor,tools/lokt/commands/guard,tools/lokt/commands/mount,tools/lokt/commands/move,tools/lokt/commands/status,tools/lokt/commands/top,tools/lokt/commands/why
tools/lokt/commands/declare,tools/lokt/commands/jobs tools/lokt/commands/acquire,tools/lokt/commands/stats tools/lokt/commands/audit
tools/packaging/image,tools/demos/mosaic,tools/demos/playground tools/lokt/explain/why tools/lokt/explain
tools/lokt/client tools/lokt/client/log tools/lokt/client/mount tools/lokt/client/setup tools/lokt/client/proc
tools/lokt/client/view tools/lokt/base'

# sources TREE: the C files of the product.
sources() {
	(cd "$1" && find core fs tools -name '*.[ch]')
}

# edges TREE LAYER: "file header" for each include within the layer, both as paths from the top of the tree.
edges() {
	local file what header
	includes "$1" "$2" | while read -r file what; do
		[[ $what = '"'* ]] || continue
		what=${what//\"/}
		for header in "${file%/*}/$what" "$2"/{,lokt/,demos/}"$what" "$what"; do
			[[ $header = "$2"/* && -e $1/$header ]] && echo "$file $header" && break
		done
	done
}

# objects TREE BUILD: "source object" for each compiled file of the product. Tests compile some of them again.
objects() {
	python3 - "$1" "$2" <<-'END'
		import json, os, re, sys
		tree, build = sys.argv[1:]
		product = r"(core/libcore(-base)?|fs/(cluster/libcluster|net/libnet|libdaemon)|tools/lokt/libbase)\.a\.p/"
		product += r"|(lokt|tools/demos/playground/lokt-playground)\.p/|loktfs\.p/fs_main"
		for unit in json.load(open(f"{build}/compile_commands.json")):
		    source = os.path.relpath(os.path.realpath(os.path.join(build, unit["file"])), os.path.realpath(tree))
		    if re.match(product, unit["output"]) and re.match("(core|fs|tools)/", source):
		        print(source, f"{build}/{unit['output']}")
	END
}

# Reads "source object" for the files of one program, and prints "source source symbol" for each use of another file's symbol.
uses_match() {
	local list
	list=$(cat)
	{ echo "$list" && cut -d ' ' -f 2- <<<"$list" | xargs -rd '\n' nm -AgP 2>/dev/null; } | awk '
		!/: / { sources[substr($0, length($1) + 2)] = $1; next }
		{ source = sources[substr($0, 1, index($0, ": ") - 1)]; $0 = substr($0, index($0, ": ") + 2) }
		$2 == "U" { used[source " " $1]; next }
		{ home[$1] = source }
		END { for (use in used) if (split(use, u, " ") && u[2] in home) print u[1], home[u[2]], u[2] }'
}

# uses TREE BUILD: the same within each layer. lokt and the playground are separate programs, and may have the same names.
uses() {
	local all
	all=$(objects "$@")
	{
		grep ^core/ <<<"$all" | uses_match
		grep ^fs/ <<<"$all" | uses_match
		grep ^tools/ <<<"$all" | grep -v ^tools/demos/playground/ | uses_match
		grep -E '^tools/(demos/playground|lokt/base)/' <<<"$all" | uses_match
	} | sort -u
}

# Reads lines of sources, edges and uses, and prints those that break the order of the rooms.
check_rooms() {
	awk -v rooms="${rooms//$'\n'/ }" '
		function room(path) {
			if (path == "core/engine.h")
				return "core/state"
			while (!(path in place) && sub(/\/[^\/]*$/, "", path))
				continue
			return path
		}
		BEGIN {
			for (i = split(rooms, rows, " "); i > 0; i--)
				for (j = split(rows[i], row, ","); j > 0; j--)
					place[row[j]] = i
		}
		{ from = room($1); to = room($2); uses = NF == 3 ? " uses " $3 " of " : " includes " }
		NF == 1 && !(from in place) { print $1 " is in no folder that tests/tree/layers.sh lists" }
		$1 == "fs/engine/host.c" && $3 == "backend_cluster" { next }
		$2 == "fs/cluster/cluster.h" && from ~ /^fs\/cluster/ && from != "fs/cluster/machine" { next }
		NF == 2 && $2 ~ /^fs\/cluster\/[a-z]+\/state.h$/ && from != to && to != "fs/cluster/host" && $1 != "fs/cluster/cluster.c" {
			print $1 uses $2 ", which is private"
			next
		}
		!(from in place) || !(to in place) || from == to { next }
		place[to] <= place[from] { print $1 uses $2 ", which is not below it"; next }
		NF == 2 && to == "fs/log/local" && from !~ /^fs\/log/ { print $1 uses $2 " past fs/log/journal.h" }'
}

# Only a few files of fs/ speak FUSE; a header of core/ includes only what lies below it.
check_shape() {
	local speak
	speak=$(includes "$1" fs | grep '<fuse' | cut -d' ' -f1 | sort -u)
	[ "$(wc -w <<<"$speak")" -le 6 ] || echo "too many files speak FUSE: ${speak//$'\n'/ }"
	edges "$1" core | tsort 2>&1 >/dev/null |
		grep -q loop && echo "the headers of core/ include each other in a circle"
}

# The ways to tell a cluster from a single host: a member, a function, a backend's name or a header of the cluster.
asks='[^[:space:]{](\.|->)cluster\>|\<(in|is)_cluster\>|\<(cluster|uplink)_[a-z_]+\([^)]|\<backend_(local|cluster)\>'
asks="$asks"'|include "fs/(cluster/|engine/uplink)'

check_backend() {
	(cd "$1" && grep -rnE --include='*.[ch]' "$asks" fs/files fs/serve 2>&1) |
		sed -E 's/^([^:]*):([0-9]+):.*/\1 tests for a cluster in line \2/'
}

# An assignment to a member of struct cluster, other than through the pointer to a folder's own state.
writes='(cluster->(membership->|(own|config|stuck|pace|audit|now)\.)[a-z_.]+|cluster->[a-z_]+|membership->[a-z_.]+)'
writes="$writes"'(\[[^]]*\])?( [-+*/|&]?=( |$)|\+\+|--)'

check_writes() {
	(cd "$1" && grep -rnE --include='*.c' --exclude=cluster.c --exclude-dir=host "$writes" fs/cluster) |
		sed -E 's/^([^:]*):([0-9]+):.*/\1 writes the state of the host in line \2/'
}

# The README defines a rule as "**name** (N)", and the code cites it as: rule "name", on one line.
check_rules() {
	comm -3 <(grep -oE '\*\*[a-z-]+\*\* \([0-9]+\)' "$1/fs/cluster/README.md" | cut -d'*' -f3 | sort -u) \
		<(grep -rhoE --include='*.[ch]' '\<[Rr]ules? "[a-z-]+"( and "[a-z-]+")?' "$1/fs/cluster" | cut -d'"' -f2,4 |
			tr '"' '\n' | grep . | sort -u) |
		sed -E 's/^\t(.*)/the README of fs\/cluster has no rule \1/; t; s/^/no code cites the rule /'
}

check_printer() {
	(cd "$1" && grep -rnE --include='*.[ch]' '\<cJSON_Print' tools) | grep -v '^tools/lokt/base/json_exact\.c:' |
		sed -E 's/^([^:]*):([0-9]+):.*/\1 prints JSON without json_format() in line \2/'
}

# The files of the command that may use cJSON, or read a member by its key. All others read the structs of client/view/.
json_users='base/json|client/view/|client/hold\.c' # the parser, the decoder, and the line that every guard reads
json_users+='|client/(records|log/history)\.c'     # join files into an excerpt, and bisect the log
json_users+='|commands/(declare/list|doctor/doctor|jobs/print|status/hosts|why/why_json)\.' # --json
json_users+='|commands/move/(archive|export)|commands/audit/verify\.c'                      # the export, and the log's raw lines

check_decoding() {
	(cd "$1" && grep -rnE --include='*.[ch]' '\<cJSON|\<json_(text|is|true|count|int|integer|u64|member|object|each|each_in)\(' tools/lokt) |
		grep -vE "^tools/lokt/($json_users)" | sed -E 's/^([^:]*):([0-9]+):.*/\1 reads JSON itself in line \2/'
}

check_all() {
	check_calls "$2/core/libcore.a"
	check_includes "$1"
	{ sources "$1"; edges "$1" core; edges "$1" fs; edges "$1" tools; uses "$1" "$2"; } | check_rooms
	check_writes "$1"
	check_rules "$1"
	check_shape "$1"
	check_backend "$1"
	check_printer "$1"
	check_decoding "$1"
}

# breach FILE LINE [FINDING]: adds the line to a file of the broken tree, and prints how its finding must begin.
breach() {
	mkdir -p "$scratch/${1%/*}" && echo "$2" >>"$scratch/$1"
	echo "${3:-$1 includes ${2##*include }}"
}

# upward FILE HEADER [NAME]: the file includes a header that is forbidden to its folder, by its path or as NAME.
upward() {
	breach "$2" '' >/dev/null
	breach "$1" "#include \"${3:-$2}\"" "$1 includes $2"
}

# object SOURCE TARGET CODE: compiles the code as that file of the broken tree, for a target of its build.
object() {
	local object=$2.p/${1//\//_}.o
	mkdir -p "$scratch/build/$2.p" && "${CC:-cc}" -c -x c - -o "$scratch/build/$object" <<<"$3"
	[[ $1 != core/* ]] || ar rc "$scratch/build/core/libcore.a" "$scratch/build/$object"
	echo "{\"file\": \"../$1\", \"output\": \"$object\"}" >>"$scratch/units"
	echo "[$(paste -sd , "$scratch/units")]" >"$scratch/build/compile_commands.json"
}

# call_upward CALLER CALLEE TARGET: one file of the broken tree calls a function of a file that is above it.
call_upward() {
	local name=${2//[\/.]/_}
	object "$1" "$3" "int $name(void); int calls_$name(void) { return $name(); }"
	object "$2" "$3" "int $name(void) { return 0; }"
	echo "$1 uses $name of $2"
}

# Makes a tree with every breach there is, and prints a line for each.
break_all() {
	local i
	upward core/restore/a.c core/view/a.h
	upward core/engine.c core/restore/a.h
	upward core/state/a.c core/rules/a.h
	upward core/engine.h core/rules/a.h
	upward core/base/a.c core/engine.h
	upward fs/system/a.c fs/serve/a.h
	upward fs/engine/a.c fs/files/common/a.h
	upward fs/files/locks/a.c fs/serve/a.h
	upward fs/files/views/a.c fs/files/locks/a.h
	upward fs/files/plain/a.c fs/files/views/a.h
	upward fs/files/common/a.c fs/files/plain/a.h
	upward fs/engine/a.c fs/log/local/a.h
	upward tools/demos/mosaic/paint/a.c tools/lokt/commands/guard/a.h commands/guard/a.h
	upward tools/demos/playground/a.c tools/lokt/commands/a.h commands/a.h
	upward tools/demos/playground/a.c tools/demos/mosaic/a.h mosaic/a.h
	upward tools/demos/mosaic/a.c tools/demos/playground/web/a.h playground/web/a.h
	upward tools/lokt/explain/a.c tools/demos/mosaic/a.h mosaic/a.h
	upward tools/lokt/client/a.c tools/lokt/explain/a.h explain/a.h
	upward tools/lokt/base/a.c tools/lokt/client/a.h client/a.h
	breach fs/files/a.c '' 'fs/files/a.c is in no folder'
	breach core/state/a.h '#include "b.h"' 'the headers of core/ include each other'
	breach core/state/b.h '#include "core/state/a.h"' >/dev/null
	breach core/state/a.h '#include <unistd.h>'
	breach core/state/a.h '#include <errno.h>'
	breach core/state/a.h '#include "../../fs/serve/a.h"'
	breach fs/store/a.c '#include <openssl/evp.h>'
	breach fs/store/a.c '#include "tools/lokt/client/a.h"'
	breach tools/lokt/base/b.c '#include <fuse.h>'
	breach tools/lokt/base/b.c '#include "core/state/a.h"'
	breach tools/lokt/base/b.c '  #  include "fs/serve/a.h"'
	breach tools/demos/playground/b.c '#include <microhttpd.h>'
	breach tools/lokt/base/b.c '#include <curl/curl.h>'
	breach tools/demos/playground/b.c 'cJSON_PrintUnformatted(json);' 'tools/demos/playground/b.c prints JSON'
	breach tools/lokt/explain/b.c 'json_is(holder, "kind", "lease");' 'tools/lokt/explain/b.c reads JSON'
	breach tools/lokt/commands/why/b.c 'const cJSON *status;' 'tools/lokt/commands/why/b.c reads JSON'
	breach examples/a.c '#include <fuse_lowlevel.h>'
	breach examples/a.c '#include "core/engine.h"'
	breach tests/a.c '#include "fs/serve/a.h"'
	breach tests/a.c '#include <fuse.h>'
	breach fs/files/plain/b.c 'if (daemon->host.cluster)' 'fs/files/plain/b.c tests for a cluster'
	breach fs/files/views/b.c 'if (refusal->in_cluster)' 'fs/files/views/b.c tests for a cluster'
	breach fs/files/locks/b.c 'host->backend == &backend_local' 'fs/files/locks/b.c tests for a cluster'
	breach fs/serve/b.c 'uplink_run(host);' 'fs/serve/b.c tests for a cluster'
	breach fs/serve/c.c '#include "fs/cluster/a.h"' 'fs/serve/c.c tests for a cluster'
	breach fs/cluster/a.h '' >/dev/null
	for i in 1 2 3 4 5 6 7; do
		breach "fs/serve/speaker$i.c" '#include <fuse_lowlevel.h>' 'too many files speak FUSE'
	done | uniq
	object core/state/node.c core/libcore.a 'int open(const char *, int, ...); int *__errno_location(void);
		int f(void) { return open("x", 0) + *__errno_location(); }'
	call_upward core/state/lock.c core/engine.c core/libcore.a
	call_upward fs/cluster/host/own.c fs/cluster/follow/load.c fs/cluster/libcluster.a
	call_upward fs/files/common/attr.c fs/files/views/view_file.c fs/libdaemon.a
	call_upward fs/engine/host.c fs/engine/uplink/uplink.c fs/libdaemon.a
	call_upward tools/lokt/client/proc/keeper.c tools/lokt/client/mount/mount.c lokt
	call_upward tools/lokt/commands/why/why.c tools/lokt/commands/top/top.c lokt
	call_upward tools/lokt/base/system.c tools/demos/playground/nodes/node.c tools/demos/playground/lokt-playground
	upward fs/system/a.c fs/system/proc/a.h
	upward fs/os/a.c fs/system/a.h
	breach fs/os/b.c '#include "core/state/a.h"'
	breach core/base/b.c '#include "fs/os/a.h"'
	breach tools/lokt/base/b.c '#include "fs/system/a.h"'
	upward fs/supervisor/comeback/a.c fs/supervisor/upgrade/a.h
	upward tools/lokt/explain/a.c tools/lokt/explain/why/a.h explain/why/a.h
	upward fs/cluster/upkeep/a.c fs/cluster/session/a.h
	upward fs/cluster/machine/a.c fs/cluster/cluster.h
	upward fs/cluster/follow/a.c fs/cluster/session/state.h
	breach fs/cluster/checks/a.c 'cluster->own.phase = PHASE_ENDED;' 'fs/cluster/checks/a.c writes the state'
	breach fs/cluster/checks/b.c '/* Rule "made-up". */' 'the README of fs/cluster has no rule made-up'
	breach fs/cluster/README.md '- **unkept** (1)' 'no code cites the rule unkept'
	printf '%s\n' 'core calls open' 'core calls __errno_location'
}

command -v nm >/dev/null || exit 77
if [ ! -s "${2-}/core/libcore.a" ] || [ ! -d "$1/core" ]; then
	echo "usage: layers.sh TREE BUILD"
	exit 64
fi
scratch=$(mktemp -d "${TMPDIR:-/tmp}/lokt-layers.XXXXXX") || exit 1
trap 'rm -rf "$scratch"' EXIT
expected=$(break_all)
found=$(check_all "$scratch" "$scratch/build")
missed=$(while read -r line; do grep -qF -- "$line" <<<"$found" || echo "$line"; done <<<"$expected")
if [ -n "$missed" ] || [ "$(wc -l <<<"$found")" -ne "$(wc -l <<<"$expected")" ]; then
	printf 'the rules do not find exactly the breaches of the broken tree; missed:\n%s\nfound:\n%s\n' "$missed" "$found"
	exit 1
fi
used=$(uses "$1" "$2")
for folder in core/rules fs/cluster fs/serve tools/lokt/{base,commands} tools/demos/mosaic; do
	grep -q "^$folder/" <<<"$used" || { echo "found no calls from $folder in $2" && exit 1; }
done
breaches=$(check_all "$@")
[ -z "$breaches" ] && exit 0
echo "$breaches"
exit 1
