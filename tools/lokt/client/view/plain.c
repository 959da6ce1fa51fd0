/* See plain.h. */
#include "plain.h"

#include <stdint.h>
#include <string.h>

#include "core/base/scan.h"

/* A line with a larger number is left to json_parse(), which keeps its digits. */
static constexpr uint64_t EXACT_MAX = 1ULL << 53;

/* Returns true if all bytes are printable ASCII, and none is a backslash. It has no branch, so that it can be vectorized. */
static bool is_plain(const char *line, size_t len)
{
	unsigned char odd = 0;

	for (size_t i = 0; i < len; i++)
		odd |= (unsigned char)(line[i] - ' ') > '~' - ' ';
	return !odd && !memchr(line, '\\', len);
}

/* Reads a member's value into `member`. The member's key is already at `room`, and a string value is stored after it.
 * Returns the first free byte after them. */
static char *member_read(struct scan *scan, cJSON *member, char *room, const char *end)
{
	*member = (cJSON){.type = cJSON_String, .string = room};
	room += strlen(room) + 1;
	if (*scan->at == '"') {
		scan_string(scan, member->valuestring = room, (size_t)(end - room));
		return room + strlen(room) + 1;
	}
	const uint64_t number = scan_u64(scan);

	scan->bad |= number >= EXACT_MAX;
	member->type = cJSON_Number;
	member->valuedouble = (double)number;
	return room;
}

/* plain::text cannot overflow: the line fits into it, and each copied string drops two quotes and adds only a NUL. */
bool plain_parse(struct plain *plain, const char *line, size_t len)
{
	struct scan scan = {.at = line, .end = line + len};
	char *room = plain->text, *const end = room + sizeof(plain->text);
	cJSON *member = plain->members, **link = &plain->object.child;

	if (len >= sizeof(plain->text) || !is_plain(line, len) || !scan_take(&scan, '{'))
		return false;
	plain->object = (cJSON){.type = cJSON_Object};
	for (; scan_member(&scan, room, (size_t)(end - room)); member++) {
		if (member == plain->members + PLAIN_MEMBERS)
			return false;
		room = member_read(&scan, *link = member, room, end);
		link = &member->next;
	}
	return !scan.bad && scan.at == scan.end;
}

const struct event *plain_event(struct plain *plain)
{
	event_decode_flat(&plain->event, &plain->object);
	return &plain->event;
}
