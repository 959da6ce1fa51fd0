/* See json_exact.h. A large integer's original digits are kept in its item's `valuestring`, which cJSON copies and frees for an
 * item of any type. */
#include "json_exact.h"

#include <math.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

/* Returns true for an integer of up to 64 bits that cJSON may misprint. */
static bool is_large(const cJSON *item)
{
	const double size = fabs(item->valuedouble);

	return size >= 1e15 && size <= 0x1p64 && cJSON_IsNumber(item) &&
		(size >= 0x1p53 || size == (double)(int64_t)size);
}

static bool has_large(const cJSON *item)
{
	for (const cJSON *child = item->child; child; child = child->next)
		if (has_large(child))
			return true;
	return is_large(item);
}

static bool digits_set(cJSON *number, const char *digits, size_t len)
{
	if (!(number->valuestring = cJSON_malloc(len + 1)))
		return false;
	memcpy(number->valuestring, digits, len);
	number->valuestring[len] = '\0';
	return true;
}

/* Returns the next number in a valid JSON text. `at` must be outside of strings, and before a number. */
static const char *number_find(const char *at)
{
	while (*(at += strcspn(at, "\"-0123456789")) == '"') {
		for (at++; *at != '"'; at++)
			at += *at == '\\';
		at++;
	}
	return at;
}

/* Copies each large integer's digits from the JSON text at `at` into its item. The tree and the text have their numbers in the
 * same order, so it walks both together. Returns false if memory is short. */
static bool digits_keep(cJSON *item, const char **at)
{
	for (cJSON *child = item->child; child; child = child->next)
		if (!digits_keep(child, at))
			return false;
	if (!cJSON_IsNumber(item))
		return true;
	const char *digits = number_find(*at);
	const size_t len = strspn(digits, "-0123456789");

	*at = digits + strspn(digits, "-0123456789+.eE");
	return !is_large(item) || *at != digits + len || digits_set(item, digits, len);
}

cJSON *json_parse_exact(const char *text)
{
	cJSON *value = cJSON_ParseWithOpts(text, NULL, true);

	if (!value || !has_large(value) || digits_keep(value, &text))
		return value;
	cJSON_Delete(value);
	return NULL;
}

/* Makes each large integer a raw item, which cJSON prints as it is. Returns false if memory is short. */
static bool digits_expose(cJSON *item)
{
	char digits[32];

	for (cJSON *child = item->child; child; child = child->next)
		if (!digits_expose(child))
			return false;
	if (!is_large(item))
		return true;
	item->type = (item->type & ~cJSON_Number) | cJSON_Raw;
	return item->valuestring ||
		digits_set(item, digits, (size_t)sprintf(digits, "%.0f", item->valuedouble));
}

char *json_format(const cJSON *value)
{
	if (!value || !has_large(value))
		return cJSON_PrintUnformatted(value);
	cJSON *copy = cJSON_Duplicate(value, true);
	char *text = copy && digits_expose(copy) ? cJSON_PrintUnformatted(copy) : NULL;

	cJSON_Delete(copy);
	return text;
}
