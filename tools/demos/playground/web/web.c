/* Runs libmicrohttpd, applies the security checks to each HTTP request, and passes the request to the router. */
#include "web.h"

#include <errno.h>
#include <arpa/inet.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "page.h"
#include "playground/items/scratch.h"
#include "request.h"
#include "router.h"
#include "site.h"
#include "thread.h"

enum {
	CONNECTIONS_MAX = 1024, /* for each address that it listens on */
	IDLE_SECONDS = 60,      /* also ends a stream whose client has stopped reading */
	/* An oversized body is read up to this size, since a client that is cut off while it sends
	 * may never see the error. */
	DISCARD_MAX = 64 * HTTP_BODY_MAX,
};

void http_defer(struct http_request *request)
{
	request->holds++;
}

void http_finish(struct http_request *request)
{
	if (--request->holds > 0)
		return;
	gate_finish(request);
	MHD_resume_connection(request->connection);
}

static void handle(void *data)
{
	struct http_request *request = data;
	const union MHD_ConnectionInfo *info =
		MHD_get_connection_info(request->connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT);
	struct connection *own = info->socket_context;

	if (own && site_admit(request) && gate_admit(request, own) && request_parse(request)) {
		request->caller.admitted = true;
		router_answer(request);
	}
	http_finish(request);
}

/* On the first call, suspends the connection and starts handling the request. libmicrohttpd calls back once
 * http_finish() has resumed the connection, and this function then queues the reply. */
static enum MHD_Result answer(struct http_request *request)
{
	if (request->begun)
		return request->response ? MHD_queue_response(request->connection, request->status,
						   request->response)
					 : MHD_NO;
	request->begun = true;
	request->holds = 1;
	MHD_suspend_connection(request->connection);
	if (router_is_prompt(request) && gate_is_prompt(request))
		handle(request);
	else if (!web_work(handle, request))
		http_finish(request);
	return MHD_YES;
}

static enum MHD_Result begin(struct http_request *request)
{
	const char *length = http_header(request, "Content-Length");

	if (!length || strtoull(length, NULL, 10) <= DISCARD_MAX)
		return MHD_YES;
	request->received = DISCARD_MAX;
	return answer(request);
}

/* Receives a request from libmicrohttpd, which calls this function once after the headers, once for each piece of the
 * body, and then until there is a reply. The first call after the body only marks the request as complete, so that the
 * library stops reading. Otherwise the library would drop a client that has shut down its sending side. */
static enum MHD_Result on_request(void *options, struct MHD_Connection *connection,
	const char *path, const char *method, const char *version, const char *data, size_t *size,
	void **state)
{
	struct http_request *request = *state;

	(void)version;
	if (!request) {
		if (!(*state = request = malloc(sizeof(*request))))
			return MHD_NO;
		*request = (struct http_request){.connection = connection,
			.options = options,
			.method = method,
			.path = path};
		return begin(request);
	}
	if (request->complete || request->begun)
		return answer(request);
	if ((request->complete = *size == 0))
		return MHD_YES;
	if (!request_receive(request, data, *size) || request->received > DISCARD_MAX)
		return MHD_NO;
	*size = 0;
	return MHD_YES;
}

static void on_end(void *unused, struct MHD_Connection *connection, void **state,
	enum MHD_RequestTerminationCode why)
{
	(void)unused, (void)connection, (void)why;
	request_free(*state);
	*state = NULL;
}

static void on_connection(void *unused, struct MHD_Connection *connection, void **state,
	enum MHD_ConnectionNotificationCode event)
{
	const union MHD_ConnectionInfo *info;
	const struct sockaddr_in *peer;

	(void)unused;
	if (event == MHD_CONNECTION_NOTIFY_CLOSED) {
		gate_disconnect(*state);
		return;
	}
	info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS);
	peer = (const void *)info->client_addr;
	if ((*state = gate_connect(ntohl(peer->sin_addr.s_addr))))
		return;
	info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);
	shutdown(info->connect_fd, SHUT_RDWR);
}

/* Decodes the %XX escapes in a part of the URL. %00 would silently cut the text short, so in that case the first byte
 * is replaced by 0xff, which request_parse() refuses as invalid UTF-8. */
static size_t unescape(void *unused, struct MHD_Connection *connection, char *text)
{
	size_t length = MHD_http_unescape(text);

	(void)unused, (void)connection;
	if (strlen(text) < length)
		*text = '\xff';
	return length;
}

/* Returns a listening socket, or -1 after printing why. */
static int listen_on(uint32_t host, int port)
{
	struct sockaddr_in address = {.sin_family = AF_INET,
		.sin_port = htons((uint16_t)port),
		.sin_addr.s_addr = htonl(host)};
	int on = 1, fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

	if (fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) == 0 &&
		bind(fd, (struct sockaddr *)&address, sizeof(address)) == 0 &&
		listen(fd, SOMAXCONN) == 0)
		return fd;
	fprintf(stderr, "lokt-playground: cannot listen on %s:%d: %s; choose another %s\n",
		inet_ntoa(address.sin_addr), port, strerror(errno),
		host == INADDR_LOOPBACK ? "--port" : "--listen or --port");
	if (fd >= 0)
		close(fd);
	return -1;
}

/* Starts libmicrohttpd on the listening socket `fd`. One thread reads and writes all of that socket's connections. It
 * uses poll(2), with which suspending a connection costs no system call. Returns false after a message. */
static bool serve(const struct web_options *options, int fd)
{
	if (MHD_start_daemon(MHD_USE_POLL_INTERNAL_THREAD | MHD_ALLOW_SUSPEND_RESUME, 0, NULL, NULL,
		    on_request, (void *)options, MHD_OPTION_LISTEN_SOCKET, fd,
		    MHD_OPTION_CONNECTION_LIMIT, (unsigned)CONNECTIONS_MAX,
		    MHD_OPTION_CONNECTION_TIMEOUT, (unsigned)IDLE_SECONDS,
		    MHD_OPTION_NOTIFY_COMPLETED, on_end, NULL, MHD_OPTION_UNESCAPE_CALLBACK,
		    unescape, NULL, MHD_OPTION_NOTIFY_CONNECTION, on_connection, NULL,
		    MHD_OPTION_END))
		return true;
	fprintf(stderr, "lokt-playground: cannot start the web server: %s; check `ulimit -a`\n",
		strerror(errno));
	return false;
}

int web_main(const struct web_options *options)
{
	struct rlimit files;
	sigset_t ending;
	int fd, outer = -1, received;

	sigemptyset(&ending);
	sigaddset(&ending, SIGTERM);
	sigaddset(&ending, SIGINT);
	sigprocmask(SIG_BLOCK, &ending, NULL);
	signal(SIGPIPE, SIG_IGN);
	if (getrlimit(RLIMIT_NOFILE, &files) == 0) {
		files.rlim_cur = files.rlim_max;
		setrlimit(RLIMIT_NOFILE, &files);
	}
	scratch_init();
	site_start(options);
	if (options->address && (outer = listen_on(options->address, options->port)) < 0)
		return EXIT_FAILURE;
	if (!page_start(options) || (fd = listen_on(INADDR_LOOPBACK, options->port)) < 0 ||
		!router_start(options) || !serve(options, fd) ||
		(outer >= 0 && !serve(options, outer)))
		return EXIT_FAILURE;
	sigwait(&ending, &received);
	_exit(EXIT_SUCCESS); /* threads that wait on the mount cannot be joined */
}
