/* Loads ncurses at its first use. Include this file in place of <ncurses.h>, and after <term.h>.
 *
 * Each ncurses symbol that Lokt uses needs a macro below. A symbol without a macro still works, but then every command loads
 * the library at its start. tests/tree/lean.sh detects that. */
#ifndef TOOLS_TERMINAL_H
#define TOOLS_TERMINAL_H

#include <ncurses.h>

#include "library.h"

/* A reentrant ncurses is not loaded lazily, because its variables are already macros and cannot be redefined below. */
#if !defined(LOKT_STATIC) && !NCURSES_REENTRANT
#define FROM_CURSES(name) LIBRARY_ITEM(LIBRARY_FILE("libncursesw", NCURSES_VERSION_MAJOR), name)

#define acs_map FROM_CURSES(acs_map)
#define alloc_pair FROM_CURSES(alloc_pair)
#define cbreak FROM_CURSES(cbreak)
#define clearok FROM_CURSES(clearok)
#define COLOR_PAIRS FROM_CURSES(COLOR_PAIRS)
#define COLS FROM_CURSES(COLS)
#define cur_term FROM_CURSES(cur_term)
#define curs_set FROM_CURSES(curs_set)
#define curscr FROM_CURSES(curscr)
#define del_curterm FROM_CURSES(del_curterm)
#define delscreen FROM_CURSES(delscreen)
#define endwin FROM_CURSES(endwin)
#define has_colors FROM_CURSES(has_colors)
#define init_pair FROM_CURSES(init_pair)
#define is_term_resized FROM_CURSES(is_term_resized)
#define isendwin FROM_CURSES(isendwin)
#define keypad FROM_CURSES(keypad)
#define LINES FROM_CURSES(LINES)
#define newterm FROM_CURSES(newterm)
#define nodelay FROM_CURSES(nodelay)
#define noecho FROM_CURSES(noecho)
#define putp FROM_CURSES(putp)
#define reset_color_pairs FROM_CURSES(reset_color_pairs)
#define resizeterm FROM_CURSES(resizeterm)
#define set_escdelay FROM_CURSES(set_escdelay)
#define setcchar FROM_CURSES(setcchar)
#define setupterm FROM_CURSES(setupterm)
#define start_color FROM_CURSES(start_color)
#define stdscr FROM_CURSES(stdscr)
#define tigetflag FROM_CURSES(tigetflag)
#define tigetnum FROM_CURSES(tigetnum)
#define tigetstr FROM_CURSES(tigetstr)
#define tiparm FROM_CURSES(tiparm)
#define typeahead FROM_CURSES(typeahead)
#define use_default_colors FROM_CURSES(use_default_colors)
#define wadd_wch FROM_CURSES(wadd_wch)
#define waddch FROM_CURSES(waddch)
#define waddnwstr FROM_CURSES(waddnwstr)
#define wclrtobot FROM_CURSES(wclrtobot)
#define werase FROM_CURSES(werase)
#define wgetch FROM_CURSES(wgetch)
#define whline FROM_CURSES(whline)
#define wmove FROM_CURSES(wmove)
#define wrefresh FROM_CURSES(wrefresh)
#define wvline FROM_CURSES(wvline)

#ifndef wattrset /* ncurses defines wattrset as a macro itself, unless its WINDOW type is opaque */
#define wattrset FROM_CURSES(wattrset)
#endif
#endif

#endif
