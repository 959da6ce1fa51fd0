/* See address.h. */
#include "address.h"

#include <netdb.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#define DEFAULT_PORT 2379
#define LOOKUP_NS 1000000000 /* between two lookups */
#define DIGITS "0123456789"
#define NAME_LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ-_." DIGITS

/* A DNS lookup, shared with the thread that runs it. Whichever side releases it last frees it. */
struct lookup {
	struct address address;
	atomic_int users;
};

static void resolve(struct address *address, int flags)
{
	const struct addrinfo hints = {
		.ai_flags = flags | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM};
	struct targets *targets = &address->targets;
	struct addrinfo *found;

	targets->error = getaddrinfo(address->host, address->port, &hints, &found);
	if (targets->error)
		return;
	*targets = (struct targets){0};
	for (const struct addrinfo *at = found; at; at = at->ai_next)
		if (targets->count < ADDRESS_TARGETS && at->ai_addrlen <= sizeof(union target))
			memcpy(&targets->list[targets->count++], at->ai_addr, at->ai_addrlen);
	freeaddrinfo(found);
}

/* Parses what follows the host: an optional ":PORT" and an optional "/". Returns false if it is malformed. */
static bool port_parse(struct address *address, const char *text)
{
	unsigned long port = DEFAULT_PORT;

	if (*text == ':') {
		port = strtoul(++text, NULL, 10);
		text += strspn(text, DIGITS);
	}
	if (port == 0 || port > UINT16_MAX || (*text && strcmp(text, "/") != 0))
		return false;
	snprintf(address->port, sizeof(address->port), "%hu", (unsigned short)port);
	return true;
}

bool address_parse(struct address *address, const char *text, bool tls)
{
	*address = (struct address){.tls = tls};
	if (strncasecmp(text, "http://", 7) == 0 || strncasecmp(text, "https://", 8) == 0) {
		address->tls = text[4] != ':';
		text = strchr(text, '/') + 2;
	}
	const bool v6 = *text == '[';
	const char *host = text + v6;
	const size_t len = strspn(host, v6 ? NAME_LETTERS ":%" : NAME_LETTERS);

	if (len == 0 || len >= sizeof(address->host) || (v6 && host[len] != ']') ||
		!port_parse(address, host + len + v6))
		return false;
	memcpy(address->host, host, len);
	snprintf(address->authority, sizeof(address->authority), v6 ? "[%s]:%s" : "%s:%s",
		address->host, address->port);
	resolve(address, AI_NUMERICHOST);
	address->numeric = address->targets.count > 0;
	address->targets.error = 0;
	return address->numeric || !v6;
}

static void lookup_release(struct lookup *lookup)
{
	if (lookup && atomic_fetch_sub(&lookup->users, 1) == 1)
		free(lookup);
}

static void *lookup_run(void *argument)
{
	struct lookup *lookup = argument;

	resolve(&lookup->address, 0);
	lookup_release(lookup);
	return NULL;
}

/* Starts a DNS lookup in a new thread, or returns NULL. The thread blocks all signals, because loktfs reads them from a
 * descriptor. */
static struct lookup *lookup_begin(const struct address *address)
{
	struct lookup *lookup = malloc(sizeof(*lookup));
	sigset_t all, before;
	pthread_t thread;

	if (!lookup)
		return NULL;
	lookup->address = *address;
	atomic_init(&lookup->users, 2);
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	if (pthread_create(&thread, NULL, lookup_run, lookup) == 0) {
		pthread_detach(thread);
	} else {
		free(lookup);
		lookup = NULL;
	}
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	return lookup;
}

static bool targets_include(const struct targets *all, const struct targets *some)
{
	for (unsigned i = 0; i < some->count; i++) {
		bool found = false;

		for (unsigned j = 0; j < all->count; j++)
			found |= memcmp(&all->list[j], &some->list[i], sizeof(union target)) == 0;
		if (!found)
			return false;
	}
	return true;
}

/* Takes the result of a finished lookup, and returns true if the set of IP addresses has changed. DNS rotates its
 * answers, so an unchanged set keeps its old order. Trying the addresses in turn then reaches each of them. */
static bool lookup_collect(struct address *address)
{
	const struct targets *found = &address->lookup->address.targets;
	const bool changed = found->count &&
		!(targets_include(found, &address->targets) &&
			targets_include(&address->targets, found));

	if (changed)
		address->targets = *found;
	address->targets.error = found->error;
	address_finish(address);
	return changed;
}

bool address_refresh(struct address *address, uint64_t now_ns)
{
	const bool changed = address->lookup && atomic_load(&address->lookup->users) == 1 &&
		lookup_collect(address);

	if (address->numeric || address->lookup || now_ns < address->lookup_ns)
		return changed;
	address->lookup_ns = now_ns + LOOKUP_NS;
	address->lookup = lookup_begin(address);
	if (!address->lookup)
		address->targets.error = EAI_MEMORY;
	return changed;
}

void address_finish(struct address *address)
{
	lookup_release(address->lookup);
	address->lookup = NULL;
}
