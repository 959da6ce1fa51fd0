/* See holder.h. */
#include "holder.h"

#include "base/json.h"
#include "core/base/run_label.h"

bool host_is_remote(const cJSON *item)
{
	return cJSON_IsFalse(cJSON_GetObjectItemCaseSensitive(item, "local"));
}

bool holder_has_grace(const cJSON *holder)
{
	return json_is(holder, "kind", "lease") && label_has_run(json_text(holder, "owner"));
}
