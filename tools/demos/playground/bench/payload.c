/* See payload.h. Each payload is the next piece of one long text of invented words, so a request costs the generator only a copy. */
#include "payload.h"

#include <stdlib.h>
#include <string.h>

#include "plan.h"

/* The length of the text from which payloads are cut. It is far larger than one commit, so zstd never sees the same payload
 * twice in one. It is a prime, so that after wrapping around, the payloads start at other offsets than before. */
static constexpr size_t TEXT_LEN = 2'097'143;
static constexpr long WORD_BITS = 14;
static constexpr size_t WORD_ROOM = 16;

static char text[TEXT_LEN + PAYLOAD_MAX + WORD_ROOM];

/* Invents a word with a blank after it. As in a real language, the frequent words, which have a low `rank`, are short. */
static void word_invent(char word[WORD_ROOM], long rank)
{
	static const char letters[] = "eeeeetttaaaooiinnsshhrrddlcumwfgypbvk";

	for (long left = 2 + random() % (rank < 64 ? 3 : 9); left > 0; left--)
		*word++ = letters[random() % (long)strlen(letters)];
	strcpy(word, random() % 12 ? " " : ", ");
}

static void text_write(void)
{
	static char words[1 << WORD_BITS][WORD_ROOM];

	for (long rank = 0; rank < 1 << WORD_BITS; rank++)
		word_invent(words[rank], rank);
	/* Pick common words far more often than rare ones, as English does (Zipf's law). */
	for (char *at = text; at < text + TEXT_LEN + PAYLOAD_MAX;)
		at = stpcpy(at, words[random() % (8 << random() % (WORD_BITS - 2))]);
}

const char *payload_next(size_t size)
{
	static size_t next;
	const char *piece = text + next;

	if (!*text)
		text_write();
	next = (next + size) % TEXT_LEN;
	return piece;
}
