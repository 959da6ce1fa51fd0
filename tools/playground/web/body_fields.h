/* Reads the members of a request about a lock. Each function that returns false has replied with status 400. */
#ifndef TOOLS_PLAYGROUND_WEB_BODY_FIELDS_H
#define TOOLS_PLAYGROUND_WEB_BODY_FIELDS_H

#include "http.h"

/* Flags for `also`: accept a path such as run/x, the name @all, or a group such as a+b, as well as a plain name. */
enum { OR_FILE = 1, OR_ALL = 2, OR_GROUP = 4 };

/* Returns true if `text` is a plain lock name or a form that `also` allows. `text` may be NULL. Sends no reply. */
bool is_lock_name(const char *text, int also);

/* Returns a member of the body, or NULL. */
const cJSON *field_get(const struct http_request *request, const char *key);

/* Replies that a member of the body is wrong, and returns false. */
bool field_refuse(struct http_request *request, const char *field, const char *wanted);

/* These functions read required members of the body. Seconds are rounded to milliseconds. */
bool field_name(struct http_request *request, const char *key, int also, const char **name);
bool field_seconds(struct http_request *request, const char *key, double *seconds);
bool field_token(struct http_request *request, long long *token);

/* These functions read optional members. An absent member yields an empty string or false. */
bool field_reason(struct http_request *request, const char **reason);
bool field_flag(struct http_request *request, const char *key, bool *flag);

#endif
