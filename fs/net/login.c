/* Logs in to etcd, which exchanges the user's password for an authentication token. See member.h.
 *
 * Each login costs etcd a bcrypt hash, so if all hosts log in at once, their sessions may expire meanwhile. Therefore
 * the client reuses a token across connections, uses it regularly so that it stays valid, and backs off after a failed
 * login. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "member.h"

#define RETRY_NS (100 * MS)
#define REFUSED_NS (2000 * MS) /* the shortest wait after a wrong password */
#define COSTLY_NS (250 * MS)   /* a quicker failure has not strained etcd */
#define BACKOFF_NS (250 * MS)  /* doubles with each slow or refused login */
#define BACKOFF_STEPS 5
/* How often an idle token is used. By default etcd drops a token that is unused for 5 minutes. */
#define USE_NS (60000 * MS)
#define FRESH_NS (1000 * MS) /* a token younger than this cannot have expired */
/* The timeout of a login, unless it retries a slow or refused one. It is short because etcd may lose the request, and
 * other calls wait for the login. */
#define LOGIN_NS (3000 * MS)

struct account {
	char name[256], password[1024];
};

/* Reads the password from the first line of `file`. Returns false, and fills in `failure`, if that line is empty or
 * cannot be read. */
static bool password_read(const char *file, struct account *account, struct failure *failure)
{
	const int fd = open(file, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
	const ssize_t len =
		fd < 0 ? -1 : read(fd, account->password, sizeof(account->password) - 1);
	const char *why = len < 0 ? strerror(errno) : "its first line is empty";

	if (fd >= 0)
		close(fd);
	account->password[len < 0 ? 0 : len] = '\0';
	account->password[strcspn(account->password, "\r\n")] = '\0';
	return account->password[0] ||
		failure_set(failure, ETCD_REFUSED,
			"cannot load password_file=%s: %s; give a file with the password of user=",
			file, why);
}

/* Removes a byte-order mark and the blanks at the end, which editors add. Returns false if there are none. */
static bool password_trim(char *password)
{
	const size_t len = strlen(password),
		     mark = strncmp(password, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
	size_t end = len;

	while (end > mark && (password[end - 1] == ' ' || password[end - 1] == '\t'))
		end--;
	memmove(password, password + mark, end - mark);
	password[end - mark] = '\0';
	return end - mark < len;
}

static bool account_read(
	const struct client_options *options, struct account *account, struct failure *failure)
{
	const char *user = options->user;
	const size_t len = options->password_file ? strlen(user) : strcspn(user, ":");

	pb_copy(account->name, sizeof(account->name), (struct pb){user, len});
	if (options->password_file)
		return password_read(options->password_file, account, failure);
	if (!user[len])
		return failure_set(failure, ETCD_REFUSED,
			"cannot use user=%s: it has no password; add password_file=", user);
	snprintf(account->password, sizeof(account->password), "%s", user + len + 1);
	return true;
}

bool login_check(const struct client_options *options, struct failure *failure)
{
	struct account account;

	if (options->user)
		return account_read(options, &account, failure);
	return !options->password_file ||
		failure_set(failure, ETCD_REFUSED,
			"cannot use password_file=: no user is given; add user=");
}

void login_reset(struct etcd_member *member)
{
	free(member->login.token);
	member->login.token = NULL;
	member->login.state = member->client->options.user ? LOGIN_NEEDED : LOGIN_DONE;
	member->login.failure.result = ETCD_OK;
	member->login.due_ns = 0;
}

/* Schedules the next login after one that has failed or was abandoned. Backs off if that login was refused or slow. */
static void login_postpone(struct etcd_member *member, bool refused)
{
	const uint64_t now_ns = member->client->now_ns;
	uint64_t wait_ns = RETRY_NS;

	if (refused || now_ns >= member->login.started_ns + COSTLY_NS) {
		member->login.setbacks += member->login.setbacks < BACKOFF_STEPS;
		wait_ns = client_jitter(BACKOFF_NS << member->login.setbacks);
	}
	member->login.state = LOGIN_NEEDED;
	member->login.due_ns = now_ns + (refused && wait_ns < REFUSED_NS ? REFUSED_NS : wait_ns);
}

void login_disconnect(struct etcd_member *member)
{
	if (member->login.state == LOGIN_RUNNING)
		login_postpone(member, false);
	else if (member->login.state == LOGIN_DONE && !member->login.token)
		login_reset(member);
	if (member->login.failure.result != ETCD_REFUSED)
		member->login.failure.result = ETCD_OK;
}

/* Replaces a token from before a restore of etcd, which begins a new Raft log. etcd would delay each call until its log
 * has reached the token's index, and only then reject the token. */
void login_verify(struct etcd_member *member, const struct pending_call *call, uint64_t raft_index)
{
	if (member->login.token && call->login == member->login.count &&
		schema_token_index(member->login.token) > raft_index) {
		login_reset(member);
		client_wake(member->client, member->client->now_ns);
	}
}

static void login_begin(struct etcd_member *member)
{
	struct client *client = member->client;
	struct account account;
	struct pending_call *call;

	member->login.due_ns = client->now_ns + REFUSED_NS;
	if (!account_read(&client->options, &account, &member->login.failure) ||
		!(call = call_add(member, NULL)))
		return;
	if (member->login.trims)
		password_trim(account.password);
	call->purpose = FOR_LOGIN;
	call->final = true;
	if (!member->login.setbacks)
		call->deadline_ns = client->now_ns + LOGIN_NS;
	call->rpc.path = schema_login(&call->rpc.request, account.name, account.password);
	member->login.state = LOGIN_RUNNING;
	member->login.started_ns = client->now_ns;
}

/* Queues a read of a key, only to keep the login token from expiring. A server that is not in use gets only status
 * calls, and most versions of etcd do not look at their token. */
static void token_use(struct etcd_member *member)
{
	struct pending_call *call =
		call_add(member, &(struct etcd_call){.kind = ETCD_GET, .key = "lokt/"});

	if (call)
		call->purpose = FOR_TOKEN;
	member->login.due_ns = member->client->now_ns + client_jitter(USE_NS);
}

void login_run(struct etcd_member *member)
{
	if (member->login.token && client_is_due(member->client, member->login.due_ns))
		token_use(member);
	else if (member->login.state == LOGIN_NEEDED &&
		client_is_due(member->client, member->login.due_ns))
		login_begin(member);
}

static void login_succeed(struct etcd_member *member)
{
	member->login.state = LOGIN_DONE;
	member->login.failure.result = ETCD_OK;
	member->login.done_ns = member->client->now_ns;
	member->login.due_ns = member->login.done_ns + client_jitter(USE_NS);
	member->login.setbacks = 0;
	member->login.count++;
	member->stalled_ns = 0;
	client_wake(member->client, member->client->now_ns);
}

void login_receive(struct etcd_member *member, struct pb message)
{
	const struct pb token = schema_token(message);

	member->login.token = strndup(token.data, token.len);
	if (member->login.token)
		login_succeed(member);
	else
		member->login.state = LOGIN_NEEDED;
}

/* After a refused login, switches between the password as it was given and the result of password_trim(), since etcd
 * may have either. Returns true if it has switched to the trimmed password, which is then tried at once. */
static bool spelling_change(struct etcd_member *member)
{
	struct account account;
	struct failure failure;

	member->login.trims = !member->login.trims &&
		account_read(&member->client->options, &account, &failure) &&
		password_trim(account.password);
	return member->login.trims;
}

/* Schedules another attempt after a failed login. If etcd has no authentication enabled, the login counts as a success,
 * since hosts may get their password before etcd begins to require it. */
void login_fail(
	struct etcd_member *member, const struct pending_call *call, const struct failure *failure)
{
	if (strstr(call->rpc.error, "authentication is not enabled")) {
		login_succeed(member);
		return;
	}
	if (failure->result == ETCD_REFUSED && spelling_change(member)) {
		member->login.state = LOGIN_NEEDED;
		member->login.due_ns = 0;
		client_wake(member->client, member->client->now_ns);
		return;
	}
	login_postpone(member, failure->result == ETCD_REFUSED);
	member->login.failure = *failure;
	if (failure->result == ETCD_UNAVAILABLE && !member->peer.learner)
		member_await(member, call->started_ns);
	client_wake(member->client, member->client->now_ns);
}

/* Returns true if the call's error means that a new login is needed. "permission denied" can mean that in two cases:
 * etcd 3.4 says it to a watch with an expired token, and for a call without a token etcd takes the certificate's name
 * as the user. */
static bool token_is_stale(const struct etcd_member *member, const struct pending_call *call)
{
	const char *error = call->rpc.error;

	if (strstr(error, "permission denied"))
		return (call->rpc.stream || !member->login.token) &&
			(call->login != member->login.count ||
				member->client->now_ns > member->login.done_ns + FRESH_NS);
	return strstr(error, "invalid auth token") || strstr(error, "user name is empty") ||
		strstr(error, "revision of auth store is old") ||
		strstr(error, "revision in header is old");
}

bool login_renew(struct etcd_member *member, const struct pending_call *call)
{
	if (!member->client->options.user || !token_is_stale(member, call))
		return false;
	if (member->login.state == LOGIN_DONE && call->login == member->login.count)
		login_reset(member);
	client_wake(member->client, member->client->now_ns);
	return true;
}
