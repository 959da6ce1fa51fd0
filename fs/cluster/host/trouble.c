/* Logs messages for the operator, and keeps the last problem so that the status can show it. See host.h. */
#include <stdio.h>
#include <syslog.h>

#include "fs/cluster/host/host.h"

void cluster_say(struct cluster *cluster, int priority, const char *format, ...)
{
	char text[sizeof(cluster->trouble)];
	va_list args;

	va_start(args, format);
	vsnprintf(text, sizeof(text), format, args);
	va_end(args);
	if (strcmp(text, cluster->trouble) == 0)
		return;
	if (priority <= LOG_WARNING)
		strcpy(cluster->trouble, text);
	cluster->ops.say(cluster->ops.context, priority, text);
}

void trouble_set(struct cluster *cluster, const char *text)
{
	snprintf(cluster->trouble, sizeof(cluster->trouble), "%s", text);
}

void trouble_clear(struct cluster *cluster)
{
	if (!cluster->own.disputed)
		cluster->trouble[0] = '\0';
}

const char *cluster_trouble(const struct cluster *cluster)
{
	return cluster->trouble;
}
