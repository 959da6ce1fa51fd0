#!/usr/bin/env bash
# Imports a sample of each version of the export format, and checks that all of its content arrives.
. "$(dirname "$0")/../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/move-lib.sh" || exit 1

[ "$(id -u)" = 0 ] || skip "the sample has files of root"
sample=$lib_tree/tests/promises/formats/export-1.json
single m
code 0 import "$sample"
above "the first token" "$(jq .next_token "$sample")" "$(token)"
# The sample's leases, cooldowns and freezes ran out within hours.
jq 'del(.sha256) | (.leases, .cooldowns, .freezes)[].expires_at = "2200-01-01T00:00:00.000Z"' "$sample" >"$T/fresh"
single n
code 0 import "$T/fresh"
picture | diff -a "${sample%.json}.txt" - || fail "the mount differs from the one that wrote the sample"

jq 'del(.sha256) | .leases[].expires_at = "2200-01-01T00:00:00.000Z"' "${sample%1.json}2.json" >"$T/fresh"
single o
code 0 import "${sample%1.json}2.json"
code 0 import "$T/fresh"
same "the leases of version 2" '[["farm",200,null],["gpu",3,[0,1,2]],["gpu",2,[3,4,0,1]],["rig",2,[3,4,0,1]]]' \
	"$(jq -c '[.locks[] | .name as $name | .holders[] | [$name, .take, .slot_list]]' "$M/status.json")"

single p
code 0 import "${sample%1.json}3.json"
same "the watches of version 3" '[["backup",0,93600000],["backup",1000,259200000],["dump",1000,93600000],["yearly",0,34560000000]]' \
	"$(jq -c '[.jobs[] | [.name, .uid, .watch.overdue_ms]]' "$M/jobs.json")"
same "its declarations" "dump@overdue=26h 644 1000 0|prod-* 664 0 2000|render@slots=4 666 0 0|the farm" \
	"$(find "$M/declared" -type f -printf '%f %m %U %G|\n' | sort | tr -d '\n')$(cat "$M"/declared/*)"
jq 'del(.sha256) | (.leases, .freezes)[].expires_at = "2200-01-01T00:00:00.000Z"' "${sample%1.json}3.json" >"$T/fresh"
code 0 import "$T/fresh"
same "its freezes and reasons" '[["db","upgrade",null,"new disks"],["prod-*","holidays",true,null],"build 41"]' \
	"$(jq -c '[(.all_freezes[] | [.name, .label, .spares, .reason]), .locks[].holders[].reason]' "$M/status.json")"

single q
code 0 import "${sample%1.json}3-trouble.json"
same "the trouble in version 3" '[["acked",1,null],["declared",1,null],["failed",2,null],["late",0,null],["silent",0,true]] true' \
	"$(jq -c '[.jobs[] | [.name, .failures, .untold]]' "$M/jobs.json") $(jq '.jobs[].watch.overdue' "$M/jobs/late")"

single r
jq 'del(.sha256) | (.leases, .freezes)[].expires_at = "2200-01-01T00:00:00.000Z"' "${sample%1.json}4.json" >"$T/fresh"
code 0 import "${sample%1.json}4.json"
code 0 import "$T/fresh"
same "the slots of version 4" '[["a",null,"frozen"],["b",1,null],["c",1,null],["e",null,null],["d",2,"undeclared"]]' \
	"$(status board '[.slot_states[] | [.name, .token, .out]]' -c)"

single s
jq 'del(.sha256) | .leases[].expires_at = "2200-01-01T00:00:00.000Z"' "${sample%1.json}5.json" >"$T/fresh"
code 0 import "${sample%1.json}5.json"
code 0 import "$T/fresh"
same "the fair names of version 5" '["deploy","gpu"]' "$(jq -c '[.declared[] | select(.fair) | .name]' "$M/jobs.json")"
same "its slots" '[["2",1],["10",null]]' "$(status gpu '[.slot_states[] | [.name, .token]]' -c)"
