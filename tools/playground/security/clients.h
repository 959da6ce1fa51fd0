/* Counts the connections of each client IP address, and limits its request rate with token buckets. The table of
 * addresses has a fixed size. */
#ifndef PLAYGROUND_SECURITY_CLIENTS_H
#define PLAYGROUND_SECURITY_CLIENTS_H

#include <stdbool.h>
#include <stdint.h>

/* An address may send so many seconds' worth of requests at once. */
enum { BURST_SECONDS = 2 };

/* The buckets of an address. */
enum bucket { BUCKET_REQUESTS, BUCKET_LOGINS, BUCKETS };

/* Counts a new connection, and returns how many the address has now.
 * Returns 0 if the table has no room. */
int clients_connect(uint32_t address);

/* Ends a connection that clients_connect() has counted. */
void clients_disconnect(uint32_t address);

/* Takes a token from a bucket that holds `size` and gains `rate` a second.
 * Returns false if it is empty. */
bool clients_take(uint32_t address, enum bucket bucket, double rate, double size);

#endif
