/* Finds etcd's password in mount options, so that neither loktfs nor lokt shows it. */
#ifndef CORE_PASSWORD_H
#define CORE_PASSWORD_H

#include <stddef.h>

#define PASSWORD_HIDE_ROOM 128 /* size of the buffer of password_hide(), in bytes */

/* Returns the first password in a list of options, and sets `*len` to its length. Returns NULL if the list has none. A password
 * follows the colon of user= or etcd_user=, and ends at the next comma. */
const char *password_find(const char *list, size_t *len);

/* Returns `text`, or a copy in `out` that ends where a password may begin. Use it for text that is no valid list of options, in
 * which a password may have any form. Messages about a mistake show the command line only through this function. */
const char *password_hide(const char *text, char out[PASSWORD_HIDE_ROOM]);

#endif
