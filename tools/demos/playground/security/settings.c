/* See settings.h. */
#include "settings.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/json_exact.h"
#include "base/output.h"
#include "playground/nodes/board.h"
#include "playground/web/request.h"
#include "secrets.h"
#include "trials.h"

#define SETTINGS_FILE SECURITY_DIR "/settings.json"

/* The JSON name and the allowed range of each limit. The page still works at each minimum, so no limit can lock the
 * admin out. */
static const struct {
	const char *name;
	int min, max;
} ranges[LIMITS] = {{"rate", 30, 1000000}, {"connections", 16, 256}, {"local_rate", 30, 1000000},
	{"local_connections", 16, 768}};

static const struct settings defaults = {
	.limits = {100, 64, 5000, 768}, .rule_count = 1, .rules = {{TRIAL_DENIED, 32, false}}};

/* The IP rules that apply if the settings file is damaged. They allow only 127.0.0.1, so that the damage does not admit
 * addresses that the file denied. */
static const struct rule local_only[] = {{INADDR_LOOPBACK, 32, true}, {0, 0, false}};

bool address_parse(const char *text, uint32_t *address)
{
	if (!text || inet_pton(AF_INET, text, address) != 1)
		return false;
	*address = ntohl(*address);
	return true;
}

char *address_text(char out[16], uint32_t address)
{
	address = htonl(address);
	inet_ntop(AF_INET, &address, out, 16);
	return out;
}

char *rule_network(char out[20], const struct rule *rule)
{
	address_text(out, rule->network);
	if (rule->bits < 32)
		sprintf(strchr(out, '\0'), "/%d", rule->bits);
	return out;
}

/* Returns true if `outer` matches each address that `inner` does. */
static bool rule_covers(const struct rule *outer, const struct rule *inner)
{
	return outer->bits <= inner->bits &&
		(!outer->bits || (inner->network ^ outer->network) >> (32 - outer->bits) == 0);
}

const struct rule *settings_cover(const struct settings *settings, struct rule added)
{
	bool partly = false;

	for (int i = 0; i < settings->rule_count; i++) {
		if (rule_covers(&settings->rules[i], &added))
			return &settings->rules[i];
		partly |= rule_covers(&added, &settings->rules[i]);
	}
	if (!partly)
		return nullptr;
	/* Smaller networks may cover it together, so try both halves. */
	added.bits++;
	const uint32_t upper = 1U << (32 - added.bits);

	added.network |= upper;
	if (!settings_cover(settings, added))
		return nullptr;
	added.network &= ~upper;
	return settings_cover(settings, added);
}

bool settings_allow(const struct settings *settings, uint32_t address)
{
	const struct rule *rule =
		settings_cover(settings, (struct rule){.network = address, .bits = 32});

	return !rule || rule->allow;
}

bool rule_parse(struct rule *rule, const cJSON *json)
{
	const char *action = cJSON_GetStringValue(cJSON_GetObjectItem(json, "action"));
	const char *network = cJSON_GetStringValue(cJSON_GetObjectItem(json, "network"));
	char text[20], *slash;
	long long bits = 32;

	if (!action || !network || strlen(network) >= sizeof(text))
		return false;
	if ((slash = strchr(strcpy(text, network), '/'))) {
		*slash = '\0';
		if (!request_number(slash + 1, &bits) || bits < 0 || bits > 32)
			return false;
	}
	rule->bits = (uint8_t)bits;
	rule->allow = !strcmp(action, "allow");
	return (rule->allow || !strcmp(action, "deny")) && address_parse(text, &rule->network);
}

static bool rules_parse(struct settings *settings, const cJSON *json, struct settings_fault *fault)
{
	snprintf(fault->wanted, sizeof(fault->wanted),
		"at most %d rules, each with the action allow or deny and a network such as 127.0.0.9 or 10.0.0.0/8",
		RULES_MAX);
	if (!cJSON_IsArray(json) || cJSON_GetArraySize(json) > RULES_MAX)
		return false;
	settings->rule_count = 0;
	for (const cJSON *each = json->child; each; each = each->next)
		if (!rule_parse(&settings->rules[settings->rule_count++], each))
			return false;
	return true;
}

static bool limit_parse(struct settings *settings, const cJSON *json, struct settings_fault *fault)
{
	for (int i = 0; i < LIMITS; i++) {
		if (strcmp(json->string, ranges[i].name))
			continue;
		snprintf(fault->wanted, sizeof(fault->wanted), "a whole number from %d to %d",
			ranges[i].min, ranges[i].max);
		settings->limits[i] = json->valueint;
		return cJSON_GetNumberValue(json) == json->valueint &&
			json->valueint >= ranges[i].min && json->valueint <= ranges[i].max;
	}
	strcpy(fault->wanted, "rules, rate, connections, local_rate or local_connections");
	return false;
}

bool settings_merge(struct settings *settings, const cJSON *json, struct settings_fault *fault)
{
	for (const cJSON *each = json->child; each; each = each->next) {
		fault->field = each->string;
		if (strcmp(each->string, "rules") ? !limit_parse(settings, each, fault)
						  : !rules_parse(settings, each, fault))
			return false;
	}
	return true;
}

cJSON *settings_json(const struct settings *settings)
{
	cJSON *json = cJSON_CreateObject(), *rules = cJSON_AddArrayToObject(json, "rules");

	for (int i = 0; i < LIMITS; i++)
		cJSON_AddNumberToObject(json, ranges[i].name, settings->limits[i]);
	for (int i = 0; rules && i < settings->rule_count; i++) {
		const struct rule *rule = &settings->rules[i];
		cJSON *each = cJSON_CreateObject();
		char text[20];

		cJSON_AddStringToObject(each, "action", rule->allow ? "allow" : "deny");
		cJSON_AddStringToObject(each, "network", rule_network(text, rule));
		cJSON_AddItemToArray(rules, each);
	}
	return json;
}

bool settings_save(const struct settings *settings)
{
	cJSON *json = settings_json(settings);
	char *text = json_format(json);
	bool saved = text && private_write(SETTINGS_FILE, text);

	free(text);
	cJSON_Delete(json);
	return saved;
}

static struct settings load(int fd, const char *path)
{
	struct settings settings = defaults;
	struct settings_fault fault;
	char text[8192];
	ssize_t size = read(fd, text, sizeof(text));
	cJSON *json = size > 0 ? cJSON_ParseWithLength(text, (size_t)size) : NULL;

	if (!cJSON_IsObject(json) || !settings_merge(&settings, json, &fault)) {
		say("cannot use %s: it is damaged, so only 127.0.0.1 is allowed; remove it", path);
		settings = defaults;
		settings.rule_count = 2;
		memcpy(settings.rules, local_only, sizeof(local_only));
	}
	cJSON_Delete(json);
	return settings;
}

/* The settings file is kept open, and is read again only if its link count changes. That happens when a node replaces
 * the file or the user removes it. */
struct settings settings_get(void)
{
	static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
	static struct settings current;
	static int fd = -1;
	struct settings copy;
	struct stat st;

	pthread_mutex_lock(&mutex);
	if (fd < 0 || fstat(fd, &st) < 0 || st.st_nlink != 1) {
		char path[PATH_MAX];

		if (fd >= 0)
			close(fd);
		fd = open(board_path(path, SETTINGS_FILE), O_RDONLY | O_CLOEXEC);
		current = fd < 0 && errno == ENOENT ? defaults : load(fd, path);
	}
	copy = current;
	pthread_mutex_unlock(&mutex);
	return copy;
}
