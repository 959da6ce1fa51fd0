/* See party.h. */
#include "party.h"

#include <inttypes.h>
#include <string.h>

#include "base/duration.h"
#include "base/json.h"
#include "base/output.h"
#include "base/str.h"
#include "client/hold.h"
#include "client/mount/label.h"
#include "named.h"
#include "ranges.h"

const char *who_text(const struct party *party)
{
	return str("%s", label_who(party->owner, party->uid).text);
}

const char *who_cell(const struct party *party)
{
	return output_width() > 0 ? who_text(party) : party->owner;
}

const char *host_text(const struct party *party)
{
	return str_opt(" on ", party->host);
}

const char *process_text(const struct party *party)
{
	if (party->lease)
		return str("lease%s", host_text(party));
	if (party->pid > 0)
		return str("pid %" PRId64 "%s", party->pid, host_text(party));
	return str("a process that the daemon cannot see%s", host_text(party));
}

const char *names_text(const cJSON *item)
{
	const char *names = json_text(item, "name");

	json_each(name, item, "names")
		if (cJSON_IsString(name))
			names = str_join("+", names, name->valuestring);
	return names;
}

const char *group_text(const cJSON *item)
{
	const cJSON *pool = cJSON_GetArrayItem(json_object(item, "slot_names"), 0);

	return pool && json_count(item, "names") == 1 + cJSON_GetArraySize(pool) ? ""
										 : names_text(item);
}

const char *numbers_text(const struct party *party, const char *name)
{
	uint32_t numbers[SLOTS_MOST];
	const size_t count = slots_read(numbers, party->json, name), take = (size_t)party->take;
	char text[SLOTS_TEXT] = "";

	for (size_t i = 0; i < count; i++) {
		const char *glue = i % take ? "," : " ";
		size_t last = i;

		while (last + 1 < count && (last + 1) % take &&
			numbers[last + 1] == numbers[last] + 1)
			last++;
		text_append(text, sizeof(text), "%s%" PRIu32, i ? glue : "", numbers[i]);
		if (last - i < 2)
			continue;
		text_append(text, sizeof(text), "-%" PRIu32, numbers[last]);
		i = last;
	}
	return str_if(count > 0, "%s", text);
}

const char *slots_text(const struct party *party)
{
	const char *numbers = numbers_text(party, NULL);
	const char *names = "";

	json_each(pool, party->json, "slot_names")
		names = str_join(" ", names, named_slots_text(party->json, pool->string));
	if (*names)
		return str("slot%s %s", strpbrk(names, ", ") ? "s" : "", names);
	if (*numbers)
		return str("slot%s %s", strpbrk(numbers, ", -") ? "s" : "", numbers);
	return str_if(party->take > 1, "%" PRId64 " slots", party->take);
}

const char *terms_text(const struct party *waiter)
{
	const cJSON *json = waiter->json;
	const int64_t every_ms = json_int(json, "every_ms", 0);
	const int64_t retry_ms = json_int(json, "retry_ms", 0);
	const bool waits = waiter->position > 0;

	return str_join(", ", str_if(waits && json_is(json, "kind", "lease"), "for a lease"),
		str_if(waits && waiter->take > 1, "takes %" PRId64 " slots", waiter->take),
		str_if(every_ms > 0, "every %s", duration_text(every_ms)),
		str_if(retry_ms > 0, "retry %s", duration_text(retry_ms)),
		str_opt("ignores ", json_text(json, "ignore")),
		str_if(json_true(json, "latest"), "latest"), ranges_text(json));
}

const char *holder_reason_text(const struct party *holder)
{
	return str_if(*holder->reason, "reason \"%s\"", holder->reason);
}

/* Describes how a hold was inherited from the process that took it, such as "inherited from pid 12, which has ended".
 * Returns "" if no inheritance is known. */
static const char *heir_text(const struct party *holder)
{
	const int count = json_count(holder->json, "keepers");

	if (count > 0)
		return str("inherited from pid %" PRId64 "%s%s", json_int(holder->json, "pid", 0),
			holder->dead ? ", which has ended" : "",
			str_if(count > 1, ", also by %d more", count - 1));
	if (cJSON_HasObjectItem(holder->json, "keepers"))
		return str("its process %s; one that you cannot see inherited it",
			holder->dead ? "has ended" : "closed it");
	return str_if(holder->dead && *holder->call && !holder->orphan,
		"its process has ended; another inherited the file");
}

const char *keeper_text(const struct party *holder)
{
	const int64_t keeper = json_int(holder->json, "kept_by", 0);
	const char *who = "a process that cannot be seen";

	if (holder->run_lost)
		return "its host has rebooted, so the run is lost";
	if (!holder->orphan)
		return heir_text(holder);
	if (keeper > 0)
		who = str("process %" PRId64 " still", keeper);
	return str_join(
		", ", heir_text(holder), str("taken on an earlier mount, %s has it open", who));
}

const char *holder_text(const cJSON *item)
{
	const struct party holder = party_of(item);
	const char *details = str_join(", ", process_text(&holder), slots_text(&holder),
		ranges_text(item), duration_text(holder.age_ms),
		str_if(holder.left_ms >= 0, "expires in %s", duration_text(holder.left_ms)),
		holder_reason_text(&holder), str_opt("as ", group_text(item)),
		keeper_text(&holder));

	return str("held by %s (%s)", who_text(&holder), details);
}

const char *outcome_text(const cJSON *item)
{
	const int64_t code = json_int(item, "exit", -1), signal = json_int(item, "signal", 0);

	if (signal > 0)
		return str("killed by signal %" PRId64, signal);
	return str_if(code >= 0, "exited with %" PRId64, code);
}
