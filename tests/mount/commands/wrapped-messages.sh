#!/usr/bin/env bash
# suites: checked
# On a terminal of 80 columns no message is cut by the terminal, and the command that it offers has a line of its own. A pipe, and a
# terminal without a size, get one line. tests/core/wrap_table.c has the details of the layout.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/terminal.sh" || exit 1

need script
PATH=$LOKT_BUILD:$PATH
export LOKT_MOUNT=$M

# fits CODE LINE: the shell line ends with this code on a terminal, where only a command or a path is wider than 80 columns.
fits() {
	shows 80x80 env "LOKT_MOUNT=$M" "PATH=$LOKT_BUILD:/usr/bin:/bin" bash -c "$2"
	sees "^code $1, "
	same "long lines of: $2" "" "$(screen | LC_ALL=C.UTF-8 grep -E '^.{81}' | grep -vE '^ *[^ ]+$|^ {4,}[^ ]*(lokt|fusermount3) ')"
}

# offers CODE LINE COMMAND: as fits, and the command stands alone.
offers() {
	fits "$1" "$2"
	check "'$3' stands alone in: $(screen)" grep -qxF "    $3" <(screen)
}

lokt_start
fits 64 loktfs
offers 1 "loktfs -o state=$S $M" "fusermount3 -u $M"
offers 64 'lokt guard feature/login -- echo "a; b" . Done.' "lokt guard feature-login-df7c7aeb35 -- echo 'a; b' . Done."
offers 64 'lokt deploy' 'lokt guard deploy -- COMMAND'
offers 127 'lokt guard x -- cd /tmp' "lokt guard x -c 'THE WHOLE LINE';"
fits 64 'lokt guard x --timeout 5x -- true'
sees '\(see lokt guard --help\)$'
fits 0 "echo 'LOKT_MOUNT=$M
0 3 * * * /bin/a | /bin/b
0 4 * * * /bin/c' | lokt cron >/dev/null"
fits '[01]' 'lokt doctor'
misses ' 1 (notes|warnings)'

fits 0 'lokt guard backup --overdue-after 26h -- true'
misses '^ +lokt jobs will'
check "a step that has ended" sh -c '"$LOKT" lock build 10m --reason "a build; and its tests"; exit'
offers 2 'lokt lock build' 'lokt renew build'
code 0 freeze 'prod-*' 1h
code 0 freeze prod-web 1h
offers 0 'lokt unfreeze prod-web' "lokt unfreeze 'prod-*'"
offers 1 "lokt jobs --mount $T" "$(LOKT_MOUNT=$T code 1 status && sed -n 's/.*with: //p' "$T/said")"
bash -c 'exec 9>"$1" && { sleep 60 & echo $! >"$2"; }' - "$M/locks/left" "$T/heir"
fits '[01]' 'lokt doctor'
sees '^ +lokt unlock --force left --token [0-9]+;$'
sees '^ +rm /.*/left@token=[0-9]+$'
kill "$(cat "$T/heir")"

# ---- a user's text is never shown as a command ----
code 0 freeze db 1h --reason 'see runbook (step 2): sudo systemctl stop db'
fits 2 'lokt guard db -- true'
sees 'runbook'
misses '^ +sudo'
fits 64 "lokt guard x --timeout \$'a word that is long enough to need two lines:\\tsudo reboot\\vnow' -- true"
misses '^ +sudo'
repeated='a pool without slots; an admin can add one with: lokt declare board.NAME --everyone;reboot'
code 0 declare board --slots named --everyone --description "$repeated"
fits 2 'lokt why board'
sees reboot
misses '^ +lokt declare .*reboot$'

# ---- one line, unless a terminal is known to be too narrow ----
code 2 lock build
same "the lines in a file" 1 "$(wc -l <"$T/said")"
same "the lines on a terminal without a size" 1 "$(script -qc 'lokt lock build' /dev/null </dev/null | wc -l)"
fits 0 "rm $M/locks/build 2>/dev/null; cat $M/why >$T/why"
same "the lines of why" 1 "$(wc -l <"$T/why")"

# ---- unmounting, and a second start ----
hold holder x
offers 2 'lokt unmount' "lokt unmount --force $M"
let_go "${holder:?}"
code 0 unmount
fits 0 "loktfs -o state=$S $M"
lokt_started
misses 'events='
