/* Provides stubs for client.h in a build without libnghttp2. In such a build, creating an etcd client always fails. */
#include "client.h"

#include <stdio.h>

struct client *client_create(const struct client_options *options, client_receiver *receiver,
	void *context, char why[CLIENT_WHY])
{
	(void)options, (void)receiver, (void)context;
	snprintf(why, CLIENT_WHY,
		"cannot join a cluster: this loktfs was built without libnghttp2; "
		"install libnghttp2-dev and build it in a new build directory");
	return NULL;
}

void client_destroy(struct client *client)
{
	(void)client;
}

void client_recall(struct client *client, uint64_t id)
{
	(void)client, (void)id;
}

uint64_t client_elected(const struct client *client)
{
	(void)client;
	return 0;
}

void client_call(struct client *client, const struct etcd_call *call)
{
	(void)client, (void)call;
}

int client_fd(const struct client *client)
{
	(void)client;
	return -1;
}

void client_run(struct client *client)
{
	(void)client;
}

struct client_health client_health(const struct client *client)
{
	(void)client;
	return (struct client_health){0};
}

void client_view(const struct client *client, struct text *text)
{
	(void)client, (void)text;
}
