#include "thread.h"

#include <pthread.h>
#include <stdio.h>
#include <string.h>

bool web_thread(void *(*run)(void *data), const void *data)
{
	pthread_t thread;
	int error = pthread_create(&thread, NULL, run, (void *)data);

	if (error)
		fprintf(stderr, "lokt-playground: cannot start a thread: %s; check `ulimit -u`\n",
			strerror(error));
	else
		pthread_detach(thread);
	return !error;
}
