/* See item.h. */
#include "item.h"

#include <ctype.h>
#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>

#include "archive.h"

#define BASE64 "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"

void item_require(struct item *item, const char *key, bool ok)
{
	if (!ok && !item->bad)
		item->bad = key;
}

const cJSON *item_member(const struct item *item, const char *key)
{
	return cJSON_GetObjectItemCaseSensitive(item->json, key);
}

bool value_is_whole(const cJSON *value, int64_t least, int64_t most)
{
	return cJSON_IsNumber(value) && value->valuedouble >= (double)least &&
		value->valuedouble <= (double)most &&
		value->valuedouble == (double)(int64_t)value->valuedouble;
}

int64_t item_number(struct item *item, const char *key, int64_t least, int64_t most)
{
	const bool ok = value_is_whole(item_member(item, key), least, most);

	item_require(item, key, ok);
	return ok ? json_int(item->json, key, 0) : least;
}

uint32_t item_id(struct item *item, const char *key)
{
	return (uint32_t)item_number(item, key, 0, UINT32_MAX - 1);
}

int64_t item_time(struct item *item, const char *key)
{
	const int64_t ms = json_time(item->json, key);

	item_require(item, key, ms > 0);
	return ms;
}

void item_bytes(struct item *item, const char *key, char *out, size_t room)
{
	const char *at = json_text(item->json, key);
	size_t len = 0;

	for (; *at && len + 1 < room; len++) {
		if (*at != '%') {
			out[len] = *at++;
		} else if (isxdigit((unsigned char)at[1]) && isxdigit((unsigned char)at[2])) {
			out[len] = (char)strtol((char[]){at[1], at[2], '\0'}, NULL, 16);
			at += 3;
		} else {
			break;
		}
	}
	out[len] = '\0';
	item_require(item, key, !*at && len > 0 && strlen(out) == len);
}

void item_contents(struct item *item, struct text *data)
{
	const char *text = json_text(item->json, "base64");
	const size_t digits = strspn(text, BASE64), pad = strspn(text + digits, "=");

	item_require(item, "base64",
		cJSON_IsString(item_member(item, "base64")) && !text[digits + pad] && pad <= 2 &&
			(digits + pad) % 4 == 0);
	if (!item->bad && digits && text_reserve(data, (digits + pad) / 4 * 3 + 1))
		data->len = (size_t)EVP_DecodeBlock((unsigned char *)data->data,
				    (const unsigned char *)text, (int)(digits + pad)) -
			pad;
}

mode_t item_mode(struct item *item)
{
	const char *mode = json_text(item->json, "mode");

	item_require(item, "mode", strlen(mode) == 4 && strspn(mode, "01234567") == 4);
	return (mode_t)strtol(mode, NULL, 8);
}
