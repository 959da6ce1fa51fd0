#!/usr/bin/env bash
# suites: checked first
# status.txt, status/NAME and jobs.txt show a real mount in columns, also through a crash. tests/core/table_test.c has each kind of row.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

# rows FILE COLUMNS: prints these columns of each row, joined by |.
rows() {
	awk "NR > 1 { print $2 }" "$M/$1" | paste -sd '|'
}

export LOKT_MOUNT=$M
lokt_start
hold holder 'db@owner=ada,reason=release 1.4'
queue waiter db@owner=bo
at=''
on_cluster && at=@$(status db .holder.host)
for file in status.txt status/db status/db.txt; do
	same "the headings of $file" "NAME STATE OWNER UID PID TOKEN SLOT AGE LEFT REASON" "$(head -n 1 "$M/$file" | xargs)"
	same "$file" "db held ada$at $UID $holder release 1.4|db waiting bo$at $UID $waiter - " "$(rows $file '$1, $2, $3, $4, $5, $10, $11')"
done

# ---- names in status/ ----
same "a name that ends in .txt" "notes|notes.txt" "$(rows status/notes.txt '$1')|$(rows status/notes.txt.txt '$1')"
same "the table of a name that ends in .json" a.json "$(rows status/a.json.txt '$1')"
for name in @mount .txt 'a b' db@try; do
	expect 'open ENOENT' "open:rd:$M/status/$name"
done
same "what ls lists" db.json "$(ls "$M/status")"
expect 'open EACCES' "open:wr:$M/status/db"
same "why" "status/db" "$(cut -d : -f 1 "$M/why")"
exec 9>"$M/run/a b" && flock 9
same "a file" "run/a?b held" "$(rows 'status/run%2Fa b' '$1, $2')"
exec 9>&-

# ---- a row's pid and token are what rm takes ----
check "a cancel" rm "$L/db@waiter=$(awk '$2 == "waiting" { print $5 }' "$M/status/db")"
refused "$waiter" ECANCELED
check "a break" rm "$L/db@token=$(awk '$2 == "held" { print $6 }' "$M/status/db")"
same "the broken lock" "db free" "$(rows status/db '$1, $2')"
let_go "$holder"

# ---- jobs ----
code 3 guard backup -q --overdue-after 26h -- sh -c 'exit 3'
exec 9>"$L/first@overdue=26h"
same "the jobs" "backup failed yes exit 3|db failed - its hold|first new no - " "$(rows jobs.txt '$1, $2, $3, $9, $10')"
same "the time of a job" "$(date -d "$(jq -r '.jobs[0].last.ended_ts' "$M/jobs/backup")" +%s%3N)" "$(date -r "$M/jobs/backup" +%s%3N)"
same "the time of a job without a run" 0 "$(date -r "$M/jobs/first" +%s)"

# ---- a table that was not read is made again after a crash, and one that is half read is refused ----
exec 8<"$M/jobs.txt" 7<"$M/status.txt" 6<"$M/status/first"
check "a first byte" dd bs=1 count=1 status=none of=/dev/null <&7
lokt_die
wait_until 10 state_is first held || fail "the new server does not serve"
same "the jobs afterwards" "NAME backup db first" "$(read_all <&8 | cut -d ' ' -f 1 | xargs)"
same "a name afterwards" "NAME first" "$(read_all <&6 | cut -d ' ' -f 1 | xargs)"
dd bs=1 count=1 <&7 2>said && fail "the rest of another text is read"
told "Stale file handle"
