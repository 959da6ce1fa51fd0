/* Counts the connections of each client IP address, and limits its request rate with token buckets. The table of
 * addresses has a fixed size. */
#ifndef PLAYGROUND_SECURITY_CLIENTS_H
#define PLAYGROUND_SECURITY_CLIENTS_H

#include <stdbool.h>
#include <stdint.h>

/* The burst allowance of the rate limit: a client may send this many seconds' worth of requests at once. */
enum { BURST_SECONDS = 2 };

/* The token buckets of each IP address. One limits the rate of all requests, and the other the rate of login attempts. */
enum bucket { BUCKET_REQUESTS, BUCKET_LOGINS, BUCKETS };

/* Counts a new connection from an IP address, and returns how many the address has now. Returns 0 if the table of
 * addresses is full. */
int clients_connect(uint32_t address);

/* Subtracts a closed connection from the count that clients_connect() keeps for `address`. */
void clients_disconnect(uint32_t address);

/* Takes one token from a rate-limiting bucket of `address`. The bucket holds up to `size` tokens, and gains `rate` tokens
 * a second. Returns false if it is empty. */
bool clients_take(uint32_t address, enum bucket bucket, double rate, double size);

#endif
