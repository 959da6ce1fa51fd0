/* A worker that is killed or loses its lock begins the record of a failed job. The demo removes such records at its end, so
 * that they do not stay on the user's board. */
#ifndef MOSAIC_RECORDS_H
#define MOSAIC_RECORDS_H

#include <cjson/cJSON.h>

struct mosaic;

/* Returns the mount's records before a run. The caller deletes them. Returns NULL if the run uses no mount, or if the mount
 * does not know its records. */
cJSON *mosaic_records_read(const struct mosaic *mosaic);

/* Removes the records of the run's locks, once the workers have ended. It leaves a name alone that is in `before`, or that has
 * a watch or another user's record. It removes nothing if `before` is NULL. */
void mosaic_records_forget(const struct mosaic *mosaic, const cJSON *before);

#endif
