/* The memory and the lists of the structs in view.h. A list is linked by each item's first member. */
#ifndef TOOLS_DOCUMENT_H
#define TOOLS_DOCUMENT_H

#include <stddef.h>

struct cJSON;
struct document; /* owns the JSON, and all structs that were decoded from it */

/* Decodes one kind of object into the zeroed struct at `out`. */
typedef void filler(void *out, struct cJSON *json, struct document *document);

/* Takes over `json`, and returns it as a new struct of `size` bytes. */
void *document_decode(struct cJSON *json, size_t size, filler *fill);

/* Decodes each element of an array, or each member of an object. Returns the first item, or NULL. */
void *list_decode(const struct cJSON *array, size_t size, filler *fill, struct document *document);

/* Returns the decoded object, or NULL if `json` is none. */
void *object_decode(struct cJSON *json, size_t size, filler *fill, struct document *document);

/* Frees a result of document_decode(), with all that it points to. `view` may be NULL. */
void view_free(void *view);

/* Returns zeroed memory that is freed with `document`, or NULL. */
void *document_alloc(struct document *document, size_t size);

/* Has `view` freed with `document`. It must be a result of document_decode(), or NULL. */
void document_adopt(struct document *document, void *view);

/* Returns the number of items in any of the lists, given its first item. */
int view_count(const void *first);

/* Sorts a list by its items' member `name`, with digits as numbers, so that gpu.9 comes before gpu.10. */
#define view_sort(first) ((first) = view_sort_at(first, offsetof(typeof(*(first)), name)))

/* Implements view_sort(). Returns the new first item. */
void *view_sort_at(void *first, size_t name_offset);

#endif
