#!/usr/bin/env bash
# The event streams: resuming, many clients, a slow client, and a mount that restarts. The checks are in streams.py.
. "$(dirname "$0")/lib.sh" || exit 1
need python3

playground_start
python3 "${lib_self%/*}/streams.py" "$SUPERVISOR" "${PORTS[@]}" "${MOUNTS[@]}" || fail "the streams"
