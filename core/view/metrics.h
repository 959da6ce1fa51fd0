/* Writes metrics in Prometheus's text format. All names get the prefix lokt_. */
#ifndef CORE_METRICS_H
#define CORE_METRICS_H

#include <stdint.h>

#include "core/base/text.h"

/* Each HELP ends with one of these. They say whether a sum over the hosts of a cluster counts anything twice. */
#define OF_HOST " Per host."
#define OF_CLUSTER " Cluster-wide: do not sum over hosts."

/* Writes the HELP and the TYPE. A name that ends with _total is a counter's, any other a gauge's. */
void metric_begin(struct text *text, const char *name, const char *help);

/* Writes one series. `labels` is "" or has its braces. The `value` of a name that ends with _seconds is in milliseconds. */
void metric_sample(struct text *text, const char *name, const char *labels, uint64_t value);

/* Writes a metric that has one series and no labels. */
void metric_write(struct text *text, const char *name, const char *help, uint64_t value);

#endif
