#include "thread.h"

#include <pthread.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct worker {
	struct worker *next; /* the next worker in the list `idle` */
	sem_t wake;
	void (*run)(void *data);
	void *data;
};

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static struct worker *idle;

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

static void *worker_main(void *data)
{
	for (struct worker *worker = data;;) {
		while (sem_wait(&worker->wake) != 0)
			continue;
		worker->run(worker->data);
		pthread_mutex_lock(&mutex);
		worker->next = idle;
		idle = worker;
		pthread_mutex_unlock(&mutex);
	}
	return NULL;
}

bool web_work(void (*run)(void *data), void *data)
{
	struct worker *worker;

	pthread_mutex_lock(&mutex);
	if ((worker = idle))
		idle = worker->next;
	pthread_mutex_unlock(&mutex);
	if (!worker &&
		(!(worker = malloc(sizeof(*worker))) || sem_init(&worker->wake, 0, 0) != 0 ||
			!web_thread(worker_main, worker))) {
		free(worker);
		return false;
	}
	worker->run = run;
	worker->data = data;
	sem_post(&worker->wake);
	return true;
}
