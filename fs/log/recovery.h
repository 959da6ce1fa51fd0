/* The way back from the log: which lines count, and what they say. */
#ifndef FS_RECOVERY_H
#define FS_RECOVERY_H

#include <stdbool.h>
#include <stdint.h>

#include "core/base/chain.h"
#include "core/engine.h"
#include "fs/log/local/disk.h"

/* What recovery found.
 *
 * A line counts if its hash, its place in the chain and its content all agree; the first that does not
 * ends what is believed, and the rest is set aside. The newest file that begins with a line that counts
 * has the state; newer ones are set aside as a whole, and so are older ones that do not lead up to it.
 *
 * A last line that was cut short is no damage on the same boot: the daemon was killed while it wrote,
 * and nobody had been answered. The tokens of as much as it may have been writing are left out. Whatever else is
 * set aside or missing is damage: then nothing here says which tokens were granted, and the next one
 * is above the limit that the last checkpoint gave, and above what the file `tokens` says. */
struct recovery {
	char boot[DETAIL_MAX + 1];  /* of the daemon that wrote last; empty: there was none */
	char mount[DETAIL_MAX + 1]; /* of that daemon; empty: it did not say */
	bool running;               /* it did not say that it stopped */
	bool torn;                  /* its last line is cut short, and that is all */
	bool damaged;               /* more than that is missing, or was changed */
	bool unsynced;              /* a power failure explains all that is missing */
	bool another;               /* a line that was seen is another by now */
	uint32_t format;            /* of the checkpoint, as record::format */
	uint64_t lines;             /* that were read */
	uint64_t events;            /* that the log has had in all */
	uint64_t lasting; /* `seq` of the last checkpoint or line that must outlive the machine */
	uint64_t holds, leases, freezes;
	uint64_t missing;  /* lines at the end that somebody had seen */
	uint64_t ahead_ms; /* how far the last line's time lies ahead of this machine's clock */
	int64_t last_ms;   /* that time, since 1970; 0: there is no line */
	uint64_t took_ms;
	/* The boot in which the last file was created; empty: none since the checkpoint. It is later than `boot` if a daemon
	 * could not write a checkpoint after a reboot. */
	char files_boot[DETAIL_MAX + 1];
	bool no_memory;
};

/* What is known without the log: whose boot this is, and the last line that was seen in it; `seq` is
 * 0 if that is not known. */
struct known {
	const char *boot;
	struct chain_head head;
};

/* Reads the newest segment into `engine` and `chain`; disk::damage says what was set aside. False after
 * a message, for what may be read another time or by another version. */
bool recover(struct disk *disk, const struct known *known, struct engine **engine,
	struct chain *chain, struct recovery *recovery);

/* The part of a log that recover() would believe. */
struct valid_part {
	uint64_t seq;        /* of its last line; 0: it has none */
	uint64_t token;      /* above all that were granted, also in lines that are lost */
	bool damage_follows; /* more follows it than the start of a line */
};

/* Finds that part of the log in `dir`. Changes nothing. Returns false with errno set. */
bool recovery_measure(int dir, struct valid_part *valid);

/* Returns a token above all that were granted since this log was copied, also by earlier restores of the same copy.
 * `next` is the log's own next token. */
uint64_t recovery_token_restored(const struct recovery *recovery, uint64_t next, int64_t wall_ms);

/* Says what was found in a word without blanks. */
void recovery_text(const struct recovery *recovery, char text[DETAIL_MAX + 1]);

/* Whether this program could go on from the log in that directory, which another daemon is writing:
 * changes nothing in the log. `written` is the `seq` of a line that this daemon has written. False after a message. */
bool recovery_try(const char *state, const char *mountpoint, uint64_t written);

/* Counts the holds, leases and freezes that a start on the log in `dir` would keep now, and writes a `token` above all
 * that it has granted. Changes nothing. Returns 0, EBADMSG
 * if the log is damaged, lacks synced lines or is of a newer format, or another errno. */
int recovery_peek(int dir, struct totals *live, uint64_t *token);

#endif
