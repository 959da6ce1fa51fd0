/* Maintains the job record of a declared watch, which is a declaration with `overdue=`. That record replaces the watches
 * that users have set on the same name.
 *
 * From version 6 of the rules on, the record inherits the trouble of those users' jobs. It also stays for JOB_REMOVED_MS
 * after its file is removed, since install(1) and mv(1) remove a declaration before they create the next. */
#ifndef CORE_RULES_DECLARED_WATCH_H
#define CORE_RULES_DECLARED_WATCH_H

struct engine;
struct record;

/* Creates, changes or ends the job records of declared watches, after the change to declared/ in `record` was applied.
 * Call job_reserve() before that change. */
void watches_declare(struct engine *engine, const struct record *record);

#endif
