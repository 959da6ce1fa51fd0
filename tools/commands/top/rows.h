/* The names of status.json as rows of a table: which, and in what order. */
#ifndef TOOLS_TOP_ROWS_H
#define TOOLS_TOP_ROWS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include <cjson/cJSON.h>

struct row {
	const cJSON *lock, *holder, *freeze; /* in rows::status; the first holder; NULL: none */
	const cJSON *cooldown;               /* likewise */
	const char *name;
	int64_t removed; /* tells removed files of one name apart; 0: it is not removed */
	size_t holders, waiters;
	int64_t age_ms, longest_ms; /* of the first hold and the longest wait; -1: none */
};

enum order { ORDER_NAME, ORDER_AGE, ORDER_WAITERS, ORDERS };

struct rows {
	cJSON *status;                     /* owned; NULL before the first */
	struct row *all;                   /* those that pass the filter; owned */
	size_t count, names, held, frozen; /* `count` of `names` pass; the rest count all names */
	size_t waiting;                    /* jobs that wait for any name */
	const cJSON *frozen_all;           /* the last freeze of the whole mount; NULL: none */
	const cJSON *frozen_prefix;        /* likewise, of any prefix */
};

void rows_finish(struct rows *rows);

/* Takes over a status, and makes rows of what passes `filter`: "" or a part of a name or a label,
 * in whatever case. False: out of memory, and nothing changed but that `status` is deleted. */
bool rows_set(struct rows *rows, cJSON *status, const char *filter, enum order order);

/* Returns true if a name passes such a filter. */
bool name_passes(const char *name, const char *filter);

/* The same status by another filter or in another order. */
bool rows_again(struct rows *rows, const char *filter, enum order order);

/* "held", "shared ×3", "slots 2/4", "lease", "group", "removed", "frozen", "cooldown", "waited": what a row's name is. */
#define ROW_STATE 32
void row_state(char out[ROW_STATE], const struct row *row);

/* "deploy", or "a+b" of a holder or waiter that is of a group. */
#define ROW_NAMES 256
void row_names(char out[ROW_NAMES], const struct row *row, const cJSON *person);

/* "pid 4123", "pid unknown" or "lease", and on a cluster its host. */
#define ROW_PROCESS 100
void row_process(char out[ROW_PROCESS], const cJSON *person);

#endif
