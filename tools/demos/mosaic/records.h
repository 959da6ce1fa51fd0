/* Removes the job records (jobs.json) that the mosaic demo leaves behind. A worker that is killed or loses its lock is
 * recorded as a failed job, and would otherwise stay on the board of `lokt jobs`. */
#ifndef MOSAIC_RECORDS_H
#define MOSAIC_RECORDS_H

#include "client/view/view.h"

struct mosaic;

/* Reads the mount's job records (jobs.json) before the demo starts. The caller frees the result. Returns NULL if the
 * demo runs without locks, or if the records are unavailable. */
struct records *mosaic_records_read(const struct mosaic *mosaic);

/* Removes the job records of the demo's locks. Call it after the workers have ended. `before` is the result of
 * mosaic_records_read(); if it is NULL, nothing is removed. A lock keeps its records if it is in `before`, is watched, or
 * has a record of another user. */
void mosaic_records_forget(const struct mosaic *mosaic, const struct records *before);

#endif
