/* A delta (incremental checkpoint) may store only parts of a file, so a file can be spread over several deltas. For each
 * file, a struct file_delta_span records how far back a host must read the deltas to get the whole file. See series.h. */
#include <stdlib.h>

#include "core/state/node.h"
#include "machine.h"

#define LEAST_SUMMED 4096 /* a file with fewer bytes gets no cached checksum */

static int order_of(uint64_t a, uint64_t b)
{
	return a < b ? -1 : a > b;
}

static int number_compare(const void *number, const struct tree_node *node)
{
	return order_of(*(const uint64_t *)number,
		container_of(node, const struct file_delta_span, by_number)->number);
}

static int stamp_compare(const void *key, const struct tree_node *node)
{
	const struct file_delta_span *a = key,
				     *b = container_of(
					     node, const struct file_delta_span, by_stamp);

	return a->stamp.count != b->stamp.count ? order_of(a->stamp.count, b->stamp.count)
						: order_of(a->number, b->number);
}

void file_delta_spans_init(struct series *series)
{
	tree_init(&series->by_number, number_compare);
	tree_init(&series->by_stamp, stamp_compare);
}

void file_delta_spans_finish(struct series *series)
{
	for (const struct file_delta_span *span; (span = file_delta_span_oldest(series));)
		file_delta_span_drop(series, span->number);
}

struct file_delta_span *file_delta_span_find(const struct series *series, uint64_t number)
{
	struct tree_node *node = tree_find(&series->by_number, &number);

	return node ? container_of(node, struct file_delta_span, by_number) : NULL;
}

struct file_delta_span *file_delta_span_oldest(const struct series *series)
{
	struct tree_node *node = tree_first(&series->by_stamp);

	return node ? container_of(node, struct file_delta_span, by_stamp) : NULL;
}

bool file_delta_span_stamp(struct series *series, uint64_t number, struct stamp stamp)
{
	struct file_delta_span *span = file_delta_span_find(series, number);

	if (span) {
		tree_remove(&series->by_stamp, &span->by_stamp);
	} else {
		if (!(span = calloc(1, sizeof(*span))))
			return false;
		span->number = number;
		tree_insert(&series->by_number, &number, &span->by_number);
	}
	span->stamp = stamp;
	tree_insert(&series->by_stamp, span, &span->by_stamp);
	return true;
}

void file_delta_span_drop(struct series *series, uint64_t number)
{
	struct file_delta_span *span = file_delta_span_find(series, number);

	if (!span)
		return;
	tree_remove(&series->by_number, &span->by_number);
	tree_remove(&series->by_stamp, &span->by_stamp);
	free(span->summed);
	free(span);
}

void file_delta_span_sum(struct machine *machine, const struct node *node, char sum[CHAIN_HEX + 1])
{
	struct file_delta_span *span = file_delta_span_find(&machine->series, node->number);

	if (span && !span->summed && node->size >= LEAST_SUMMED)
		span->summed = calloc(1, sizeof(*span->summed));
	if (span && span->summed)
		chain_sum_more(span->summed, machine->key, node->contents, node->size, sum);
	else
		chain_sum(machine->key, node->contents, node->size, sum);
}
