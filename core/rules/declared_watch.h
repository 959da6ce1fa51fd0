/* Maintains the job records of declared watches. A declared watch is a file in declared/ with `overdue=`, the longest
 * time that a job may go without a success. It overrides the `overdue=` that users have set for the same name.
 *
 * From rules version 6 on, its record inherits the failures and missed deadlines of those users' jobs. The record also
 * stays for JOB_REMOVED_MS after the file is removed, since install(1) and mv(1) remove the old file before they create
 * the new one. */
#ifndef CORE_RULES_DECLARED_WATCH_H
#define CORE_RULES_DECLARED_WATCH_H

struct engine;
struct record;

/* Creates, updates or ends the job records of the declarations that have `overdue=`. Call this after applying `record`,
 * a change to declared/. Call job_reserve() before applying it. */
void watches_declare(struct engine *engine, const struct record *record);

#endif
