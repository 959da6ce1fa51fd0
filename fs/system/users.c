/* See users.h. */
#include "users.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "clock.h"
#include "core/base/list.h"
#include "core/base/spec.h"
#include "core/base/timer.h"
#include "core/base/tree.h"
#include "thread.h"

#define PATIENCE_NS 5000000000ULL /* how long a user waits for its first lookup */
#define RETRY_NS 100000000ULL     /* how long a user without a name waits for a later one */
#define FRESH_NS 10000000000ULL   /* how long an answer lasts */

struct account {
	struct tree_node by_uid;
	struct list asked;   /* in `asked` until the name is settled */
	uint64_t until_ns;   /* when it settles on the number */
	uint64_t expires_ns; /* of the last answer; NEVER during a lookup */
	uint32_t uid;
	char number[sizeof("4294967295")];
	char name[OWNER_MAX + 1];   /* "": it has none, and its label is the number */
	char former[OWNER_MAX + 1]; /* "": it was not renamed */
};

/* What a lookup writes into the pipe, in one piece. */
struct found {
	uint32_t uid;
	char name[OWNER_MAX + 1]; /* "": there is none that can be a label */
};

static int uid_compare(const void *key, const struct tree_node *node)
{
	uint32_t a = *(const uint32_t *)key,
		 b = container_of(node, const struct account, by_uid)->uid;

	return a < b ? -1 : a > b;
}

static struct tree accounts = {.compare = uid_compare};
static struct list asked = {&asked, &asked}; /* of struct account, sorted by until_ns */
static struct account *latest; /* the last one looked for: most requests do so twice */
static int ends[2] = {-1, -1}; /* of the pipe; it lasts as long as the process */

/* The thread of a lookup. It shares nothing with the loop but the pipe. */
static void *lookup(void *uid)
{
	struct found found = {.uid = (uint32_t)(uintptr_t)uid};
	struct passwd entry, *there = NULL;
	char buffer[4096];

	if (getpwuid_r(found.uid, &entry, buffer, sizeof(buffer), &there) == 0 && there &&
		strlen(there->pw_name) <= OWNER_MAX)
		strcpy(found.name, there->pw_name);
	while (write(ends[1], &found, sizeof(found)) < 0 && errno == EINTR)
		;
	return NULL;
}

/* Starts a lookup. Returns false if there is no memory for it. */
static bool lookup_start(uint32_t uid)
{
	if (ends[0] < 0 &&
		(pipe2(ends, O_CLOEXEC) != 0 || fcntl(ends[0], F_SETFL, O_NONBLOCK) != 0))
		return false;
	return thread_start(lookup, (void *)(uintptr_t)uid);
}

static struct account *account_find(uint32_t uid)
{
	struct tree_node *node;

	if (latest && latest->uid == uid)
		return latest;
	if ((node = tree_find(&accounts, &uid)))
		latest = container_of(node, struct account, by_uid);
	return node ? latest : NULL;
}

/* Has the requests of a user wait for the lookup that has just started. */
static void account_await(struct account *account, uint64_t patience_ns)
{
	struct list *place = &asked;

	account->until_ns = clock_mono() + patience_ns;
	while (place->prev != &asked &&
		container_of(place->prev, struct account, asked)->until_ns > account->until_ns)
		place = place->prev;
	list_add_before(place, &account->asked);
}

/* Adds a user whose name is being looked up. Returns NULL if there is no memory. */
static struct account *account_add(uint32_t uid)
{
	struct account *account = calloc(1, sizeof(*account));

	if (!account || !lookup_start(uid)) {
		free(account);
		return NULL;
	}
	account->uid = uid;
	account->expires_ns = NEVER;
	snprintf(account->number, sizeof(account->number), "%u", uid);
	tree_insert(&accounts, &uid, &account->by_uid);
	account_await(account, PATIENCE_NS);
	return account;
}

/* Starts another lookup if the answer has expired. Without memory for that, the old answer stays. */
static void account_refresh(struct account *account)
{
	if (account->expires_ns > clock_mono_coarse() || !lookup_start(account->uid))
		return;
	account->expires_ns = NEVER;
	if (!*account->name)
		account_await(account, RETRY_NS);
}

static void account_forget(struct account *account)
{
	latest = NULL;
	list_remove(&account->asked);
	tree_remove(&accounts, &account->by_uid);
	free(account);
}

int user_ask(uint32_t uid)
{
	struct account *account = account_find(uid);

	if (!account && !(account = account_add(uid)))
		return ENOMEM;
	account_refresh(account);
	return list_empty(&account->asked) ? 0 : EINPROGRESS;
}

const char *user_name(uint32_t uid)
{
	const struct account *account = account_find(uid);

	if (!account)
		account = account_add(uid);
	if (!account)
		return "unknown";
	return *account->name ? account->name : account->number;
}

/* Root has no aliases, since its name does not depend on the user database. If root uses the label "0", a job has chosen it,
 * such as the first worker of a pool. */
const char *user_alias(uint32_t uid, unsigned index)
{
	const struct account *account = account_find(uid);

	if (!account || uid == 0)
		return NULL;
	if (index == 0)
		return account->number;
	return index == 1 && *account->former ? account->former : NULL;
}

int users_fd(void)
{
	return ends[0];
}

uint64_t users_deadline(void)
{
	return list_empty(&asked) ? NEVER
				  : container_of(asked.next, struct account, asked)->until_ns;
}

static void account_settle(const struct found *found)
{
	struct account *account = account_find(found->uid);

	if (*found->name && strcmp(account->name, found->name) != 0) {
		strcpy(account->former, account->name);
		strcpy(account->name, found->name);
	}
	account->expires_ns = clock_mono() + FRESH_NS;
	list_remove(&account->asked);
}

void users_update(void)
{
	const uint64_t now_ns = clock_mono();
	struct found found;

	while (read(ends[0], &found, sizeof(found)) == sizeof(found))
		account_settle(&found);
	while (users_deadline() <= now_ns)
		list_remove(asked.next);
}

void users_await(void)
{
	struct pollfd fd = {ends[0], POLLIN, 0};

	while (!list_empty(&asked)) {
		const uint64_t now_ns = clock_mono(), until_ns = users_deadline();

		poll(&fd, 1, until_ns > now_ns ? (int)((until_ns - now_ns) / 1000000) + 1 : 0);
		users_update();
	}
}

void users_finish(void)
{
	struct tree_node *node;

	while ((node = tree_first(&accounts)))
		account_forget(container_of(node, struct account, by_uid));
}
