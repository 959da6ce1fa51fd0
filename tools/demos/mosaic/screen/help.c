/* See help.h. */
#include "mosaic/screen/help.h"

#include "base/terminal.h"
#include "mosaic/screen/paint.h"
#include "base/statusline.h"

#define KEY 12 /* columns of the first word */

/* A word and what there is to say of it; without one, the line before goes on. */
static const struct {
	const char *word, *text;
	enum tint tint;
	bool lock; /* only where there is one */
} help[] = {
	{"f  u", "Freeze / unfreeze the lock", TINT_STRONG, true},
	{"k", "Kill the worker that holds the lock", TINT_STRONG, true},
	{"v", "Switch between the ledger's tiles and the picture's pixels", TINT_STRONG, false},
	{"h", "Colour each tile by the host that painted it (in a cluster)", TINT_STRONG, true},
	{"p", "Pause or resume the display (workers keep running)", TINT_STRONG, false},
	{"q", "Stop the workers and quit", TINT_STRONG, false},
	{"", "", TINT_PLAIN, false},
	{"coloured", "Painted, and recorded in the hash-chained ledger", TINT_GOOD, false},
	{"grey", "Not painted yet (light grey: being painted)", TINT_QUIET, false},
	{"blue-grey", "Not painted yet, and the lock is frozen", TINT_COLD, true},
	{"dark", "Hash chain broken: two workers wrote at once", TINT_BAD, false},
	{"cross", "Painted more than once", TINT_BAD, false},
	{"", "", TINT_PLAIN, false},
	{"wait/try", "Wait of each granted try that did not begin in a freeze", TINT_QUIET, true},
	{"timeouts", "Waits that reached --timeout; the worker then tries again", TINT_QUIET, true},
	{"impatient", "Timeouts of workers with a 100 ms limit", TINT_QUIET, true},
	{"recovered", "Tiles repainted after a worker was killed or lost the lock", TINT_QUIET,
		true},
	{"lost", "Tiles discarded because the lock was lost", TINT_QUIET, true},
	{"fenced", "Writes refused because a newer holder had already written", TINT_QUIET, true},
	{"renew, deny", "Events: a holder extended its TTL; a request was refused", TINT_QUIET,
		true},
	{"auto-prune", "Event: the lock was released because its holder had died", TINT_QUIET,
		true},
};

#define HELP_LINES ((int)(sizeof(help) / sizeof(*help)))
#define HELP_WIDE 76

/* Clears the box and draws its frame. */
static void box_draw(int y, int x, int high, int wide)
{
	for (int i = 0; i < high; i++)
		mvhline(y + i, x, ' ', wide);
	attrset(paint_tint(TINT_QUIET));
	mvhline(y, x, 0, wide);
	mvhline(y + high - 1, x, 0, wide);
	mvvline(y, x, 0, high);
	mvvline(y, x + wide - 1, 0, high);
	mvaddch(y, x, ACS_ULCORNER);
	mvaddch(y, x + wide - 1, ACS_URCORNER);
	mvaddch(y + high - 1, x, ACS_LLCORNER);
	mvaddch(y + high - 1, x + wide - 1, ACS_LRCORNER);
	attrset(A_NORMAL);
	text_draw(y, x + 2, wide - 4, paint_tint(TINT_STRONG), " lokt demo mosaic ");
	text_right(y + high - 1, x + 2, wide - 4, paint_tint(TINT_QUIET), " any key closes this ");
}

void help_draw(bool locked)
{
	int count = 0, wide = COLS < HELP_WIDE ? COLS : HELP_WIDE, high, y, x, line = 0;

	for (int i = 0; i < HELP_LINES; i++)
		count += locked || !help[i].lock;
	high = LINES < count + 2 ? LINES : count + 2;
	y = (LINES - high) / 2;
	x = (COLS - wide) / 2;
	box_draw(y, x, high, wide);
	for (int i = 0; i < HELP_LINES && line < high - 2; i++) {
		if (!locked && help[i].lock)
			continue;
		line++;
		text_draw(y + line, x + 2, KEY - 1, paint_tint(help[i].tint), help[i].word);
		text_draw(y + line, x + 2 + KEY, wide - KEY - 4, A_NORMAL, help[i].text);
	}
}
