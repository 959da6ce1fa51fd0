/* Stores the web servers' rate limits, connection limits and IP rules. They are in a plain file that all nodes read, so
 * they work without etcd's quorum. Addresses are IPv4, in host byte order. */
#ifndef PLAYGROUND_SECURITY_SETTINGS_H
#define PLAYGROUND_SECURITY_SETTINGS_H

#include <cjson/cJSON.h>
#include <stdbool.h>
#include <stdint.h>

enum { RULES_MAX = 64 };

/* The limits of one address on one node. The local ones are for 127.0.0.1. */
enum limit { LIMIT_RATE, LIMIT_CONNECTIONS, LIMIT_LOCAL_RATE, LIMIT_LOCAL_CONNECTIONS, LIMITS };

/* Allows or denies the addresses whose first `bits` are those of `network`. */
struct rule {
	uint32_t network;
	uint8_t bits;
	bool allow;
};

/* All that an admin can change. */
struct settings {
	int limits[LIMITS], rule_count;
	struct rule rules[RULES_MAX];
};

/* The member of the settings that is wrong, and what it should be. */
struct settings_fault {
	const char *field;
	char wanted[128];
};

/* Returns false if `text` is NULL or not an address. */
bool address_parse(const char *text, uint32_t *address);

/* Writes an address, and returns `out`. */
char *address_text(char out[16], uint32_t address);

/* Returns the current settings, at the cost of one system call. */
struct settings settings_get(void);

/* Returns false if the first rule that matches denies the address. */
bool settings_allow(const struct settings *settings, uint32_t address);

/* Takes over the members that `json` has. Returns false if one is wrong. */
bool settings_merge(struct settings *settings, const cJSON *json, struct settings_fault *fault);

/* Returns the settings as a new object. */
cJSON *settings_json(const struct settings *settings);

/* Puts the settings into effect. Needs board_lock(). Returns false with errno set on failure. */
bool settings_save(const struct settings *settings);

#endif
