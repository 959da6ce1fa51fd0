/* See unicode.h. */
#include "unicode.h"

#include <locale.h>
#include <pthread.h>
#include <string.h>
#include <wctype.h>

#include "memory.h"

static locale_t letters;

static void letters_load(void)
{
	if (!(letters = newlocale(LC_CTYPE_MASK, "C.UTF-8", NULL)))
		letters = allocated(newlocale(LC_CTYPE_MASK, "C", NULL));
}

/* Returns the next character and moves past it. Returns WEOF for an invalid sequence. */
static wint_t decode(const char **text)
{
	static const wint_t least[] = {0, 0x80, 0x800, 0x10000};
	wint_t code = (unsigned char)*(*text)++;
	const int more = (code >= 0xc0) + (code >= 0xe0) + (code >= 0xf0);

	if (more == 0 || code > 0xf4)
		return code < 0x80 ? code : WEOF;
	code &= 0x3fu >> more;
	for (int i = 0; i < more; i++) {
		if ((**text & 0xc0) != 0x80)
			return WEOF;
		code = code << 6 | (wint_t)(*(*text)++ & 0x3f);
	}
	if (code < least[more] || code > 0x10ffff || (code >= 0xd800 && code < 0xe000))
		return WEOF;
	return code;
}

static wchar_t fold(wint_t code)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	pthread_once(&once, letters_load);
	if (code == WEOF)
		return 0xfffd;
	if (iswspace_l(code, letters) || code == 0xa0 || code == 0x200b || code == 0xfeff)
		return L' ';
	return (wchar_t)towlower_l(towupper_l(code, letters), letters); /* Greek has two sigmas */
}

long unicode_length(const char *text)
{
	long len = 0;

	for (; *text; len++)
		if (decode(&text) == WEOF)
			return -1;
	return len;
}

bool unicode_is_blank(const char *text)
{
	while (*text)
		if (fold(decode(&text)) != L' ')
			return false;
	return true;
}

wchar_t *unicode_fold(const char *text)
{
	wchar_t *folded = allocated(calloc(strlen(text) + 1, sizeof(*folded)));

	for (wchar_t *to = folded; *text; to++)
		*to = fold(decode(&text));
	return folded;
}
