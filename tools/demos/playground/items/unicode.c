/* See unicode.h. */
#include "unicode.h"

#include <locale.h>
#include <pthread.h>
#include <string.h>
#include <wctype.h>

#include "core/base/utf8.h"
#include "memory.h"

static locale_t letters;

static void letters_load(void)
{
	if (!(letters = newlocale(LC_CTYPE_MASK, "C.UTF-8", NULL)))
		letters = allocated(newlocale(LC_CTYPE_MASK, "C", NULL));
}

static wchar_t fold(int32_t decoded)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;
	const wint_t code = (wint_t)decoded;

	pthread_once(&once, letters_load);
	if (decoded == UTF8_INVALID)
		return 0xfffd;
	if (iswspace_l(code, letters) || code == 0xa0 || code == 0x200b || code == 0xfeff)
		return L' ';
	return (wchar_t)towlower_l(towupper_l(code, letters), letters); /* Greek has two sigmas */
}

bool unicode_is_blank(const char *text)
{
	while (*text)
		if (fold(utf8_next(&text)) != L' ')
			return false;
	return true;
}

wchar_t *unicode_fold(const char *text)
{
	wchar_t *folded = allocated(calloc(strlen(text) + 1, sizeof(*folded)));

	for (wchar_t *to = folded; *text; to++)
		*to = fold(utf8_next(&text));
	return folded;
}
