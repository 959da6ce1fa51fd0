/* The record of a declared watch, which replaces the users' watches of its name.
 *
 * From version 6 of the rules on it takes over their trouble. It also outlasts its file for JOB_REMOVED_MS, since install(1) and
 * mv(1) remove a declaration before they create the next. */
#ifndef CORE_RULES_DECLARED_WATCH_H
#define CORE_RULES_DECLARED_WATCH_H

struct engine;
struct record;

/* Follows a change in declared/ that was just applied. Call job_reserve() before that change. */
void watches_declare(struct engine *engine, const struct record *record);

#endif
