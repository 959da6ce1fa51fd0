/* Allocates and frees the structs of view.h, which are decoded from JSON. A document owns one parsed JSON text and all structs
 * made from it, so one call frees them together. In their linked lists, each item's first member points to the next item. */
#ifndef TOOLS_DOCUMENT_H
#define TOOLS_DOCUMENT_H

#include <stddef.h>

struct cJSON;
struct document; /* owns the JSON, and all structs that were decoded from it */

/* A function that fills the zeroed struct at `out` from `json`. It takes any further memory from `document`. */
typedef void filler(void *out, struct cJSON *json, struct document *document);

/* Creates a document that owns `json`, and returns a struct of `size` bytes that `fill` has filled from it. Free the result with
 * view_free(). Returns NULL if `json` is NULL. If memory runs out, it frees `json` and returns NULL too. */
void *document_decode(struct cJSON *json, size_t size, filler *fill);

/* Makes a linked list with one struct of `size` bytes for each element of a JSON array, or each member of an object. Returns
 * the first item, or NULL if the list is empty or memory runs out. */
void *list_decode(const struct cJSON *array, size_t size, filler *fill, struct document *document);

/* Returns a struct of `size` bytes that `fill` has filled, or NULL if `json` is not an object or memory runs out. */
void *object_decode(struct cJSON *json, size_t size, filler *fill, struct document *document);

/* Frees a result of document_decode(), with all that it points to. `view` may be NULL. */
void view_free(void *view);

/* Allocates `size` zeroed bytes, which last until `document` is freed. Returns NULL if memory runs out. */
void *document_alloc(struct document *document, size_t size);

/* Makes `document` the owner of `view`, so that both are freed together. `view` is a result of document_decode(), or NULL. */
void document_adopt(struct document *document, void *view);

/* Counts the items of a linked list of any type, starting at `first`. NULL is an empty list. */
int view_count(const void *first);

/* Sorts a linked list by each item's `name`, and sets `first` to the new first item. Numbers in names are compared by value, so
 * gpu.9 comes before gpu.10. */
#define view_sort(first) ((first) = view_sort_at(first, offsetof(typeof(*(first)), name)))

/* Does the work of view_sort(), and returns the new first item. `name_offset` is the offset of `name` in an item. */
void *view_sort_at(void *first, size_t name_offset);

#endif
