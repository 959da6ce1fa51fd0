/* See amount.h. */
#include "mosaic/amount.h"

#include "base/str.h"

const char *amount_text(uint64_t count)
{
	if (count < 1000)
		return str("%u", (unsigned)count);
	return str("%s,%03u", amount_text(count / 1000), (unsigned)(count % 1000));
}

const char *amount_of(uint64_t count, const char *noun)
{
	return str("%s %s%s", amount_text(count), noun, str_plural((int64_t)count));
}

const char *amount_waited(uint64_t us)
{
	if (us >= 1000000)
		return str("%.1f s", (double)us / 1000000);
	return str("%.*f ms", us < 10000, (double)us / 1000);
}
