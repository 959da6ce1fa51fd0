/* Reads and validates the JSON body of an HTTP request about a lock. Each field_*() function that returns false has replied
 * with status 400. */
#ifndef TOOLS_PLAYGROUND_WEB_BODY_FIELDS_H
#define TOOLS_PLAYGROUND_WEB_BODY_FIELDS_H

#include "http.h"

/* Flags for `also`: accept a path such as run/x, the name @all, or a group such as a+b, as well as a plain name. */
enum { OR_FILE = 1, OR_ALL = 2, OR_GROUP = 4 };

/* Returns true if `text` is a plain lock name or a form that `also` allows. `text` may be NULL. Sends no reply. */
bool is_lock_name(const char *text, int also);

/* Returns the value of `key` in the request's JSON body, or NULL if it is absent. */
const cJSON *field_get(const struct http_request *request, const char *key);

/* Replies with status 400 that `field` is missing or invalid in the JSON body, and asks for `wanted`. Returns false. */
bool field_refuse(struct http_request *request, const char *field, const char *wanted);

/* These functions read a lock name, a duration or a holder's token from the request's JSON body into their last argument.
 * They return false if the value is missing or invalid. Seconds are rounded to milliseconds. */
bool field_name(struct http_request *request, const char *key, int also, const char **name);
bool field_seconds(struct http_request *request, const char *key, double *seconds);
bool field_token(struct http_request *request, long long *token);

/* These functions read an optional reason or boolean from the request's JSON body into their last argument. An absent value
 * is stored as "" or false. They return false only if the value is invalid. */
bool field_reason(struct http_request *request, const char **reason);
bool field_flag(struct http_request *request, const char *key, bool *flag);

#endif
