#!/usr/bin/env python3
"""Plants faults in copies of the cluster's sources, and checks that the simulator catches each.

    plant.py write OUT-DIRECTORY SOURCE…   writes the copies; LOKT_PLANT=<fault> wakes a fault in them
    plant.py check PROGRAM [ARGUMENT…]     runs each fault with the story of its rule, or with these arguments

Exit: 0 all are planted or caught · 1 one is not.
"""

import os
import re
import subprocess
import sys
from typing import Any

HEAD = """#include <stdlib.h>
#include <string.h>
#define PLANTED(name) (getenv("LOKT_PLANT") && strcmp(getenv("LOKT_PLANT"), name) == 0)
"""

# fault: (rule, file, what is there, what takes its place, and so on for more places).
# In the new text @ is the old one, and ON is true if the fault is awake.
FAULTS: dict[str, tuple[Any, ...]] = {
    "no-heartbeat": (1, "beat.c", "own->card.ttl_ms * MS / SIGNS", "@ * (ON ? 9 : 1)"),
    "deadline-from-reply": (1, "own.c", "session->report.sent_ns", "(ON ? session->heard_ns : @)"),
    "old-leader": (  # a reply without a commit extends the deadline
        1, "quota.c", "quota->since = 0;",
        "@ if (ON && own_session(cluster)) { own_session(cluster)->report.sent_ns = cluster->now.boot_ns; }"),
    "gone-blind": (1, "gone.c", "(int64_t)silent->serial};", "@ if (ON) { call.compares[2].key = NULL; }"),
    "no-dedup": (
        2, "outbox.c", "(int64_t)flight->serial};",
        "@ if (ON && flight->serial) { call.compares[2] = (struct etcd_compare){.key = key, .test = ETCD_VERSION_ABOVE}; }"),
    "late-batch": (  # the end of a session does not stop its batches
        2, "gone.c", "(struct etcd_change){.key = key};", "@ if (ON) { call.changes[0].key = NULL; }",
        "machine.c", "batch_apply(machine, sender, batch);",
        "for (size_t i = 0; ON && !sender && i < machine->sessions.count; i++) {"
        " struct session *old = &machine->sessions.at[i];"
        " if (old->id.mount == batch->sender.mount) sender = old; } @"),
    "late-join": (2, "table.c", "later->serial > 1", "@ || ON"),
    "gone-stay": (45, "prune.c", "session->ended >= horizons[superseded]", "@ || ON"),
    "no-tombstone": (45, "prune.c", "machine->now.mono_ns >= session->last_ns + KEEP_NS", "@ || ON"),
    "tombstone-unread": (45, "restore.c", "rest && rest->id.ordinal == before->id.ordinal", "@ && !ON"),
    "tombstones-stay": (45, "machine.c", "tombstones_prune(machine);", "if (!ON) { @ }"),
    "ephemeral-stays": (46, "roster.c", "delete_pending_depart(machine, session);", "if (!ON) { @ }"),
    "lasting-goes": (46, "delete_pending.c", "maker->ephemeral &&", "(maker->ephemeral || ON) &&"),
    "return-unspared": (46, "roster.c", "delete_pending_spare(machine, &session->card);", "{ if (!ON) { @ } }"),
    "removed-counts": (46, "charges.c", "node_is_nameless(node)", "@ && !ON"),
    "open-excused": (46, "charges.c", "pins_charge(machine, session);", "{ if (!ON) { @ } }"),
    "reports-dawdle": (46, "beat.c", "delete_pending_await(cluster->machine, own->report.settled)", "(@ && !ON)"),
    "reads-dawdle": (46, "beat_scan.c", "ttl_ns > HASTE_NS", "@ && !ON"),
    "split-unnoticed": (47, "split.c", "batch->report.sent_ns > sender->report.sent_ns", "(@ && !ON)"),
    "late-copies-split": (47, "split.c", "sender->ended ?", "@ ON ||"),
    "one-batch-splits": (47, "split.c", "is_suspected(cluster, batch.sender)", "(@ || ON)"),
    "split-rejoins": (47, "join.c", "is_barred(cluster)", "(@ && !ON)"),
    "no-search": (48, "backfill.c", "!= load->mark.count", "@ || ON"),
    "future-watch": (48, "watch.c", "end.revision <= machine->revision", "@ && !ON"),
    "lossy": (2, "watch.c", "(uint64_t)reply->version != machine->count + 1", "@ && !ON"),
    "ttl-by-others": (3, "claim.c", "claim->process.host ? &engine->terms", "!ON && @"),
    "break-by-others": (3, "hold.c", "claim->kind != HOLD_LEASE && claim->process.host", "@ && !ON"),
    "untold": (3, "answers.c", "ticket_set_state(cluster, ticket, TICKET_LOST);", "@ if (ON) { return; }"),
    "no-fence": (4, "answers.c", "cluster_session(cluster) != 0", "(@ || ON)"),
    "tell-unchecked": (4, "own.c", "cluster_session(cluster) != 0", "(@ || ON)"),
    "keep-holds": (4, "reconcile.c", "if (ticket->state >= TICKET_HOLDING)", "@ { if (ON) return; } @"),
    "lost-waiter": (4, "reconcile.c", "ticket, TICKET_QUEUED)", "ticket, ON ? TICKET_SENT : TICKET_QUEUED)"),
    "unfenced-write": (4, "propose.c", "proposal->relies != cluster_session(cluster)", "@ && !ON"),
    "no-margin": (5, "own.c", "margin_ns(session);", "(ON ? 0 : margin_ns(session));"),
    "early-rejoin": (5, "join.c", "jobs_are_ending(cluster)", "(@ && !ON)"),
    "restart-new-deadline": (
        6, "cluster.c", "requests_init(cluster);",
        "@ if (ON && membership->deadline_ns) { membership->deadline_ns = cluster->now.boot_ns + config->card.ttl_ms * MS / 10 * 9; }"),
    "restart-same-serial": (6, "session.c", "session->serial > join->fence", "(@ || ON)"),
    "restart-keeps-claims": (6, "reconcile.c", ".kind = EVENT_CLOSE", ".kind = ON ? EVENT_TICK : EVENT_CLOSE"),
    "restart-logs-twice": (6, "cluster.c", "cluster->audit.head = config->logged;", "if (!ON) { @ }"),
    "same-member": (7, "retry_call.c", "retry_call->tries++", "@ * (ON ? 0 : 1)"),
    "no-ticks": (8, "step.c", "engine_deadline(machine->engine) == 0", "@ && !ON"),
    "local-settings": (
        9, "own.c", "cluster->loaded = true;",
        "@ if (ON && machine->configured) {"
        " machine_step(machine, &(struct event){.kind = EVENT_SETTINGS, .settings = &cluster->config.settings}); }"),
    "rules-early": (9, "roster.c", "session->report.rules < known", "@ && !(ON && session->report.rules == RULES)"),
    "starved-goes-on": (10, "step.c", "engine_starved(machine->engine)", "@ && !ON"),
    "pid-without-host": (
        11, "hold.c", "process_same(link_claim(link)->process, process)", "(ON ? link_claim(link)->process.pid == process.pid : @)"),
    "unconfirmed": (12, "checkpoint.c", "writer->confirmed = false", "@ || ON"),
    "no-compaction": (12, "compaction.c", "!cluster->config.keeps_history", "@ && !ON"),
    "no-waiters": (12, "replica.c", "waiter_write(claim, text);", "if (!ON) { @ }"),
    "restore-unnoticed": (13, "load.c", "history_is_lost(cluster, machine, load->evidence)", "@ && !ON"),
    "restore-no-wait": (13, "roster.c", "machine->quiet_ns < until_ns", "@ && !ON"),
    "restore-old-tokens": (13, "step.c", "restores) * EPOCH_TOKENS", "@ * !ON"),
    "any-cluster": (14, "cluster_meta.c", "id == hash_bits(reply->value)", "@ || ON"),
    "leap-believed": (15, "clock.c", "boot_ns <= wall_ns + JUMP_NS", "@ || ON"),
    "time-unclamped": (15, "roster.c", "time_ns > most_ns", "@ && !ON"),
    "wall-of-sender": (15, "wall.c", "leads[(count - 1) / 2]", "(ON ? sender->wall_lead_ms : @)"),
    "no-anchor": (15, "machine.c", "begins_term(&proposal.event)", "@ && !ON"),
    "quota-ignored": (16, "propose.c", "quota_is_tight(cluster)", "@ && !ON"),
    "minority-stays": (17, "dispute.c", "if (is_lost(cluster, votes))", "if (is_lost(cluster, votes) && !ON)"),
    "dispute-grants": (17, "own.c", "PHASE_SERVING && !cluster->own.disputed", "PHASE_SERVING && (!cluster->own.disputed || ON)"),
    "uncapped": (18, "queue.c", "size + len > BATCH_BYTES", "@ && !ON"),
    "last-first": (18, "claim.c", "list_add_before(&lock->waiters,", "list_add_before(ON ? lock->waiters.next : &lock->waiters,"),
    "no-backfill": (19, "backfill.c", "reply->count > 0", "@ && !ON"),
    "entries-uncounted": (19, "backfill.c", "reached->count == end->count", "(@ || ON)"),
    "entry-replaced": (19, "entry.c", "*compare = (struct etcd_compare){.key = room->key", "*compare = (struct etcd_compare){.key = ON && apart ? NULL : room->key"),
    "no-cut": (19, "cut.c", "!done", "@ && !ON"),
    "cut-blind": (
        19, "cut.c", "retry_call_send(cluster, &cut->retry_call, &call, CUT_BYTES);",
        "if (ON) { call.compares[3].key = NULL; } @"),
    "early-entries": (20, "entry.c", "rules_of(cluster->machine)->entries", "(@ || ON)"),
    "history-dropped": (20, "compaction.c", "least.complete ? reply->revision", "ON || @"),
    "early-migration": (20, "migrate.c", "session->report.applied < cluster->upkeep->migration.history_needed", "@ && !ON"),
    "no-migration": (20, "migrate.c", "!checkpoint_is_busy(cluster)", "@ && !ON"),
    "sessions-unchecked": (21, "restore.c", "sessions_went_back(cluster->machine, loaded)", "(@ && !ON)"),
    "tokens-unchecked": (22, "restore.c", "machine_next_token(loaded) <= token", "(@ && !ON)"),
    "lease-unconfirmed": (23, "answers.c", "!is_unconfirmed(cluster, ticket)", "(@ || ON)"),
    "slow-confirmation": (23, "answers.c", "commit_urge(cluster, 0);", "if (!ON) { @ }"),
    "dead-waiter-keeps": (23, "roster.c", "outcome->count > confirmed", "@ && !ON"),
    "answered-withdrawn": (23, "roster.c", "array_each(outcome, outcomes)", "if (ON) { confirmed = 0; } @"),
    "not-repeated": (24, "machine.c", "is_repeated(machine, host, &proposal)", "(@ && !ON)"),
    "always-repeated": (24, "machine.c", "claim_number(id) == proposal->ticket", "(@ || ON)"),
    "refused-keeps": (25, "answers.c", "if (is_withdrawable(cluster, ticket))", "if (is_withdrawable(cluster, ticket) && !ON)"),
    "lapsed-granted": (25, "answers.c", "has_lapsed(cluster, ticket)", "@ && !ON"),
    "restart-keeps-lease": (25, "reconcile.c", "outcome->count > inherited", "@ && !ON"),
    "restart-takes-lease": (25, "session.c", "session_confirmed(session)", "ON ? 0 : @"),
    "lease-from-send": (26, "step.c", "answer->id != event->id", "@ && !ON"),
    "cooldown-from-send": (26, "step.c", "record->every_ms", "(@ && !ON)"),
    "latest-again": (27, "reconcile.c", "ticket->latest", "@ && !ON"),
    "latest-overtakes": (27, "rivals.c", "row->seen_ns > ticket->race.until_ns", "@ && !ON"),
    "latest-lands-late": (27, "rivals.c", "ticket && is_overtaken(cluster, ticket)", "@ && !ON"),
    "latest-unheld": (27, "queue.c", "ticket->race.step == RACE_HELD", "@ && !ON"),
    "latest-skips-rival": (27, "rivals.c", "rivals->missed_ns > ticket->race.until_ns", "(@ && !ON)"),
    "latest-of-any-user": (27, "rivals.c", "event->who.uid", "@ * !ON"),
    "latest-resent": (27, "propose.c", "|| event->spec->latest", "|| (event->spec->latest && !ON)"),
    "stale-read": (28, "catch_up.c", "cluster->machine->count >= first->count", "(@ || (ON && first->count != NEVER))"),
    "early-probe": (28, "catch_up.c", "catch_up->after < reply->id", "(@ || ON)"),
    "slow-probe": (28, "watch.c", "catch_ups_need_probe(cluster)", "(@ && !ON)"),
    "read-commits": (28, "propose.c", "!event->commits", "@ && !ON"),
    "restart-hides-close": (28, "view.c", "cluster->own.phase == PHASE_FENCING", "(@ && !ON)"),
    "new-rows-early": (29, "proposal.c", "form->rules <= rules && event_rules(event) <= rules", "((@) || ON)"),
    "old-host-unnamed": (29, "answers.c", "ticket->rules > rules_version(cluster->machine)", "@ && !ON"),
    "early-withdrawal": (29, "answers.c", "rules_of(cluster->machine)->withdrawals", "(@ || ON)"),
    "early-slots": (29, "slot.c", "engine->settings.rules > 1", "(@ || ON)"),
    "early-format": (29, "replica.c", "formats[engine->settings.rules]", "@ + (ON && engine->settings.rules == 1)"),
    "files-go-early": (30, "delete_pending.c", "boot_is_live(machine, boot)", "(@ && !ON)"),
    "late-join-reboots": (30, "delete_pending.c", "maker->joined <= joiner->report.applied", "@ || ON"),
    "late-join-twin": (30, "boots.c", "theirs.applied < own.joined", "(@ && !ON)"),
    "twin-unnoticed": (30, "roster.c", "boots_compare(machine, session);", "{ if (!ON) { @ } }"),
    "twin-not-spared": (30, "boots.c", "delete_pending_spare(machine, twin);", "if (!ON) { @ }"),
    "old-id-joins": (30, "roster.c", "boot_host_id(machine, &fresh.card)", "ON ? fresh.card.id : @"),
    "copy-unnoticed": (30, "boots.c", "session->joined > count", "@ && !ON"),
    "join-unshifted": (31, "wall.c", "else if (lost_ms > 0)", "else if (lost_ms > 0 && !ON)"),
    "fallback-unshifted": (31, "wall.c", "lost_ms > drift_of(sender, batch)", "@ && !ON"),
    "shift-stays": (31, "wall.c", "bounded(advance_ms, 0, sender->shift_ms)", "(ON ? 0 : @)"),
    "old-lead-counts": (31, "wall.c", "batch->report.applied >= machine->shifted", "@ || ON"),
    "boot-believed": (31, "wall.c", "machine->now.mono_ns >= sender->doubt_ns", "@ || ON"),
    "boot-outvoted": (31, "wall.c", "wall_lead(machine, sender, true) - lead_ms", "ON ? 0 : @"),
    "joiner-ahead": (31, "wall.c", "least_ms < joiner->wall_lead_ms", "@ && !ON"),
    "copy-unstamped": (31, "outbox.c", "batch_stamp(bytes, cluster->now);", "{ if (!ON) { @ } }"),
    "join-waits-in-etcd": (31, "session.c", "join->probes = true", "@ && !ON"),
    "status-early": (31, "clock.c", "own->serial > 1", "@ && !ON"),
    "large-repeated": (32, "flight.c", "!flight->taken || flight->refused_ns", "@ || ON"),
    "large-fails-all": (32, "flight.c", "proposals_fit(proposals, 0) == flight->taken", "@ || ON"),
    "refused-never-lands": (32, "flight.c", "own->report.sent_ns != refused_ns", "(@ || ON)"),
    "large-parts": (32, "checkpoint.c", "mark->part_size < 2 * LEAST_PART", "@ || ON"),
    "stuck-waits": (33, "propose.c", "outage != OUTAGE_NONE", "@ && !ON"),
    "pause-is-outage": (33, "retry_call.c", ">= STUCK_CALLS", ">= (ON ? 1 : STUCK_CALLS)"),
    "round-ignored": (44, "pace.c", "!reply->took_ns", "@ || ON"),
    "no-backoff": (44, "retry_call.c", "pace_wait(cluster, retry_call->waited_ns)", "(ON ? pace_wait(cluster, 0) : @)"),
    "no-jitter": (44, "pace.c", "(mixed >> 56)", "(ON ? 128 : @)"),
    "eager-watch": (44, "watch.c", "watch->waited_ns += wait_ns;", "if (!ON) { @ }"),
    "eager-probe": (44, "watch.c", "pace_wait(cluster, progress.waited_ns)", "ON ? REPEAT_NS : @"),
    "probe-fetches": (44, "watch.c", "!rules_of(followed(cluster))->entries", "@ && !ON"),
    "large-restarted": (44, "watch.c", "watch_spare(cluster);", "if (!ON) { @ }"),
    "large-resent": (44, "retry_call.c", "if (reply->result == ETCD_MOVING) {", "@ if (ON) { return false; }"),
    "stranger-believed": (34, "cluster_meta.c", "reply->doubtful", "@ && !ON"),
    "always-whole": (35, "series.c", "whole || !series->floor", "@ || ON"),
    "write-unmarked": (35, "edits.c", "from + len);", "from + (ON ? 0 : len));"),
    "hole-unmarked": (35, "edits.c", "from - hole", "(ON ? from : @)"),
    "folder-unmarked": (35, "series.c", "attributes_touch(machine, folder->number);", "{ if (!ON) { @ } }"),
    "target-unmarked": (35, "series.c", "location_touch(machine, &change->to);", "if (!ON) { @ }"),
    "overtaken-counts": (35, "series.c", "mark->count != machine->checkpoint.count", "(@ && !ON)"),
    "stale-sum": (35, "series.c", "from < trace->summed->len", "@ && !(ON && from < to)"),
    "none-taken": (36, "series.c", "taken < most", "@ && !ON"),
    "all-taken": (36, "series.c", "most = machine->checkpoint.work", "most = machine->checkpoint.work * (ON ? 100 : 1)"),
    "early-stamp": (36, "series.c", "from == 0", "@ || ON"),
    "bases-deleted": (36, "checkpoint.c", "kept->floor", "(ON ? kept->mark.count : @)"),
    "parts-stay": (36, "checkpoint.c", "if (writer->floor)", "if (writer->floor && !ON)"),
    "part-skipped": (37, "checkpoint.c", "if (done)", "if (done && !ON)"),
    "damage-unreported": (37, "checkpoint.c", "writer.damaged &&", "@ !ON &&"),
    "no-beats": (38, "beat.c", "if (needs_batch(cluster, own))", "if (ON || needs_batch(cluster, own))"),
    "beat-blind": (38, "beat.c", "(int64_t)own->serial};", "@ if (ON) { call.compares[2].key = NULL; }"),
    "beat-stays": (38, "outbox.c", "= beat_delete(cluster, id, beats);", "= ON ? (struct etcd_change){0} : beat_delete(cluster, id, beats);"),
    "beat-unwatched": (38, "beat.c", "cluster->machine->count >= beat->end.count", "(@ || ON)"),
    "beat-from-reply": (38, "own.c", "(sent_ns - own", "((ON ? cluster->now.boot_ns : sent_ns) - own"),
    "beat-forgotten": (38, "own.c", "membership->deadline_ns >= own_deadline(own)", "@ && !ON"),
    "beat-is-restore": (38, "restore.c", "(deadline_ns - own_deadline(own)) % BEAT_STEP_NS", "(@ || ON)"),
    "beat-uncompared": (39, "gone.c", "call.changes[1] = (struct etcd_change){.key = beat};", "@ if (ON) { call.compares[3].key = NULL; }"),
    "gone-keeps-beat": (39, "gone.c", "call.changes[1] = (struct etcd_change){.key = beat};", "if (!ON) { @ }"),
    "read-overtaken": (39, "beat_scan.c", "session->last > beat_scan->count", "@ && !ON"),
    "rare-reads": (39, "beat_scan.c", "? FIRST_READS", "? (ON ? 1 : FIRST_READS)"),
    "stray-stays": (39, "beat_scan.c", "if (left > 0)", "if (left > 0 && !ON)"),
    "last-beat-unread": (39, "beat_scan.c", "!late", "(@ || ON)"),
    "no-stand-in": (41, "elders.c", "counted_ns(cluster, own) >= elders_silent_ns(cluster, own)", "(@ && !ON)"),
    "all-stand-in": (41, "beat.c", "silent_ns + rank_ns(cluster, own, NULL)", "silent_ns + (ON ? 0 : rank_ns(cluster, own, NULL))"),
    "idle-time-clamped": (41, "roster.c", "return machine->now.mono_ns + (ttl_ns >", "return (ON ? session->last_ns : machine->now.mono_ns) + (ttl_ns >"),
    "lead-untrimmed": (41, "clock.c", "over_ns > 0", "@ && !ON"),
    "clock-untold": (41, "beat.c", "> STRAY_MS", "@ && !ON"),
    "pins-untold": (40, "beat.c", "pins_have_changed(cluster, own)", "(@ && !ON)"),
    "beat-scan-ignored": (40, "delete_pending.c", "!settled ||", "@ ON ||"),
    "beat-scan-early": (40, "beat_scan.c", "MIN(least, session_beat(session).settled)", "ON ? least : @"),
    "all-report": (40, "commit.c", "return sessions_are_elders(machine)", "@ || ON"),
    "all-answer": (42, "join_sync.c", "own_is_elder(cluster)", "@ || ON"),
    "twin-silent": (42, "join_sync.c", "join->card.id == cluster->config.card.id", "(@ && !ON)"),
    "dead-elder-blocks": (42, "join_sync.c", "count == 1", "@ && !ON"),
    "no-grace": (42, "join_sync.c", "MIN(GRACE_NS, known_ns)", "ON ? 0 : @"),
    "late-witness": (42, "join_sync.c", "witness->joined < silent->last", "(@ || ON)"),
    "one-answer-enough": (42, "join_sync.c", "return most_ns; }", "if (ON && witness == session_after(machine, NULL)) { return 0; } @"),
    "ended-forgotten": (42, "join_sync.c", "++*count;", "*count += !(ON && session->ended);"),
    "waiter-commits": (43, "commit.c", "&& !rules_of(machine)->quiet_waiters", "&& (!rules_of(machine)->quiet_waiters || ON)"),
    "waiter-deaf": (43, "watch.c", "tickets_are_waiting(cluster)", "@ && !ON"),
    "all-confirm": (43, "checkpoint.c", "elder = own_is_elder(cluster)", "@ || ON"),
    "faulty-confirm": (43, "checkpoint.c", "!differs", "@ || ON"),
    "all-vote": (43, "dispute.c", "if (own_is_elder(cluster))", "if (own_is_elder(cluster) || ON)"),
    "none-votes": (43, "dispute.c", "if (!own ||", "@ ON ||"),
    "lone-stays": (43, "dispute.c", "votes.differ > 1", "@ && !ON"),
    "elders-outvote": (43, "dispute.c", "votes.agree == 0", "(@ || ON)", "dispute.c", "own->report.sent_ns > vote_ns(cluster, votes.hosts) + LATE_NS", "(@ || ON)"),
    "cut-by-foreign-revision": (48, "checkpoint.c", "newest->revision - batches", "ON ? UINT64_MAX : @"),
    "cooldown-unconfirmed": (49, "answers.c", "ticket->cools &&", "@ !ON &&"),
    "late-batch-confirms": (49, "roster.c", "rules_row(session->report.rules)->confirmations", "@ && !ON"),
    "cooldown-stays": (49, "roster.c", "&outcomes, session_confirmed(session)", "&outcomes, ON ? UINT64_MAX : session_confirmed(session)"),
    "dead-waiter-granted": (49, "roster.c", "if (confirms) { machine_step(machine, &event);", "if (confirms) { if (!ON) { machine_step(machine, &event); }"),
    "no-credit": (50, "wall.c", "sure_ms > 0", "@ && !ON"),
    "early-loss-credited": (50, "wall.c", "machine->engine, dated_for(machine, last)", "machine->engine, ON ? UINT64_MAX : dated_for(machine, last)"),
    "unmeasured-credited": (50, "wall.c", "!rules_of(machine)->unmeasured", "@ || ON"),
    "drift-dates": (50, "wall.c", "lost_ms <= JITTER_MS", "@ || ON"),
    "credit-twice": (50, "wall.c", "anchor_set(machine, 0);", "{ if (!ON) { @ } }"),
    "new-server-exempt": (50, "clock.c", "machine->anchor.host &&", "(machine->anchor.host || ON) &&"),
    "step-credited": (50, "wall.c", "sender->doubt_ns || !clocks_agree(sender, batch)", "sender->doubt_ns || (!ON && !clocks_agree(sender, batch))"),
    "early-credit": (51, "wall.c", "rules_of(machine)->credits && before", "(rules_of(machine)->credits || ON) && before",
                     "wall.c", "rules_of(machine)->credits && batch", "(rules_of(machine)->credits || ON) && batch"),
    "early-confirmation": (51, "roster.c", "rules_of(machine)->confirmations;", "ON || @"),
    "take-unsent": (52, "proposal.c", "event_is_claim(event) && event->spec->take > 1", "@ && !ON"),
    "take-uncounted": (52, "claim.c", "(link_claim(link)->take - 1)", "(ON ? 0 : @)"),
    "take-imported-early": (52, "propose.c", "import_takes(&proposal->event)", "@ && !ON"),
    "format-5-early": (52, "replica.c", "formats[engine->settings.rules]", "@ + (ON && engine->settings.rules == 2)"),
    "early-outcome": (53, "proposal.c", "rules_row(rules)->job_outcomes", "(@ || ON)"),
    "retry-unsent": (58, "proposal.c", "parts & RETRY", "(@) && !ON"),
    "outcome-unsent": (53, "proposal.c", "copy.event.outcome != OUTCOME_NONE", "@ && !ON"),
    "no-gathering": (54, "gather.c", "gather->awaited ? gather->until_ns", "!ON && @"),
    "lone-process-waits": (54, "gather.c", "event->request && gather->awaited", "@ && !(ON && event->kind != EVENT_ACQUIRE)"),
    "release-alone": (54, "gather.c", "cluster->requests->gather.returns", "(@ && !ON)"),
    "release-always-waits": (54, "gather.c", "!engine_waited_for(engine, event->id)", "@ || ON"),
    "newest-compacted": (55, "compaction.c", "!quota_is_ample(cluster);", "(ON || !quota_is_ample(cluster));"),
    "load-silent": (56, "cluster.c", "load_beat_run(cluster);", "if (!ON) { @ }"),
    "load-part-by-part": (56, "fetch.c", "fetch->count < FETCH_READS", "@ && !(ON && fetch->count)"),
    "load-for-ever": (56, "load_beat.c", "membership->load_steps < LOAD_MOST_NS / BEAT_STEP_NS", "(@ || ON)"),
    "load-beat-unheard": (56, "load_beat.c", "cluster_outlasts_load(membership) &&", "(cluster_outlasts_load(membership) || ON) &&"),
    "load-misses-restore": (56, "outbox.c", "epoch > cluster->machine->epoch", "@ && !ON"),
    "load-is-restore": (56, "restore.c", "membership->load_steps * BEAT_STEP_NS", "@ * !ON"),
    "load-forgets-break": (56, "own.c", "cluster->machine = machine;", "@ if (ON) { machine->recalls.count = 0; }"),
    "break-overtakes-load": (  # a break takes the lock from a host that has sent no batch for a TTL
        56, "machine.c", "recalls_prune(machine);",
        "array_each(r, &machine->recalls) { const struct session *s = session_numbered(machine, claim_host(r->claim));"
        " if (ON && s && machine->now.mono_ns > s->last_ns + s->card.ttl_ms * 1000000ULL)"
        " yield_apply(machine, &(struct event){.kind = EVENT_YIELD, .id = r->claim}); } @"),
    "load-renewal-waits": (57, "propose.c", "event->ttl_ms == TIME_NONE", "@ && !ON"),
    "load-renewal-forgotten": (57, "reconcile.c", "cluster->membership->renewed", "@ && !ON"),
    "load-renewal-unlogged": (57, "reconcile.c", ".kind = EVENT_RENEW", ".kind = ON ? EVENT_TICK : EVENT_RENEW"),
    "spared-when-full": (55, "quota.c", "quota->size / 100 * AMPLE_PERCENT", "@ || ON"),
}


def alter(name, text):
    """Plants the faults of one file. Its layout does not matter."""
    for fault, (_, *places) in FAULTS.items():
        for file, there, instead in zip(places[::3], places[1::3], places[2::3]):
            if file != name:
                continue
            instead = re.sub(r"\bON\b", f'PLANTED("{fault}")', instead).replace("@", there)
            text, count = re.subn(r"\s*".join(map(re.escape, re.findall(r"\w+|\S", there))), instead, text)
            if count != 1:
                sys.exit(f"cannot plant {fault}: {name} has its place {count} times; plant it anew in {__file__}")
    return HEAD + text


def write(directory, *sources):
    for source in sources:
        name = os.path.basename(source)
        with open(source, encoding="utf-8") as old, open(f"{directory}/planted_{name}", "w", encoding="utf-8") as new:
            new.write(alter(name, old.read()))


def violation(fault, command):
    """Returns the judge's first complaint, or None. A crash does not count."""
    with subprocess.Popen(command, env={**os.environ, "LOKT_PLANT": fault}, stdout=subprocess.PIPE, text=True) as run:
        assert run.stdout
        return next((line.split("violation: ")[1].strip()[:100] for line in run.stdout if "violation: " in line), None)


def check(program, *arguments):
    subprocess.run([program, "--rules", f"1-{max(rule for rule, *_ in FAULTS.values())}"], check=True)
    missed = 0
    for fault, (rule, *_) in FAULTS.items():
        found = violation(fault, [program, *(arguments or ["--rules", str(rule)])])
        print(f"{rule:2} {fault:21} {found or 'NOT CAUGHT'}", flush=True)
        missed += not found
    return missed > 0


if __name__ == "__main__":
    sys.exit({"write": write, "check": check}[sys.argv[1]](*sys.argv[2:]))
