/* Keeps a job with --under-lease from silently running on another slot of a pool than the one that its lease has. */
#ifndef TOOLS_PARTIAL_LEASE_H
#define TOOLS_PARTIAL_LEASE_H

struct mount;
struct request;

/* Call it once no lease is found that covers the request. Returns true, after a message, if the request asks for any slot of a pool in
 * which the caller's label has a lease. */
bool partial_lease_refuse(const struct mount *mount, const struct request *request);

#endif
