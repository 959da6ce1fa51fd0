/* See spared.h. */
#include "spared.h"

#include "base/json.h"
#include "base/output.h"
#include "client/declared.h"
#include "client/freeze.h"
#include "client/policy.h"
#include "frozen.h"

static bool is_spared(const cJSON *freeze, const cJSON *jobs, const char *name)
{
	const char *prefix = json_text(freeze, "name");

	return freeze_covers(prefix, name) &&
		!policy_reaches(&(struct policy){.records = jobs}, prefix,
			json_true(freeze, "spares"), name);
}

void spared_say(const cJSON *freeze, const cJSON *jobs, const cJSON *before)
{
	json_each(declared, jobs, "declared") {
		const char *name = json_text(declared, "name");

		if (is_spared(freeze, jobs, name) && !is_spared(freeze, before, name))
			say("the freeze %s does not reach %s, which has a declaration of its own; "
			    "%s can freeze that too",
				freeze_operands(freeze), name, declared_freezers(declared).text);
	}
}
