#!/usr/bin/env bash
# suites: once first
# Without a lock, so many tiles are painted twice that nobody can overlook it.
export LOKT_TEST_IN_MEMORY=1 # no slow disk helps the race
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

code 1 demo mosaic --dir "$T/race" --mode nolock --grid 32x16 --workers 64 --tile-delay 100ms
within "tiles that were painted twice" 26 512 "$(jq -s 'group_by(.i) | map(select(length > 1)) | length' "$T/race/mosaic.ledger.jsonl")"
