/* Finishes a batch of FUSE requests: logs their events and sends the replies. */
#ifndef FS_SETTLE_H
#define FS_SETTLE_H

struct daemon;

/* Has what was handled appended and answered, then does what waited for that. */
void requests_settle(struct daemon *daemon);

#endif
