/* Stores the web servers' rate limits, connection limits and IP rules. They are in a plain file that all nodes read, so
 * they work without etcd's quorum. Addresses are IPv4, in host byte order. */
#ifndef PLAYGROUND_SECURITY_SETTINGS_H
#define PLAYGROUND_SECURITY_SETTINGS_H

#include <cjson/cJSON.h>
#include <stdbool.h>
#include <stdint.h>

enum { RULES_MAX = 64 };

/* The limits on request rate and connections that each node applies to each client IP address. LIMIT_LOCAL_* are for
 * 127.0.0.1. */
enum limit { LIMIT_RATE, LIMIT_CONNECTIONS, LIMIT_LOCAL_RATE, LIMIT_LOCAL_CONNECTIONS, LIMITS };

/* An IP rule. It allows or denies the addresses in `network`, whose prefix length is `bits`. */
struct rule {
	uint32_t network;
	uint8_t bits;
	bool allow;
};

/* The security settings that the playground's admin can change: the limits and the IP rules. */
struct settings {
	int limits[LIMITS], rule_count;
	struct rule rules[RULES_MAX];
};

/* Describes an invalid security setting: `field` is its name, and `wanted` says which values are valid. */
struct settings_fault {
	const char *field;
	char wanted[128];
};

/* Parses a dotted IPv4 address into host byte order. Returns false if `text` is NULL or invalid. */
bool address_parse(const char *text, uint32_t *address);

/* Formats an IPv4 address in dotted form, and returns `out`. */
char *address_text(char out[16], uint32_t address);

/* Returns the current security settings. While their file is unchanged, this costs one system call. */
struct settings settings_get(void);

/* Returns true if the IP rules allow `address`. The first matching rule decides, and without a match the address is
 * allowed. */
bool settings_allow(const struct settings *settings, uint32_t address);

/* Parses an IP rule. Returns false if it is invalid. */
bool rule_parse(struct rule *rule, const cJSON *json);

/* Formats a rule's network, such as "10.0.0.0/8", and returns `out`. */
char *rule_network(char out[20], const struct rule *rule);

/* If the IP rules already decide about each address of `added`, returns one of those that do. Returns nullptr if `added`
 * would have an effect as the last rule. */
const struct rule *settings_cover(const struct settings *settings, struct rule added);

/* Overwrites the settings that `json` names, and keeps the others. Returns false and fills `fault` if one is invalid. */
bool settings_merge(struct settings *settings, const cJSON *json, struct settings_fault *fault);

/* Returns the settings as JSON, which the caller deletes. */
cJSON *settings_json(const struct settings *settings);

/* Writes the settings to the file that all nodes read. The caller must hold board_lock(). Returns false with errno set on
 * failure. */
bool settings_save(const struct settings *settings);

#endif
