/* A delta (incremental checkpoint) may store only parts of a file, so a file can be spread over several deltas. For each
 * file, a struct trace records how far back a host must read the deltas to get the whole file. See series.h. */
#include <stdlib.h>

#include "core/state/node.h"
#include "machine.h"

#define LEAST_SUMMED 4096 /* bytes; a smaller file is hashed anew */

static int order_of(uint64_t a, uint64_t b)
{
	return a < b ? -1 : a > b;
}

static int number_compare(const void *number, const struct tree_node *node)
{
	return order_of(*(const uint64_t *)number,
		container_of(node, const struct trace, by_number)->number);
}

static int stamp_compare(const void *key, const struct tree_node *node)
{
	const struct trace *a = key, *b = container_of(node, const struct trace, by_stamp);

	return a->stamp.count != b->stamp.count ? order_of(a->stamp.count, b->stamp.count)
						: order_of(a->number, b->number);
}

void traces_init(struct series *series)
{
	tree_init(&series->by_number, number_compare);
	tree_init(&series->by_stamp, stamp_compare);
}

void traces_finish(struct series *series)
{
	for (const struct trace *trace; (trace = trace_oldest(series));)
		trace_drop(series, trace->number);
}

struct trace *trace_find(const struct series *series, uint64_t number)
{
	struct tree_node *node = tree_find(&series->by_number, &number);

	return node ? container_of(node, struct trace, by_number) : NULL;
}

struct trace *trace_oldest(const struct series *series)
{
	struct tree_node *node = tree_first(&series->by_stamp);

	return node ? container_of(node, struct trace, by_stamp) : NULL;
}

bool trace_stamp(struct series *series, uint64_t number, struct stamp stamp)
{
	struct trace *trace = trace_find(series, number);

	if (trace) {
		tree_remove(&series->by_stamp, &trace->by_stamp);
	} else {
		if (!(trace = calloc(1, sizeof(*trace))))
			return false;
		trace->number = number;
		tree_insert(&series->by_number, &number, &trace->by_number);
	}
	trace->stamp = stamp;
	tree_insert(&series->by_stamp, trace, &trace->by_stamp);
	return true;
}

void trace_drop(struct series *series, uint64_t number)
{
	struct trace *trace = trace_find(series, number);

	if (!trace)
		return;
	tree_remove(&series->by_number, &trace->by_number);
	tree_remove(&series->by_stamp, &trace->by_stamp);
	free(trace->summed);
	free(trace);
}

void trace_sum(struct machine *machine, const struct node *node, char sum[CHAIN_HEX + 1])
{
	struct trace *trace = trace_find(&machine->series, node->number);

	if (trace && !trace->summed && node->size >= LEAST_SUMMED)
		trace->summed = calloc(1, sizeof(*trace->summed));
	if (trace && trace->summed)
		chain_sum_more(trace->summed, machine->key, node->contents, node->size, sum);
	else
		chain_sum(machine->key, node->contents, node->size, sum);
}
