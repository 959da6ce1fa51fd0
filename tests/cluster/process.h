/* Processes and their requests. A process has one request and one hold at a time. */
#ifndef TESTS_CLUSTER_PROCESS_H
#define TESTS_CLUSTER_PROCESS_H

#include "host.h"

/* The owner label of a lease. Each lease gets a new label, so that a late removal cannot hit the next lease. */
struct label {
	char text[32];
	bool given_up; /* a process has asked to remove or break its lease */
	/* Token of the label's last grant: [0] before a restore, [1] after it. */
	uint64_t tokens[2];
	/* Ticket (request number) of the last grant whose check for conflicts has counted this label as a holder. */
	uint64_t counted;
};

/* A request of a simulated process. After a grant, the same struct also represents the hold. Requests are never freed. */
struct request {
	struct list line; /* link in host::requests */
	struct process *process;
	/* The event for the cluster's log; its ticket, the request's number, is unique among all hosts. */
	struct proposal proposal;
	struct spec spec;
	struct change change;
	struct request *under; /* the hold that the process had when it asked, or NULL */
	struct label *label;   /* owner label, if the request is about a lease; else NULL */
	bool read, interrupted, done;
	bool starved; /* true if an allocation failed while a server read the request */
	bool blind;   /* true if the server was still loading the state when it read the request */
	uint64_t asked; /* simulated time at which the process made the request */
	/* Time on the host's clock when the answer is due or, after a grant, when the hold's TTL ends. */
	uint64_t due;
	uint64_t count; /* number of batches in etcd when the request was made */
	struct answer answer;
	/* Values at the time of the answer: `server` is host::servers, and `rules` is the cluster's rules version. */
	unsigned server, rules;

	/* The next fields describe the hold of a granted request. `session` is the ordinal of the host's session at the
	 * answer. */
	uint32_t session;
	uint64_t renewed; /* simulated time from which the hold's TTL runs */
	bool lost;        /* true once the process has learned that the hold is lost */
	bool broken;      /* true once a process has asked to break or prune the hold */

	/* The next fields describe the cooldown that a grant with the option `every` began. */
	bool cleared; /* true once a process has asked to end the grant's cooldown */
	struct cooling {
		/* Simulated time of the grant's commit, and the grant's token. */
		uint64_t since, token;
		uint64_t run; /* simulated time of the last grant or retry in this cooldown */
		struct session_id session;
		/* True if the next grant came during the cooldown, so this grant must have been withdrawn. */
		bool withdrawn;
	} cools;

	/* What the cluster's log says about the request. fates[0] applies before a restore of etcd, and fates[1] after
	 * it. */
	struct fate {
		/* Positions of the request's first and last commit among all committed requests. They are 0 if it was
		 * never committed. */
		uint64_t first, order;
		/* Earliest queue position that the request may have, on the scale of `order`. */
		uint64_t place;
		struct session_id session;
		bool decided, ok;
		bool frozen; /* true if a freeze has refused the request */
		/* True if the request needed a newer rules version than the cluster had. */
		bool early;
		/* True if the request has `ignore`, and the rules version supports it. */
		bool has_pass;
		/* True if the request is marked as coming from `lokt guard`, and the rules version supports that mark. */
		bool has_mark;
		uint64_t value;
		uint64_t claim; /* claim id of the request in the session that decided it */
		/* Numbers of two batches: `sent` carried the request, and `count` decided it. */
		uint64_t sent, count;
	} fates[2];
};

struct process {
	struct process *next;
	struct host *host;
	struct actor who; /* the process's identity; the same pids are in use on all hosts */
	struct request *last, *hold;
	uint64_t open;         /* node number of a file that the process keeps open, or 0 */
	uint32_t open_session; /* the host's session when the process opened the file `open` */
	/* Queue position (a fate::order) that the process may get back after an interrupted request. 0 if there is none. */
	uint64_t place;
	uint64_t place_until; /* time on the cluster's clock at which `place` expires */
};

extern struct process *processes;

#define processes_each(each) for (struct process *each = processes; each; each = each->next)
#define requests_each(each, host)                                                                  \
	list_each(item_, following_, &(host)->requests)                                            \
		for (struct request *each = container_of(item_, struct request, line); each;       \
			each = NULL)
#define KIND(request) ((request)->proposal.event.kind)
#define TICKET(request) ((unsigned)(request)->proposal.ticket)
#define IS_CLAIM(request) event_is_claim(&(request)->proposal.event)
#define QUEUES(request) event_queues(&(request)->proposal.event)
#define ON_FILE(request) hold_is_on_file((request)->proposal.event.hold)

/* process.c */

/* Creates a simulated process on `host`, and returns it. */
struct process *process_create(struct host *host);

/* Ends all requests and holds of the processes on `host`, without notifying its server. */
void processes_kill(struct host *host);

/* Queues a new request of `process` in its host's kernel, and returns the request. `spec` is a file name under locks/ or
 * leases/, or NULL. The caller may set more fields until simulated time advances. */
struct request *ask(struct process *process, enum event_kind kind, const char *spec);

/* Returns the request with this ticket, or NULL. */
struct request *request_find(uint64_t ticket);

/* Acts as the server that reads `request` from the kernel, and proposes it to the cluster. */
void request_propose(struct request *request);

/* Acts as the server that reads the interrupt of `request`, and proposes the interrupt to the cluster. */
void request_withdraw(struct request *request);

/* Delivers the cluster's answer to the process that asked, and has the judge check it. */
void request_answer(const struct answer *answer);

/* Registers the holds of the processes on `host` with `cluster`, the state of its new server. Returns false if memory
 * runs out. */
bool holds_adopt(struct host *host, struct cluster *cluster);

/* Has a process ask whether its hold is lost. */
void hold_poll(struct request *hold);

/* acts.c */

/* Sends a signal to a process that waits for an answer. */
void act_interrupt(struct process *process);

/* Releases the hold of `process`. */
void act_release(struct process *process);

/* Asks to renew the hold of `process`. Returns the request. */
struct request *act_renew(struct process *process);

/* Has `process` ask to break `hold`, which may belong to any process. Returns the request. */
struct request *act_break(struct process *process, struct request *hold);

/* Ends the process's own hold with this outcome. act_release() chooses one itself. */
void act_release_with(struct process *process, uint32_t outcome);

/* Sometimes releases `hold` at once. Called inside a server's callback about the hold, where the daemon also closes a
 * hold whose process has ended. */
void act_at_once(const struct request *hold);

/* Has a process act at random until `acts_end`, with pauses of up to `acts_pause`. */
void act_on(void *process);

/* Has a mostly idle process act until `acts_end`. It waits for one lock, keeps it until the hold is lost, and asks again. */
void act_rarely(void *process);
extern uint64_t acts_end, acts_pause;

/* lease_acts.c */

/* Uid of the requests in lease_acts.c; they share one, since `latest` only replaces requests of the same user. */
#define CREW 7

/* Asks for a lease with a new owner label. Returns the request. */
struct request *act_lease(struct process *process, const char *spec);

/* Repeats the request `earlier` with the same spec, user and owner label. Returns the new request. */
struct request *act_again(struct process *process, const struct request *earlier);

/* Repeats the request `lease` with the same user and owner label, with `reenter` and without `latest`. Returns the new
 * request. */
struct request *act_reenter(struct process *process, const struct request *lease);

/* Renews or removes the process's own lease. */
struct request *act_on_lease(struct process *process, enum event_kind kind);

/* Ends the cooldown that a grant began. */
struct request *act_clear(struct process *process, struct request *grant);

/* Asks at random for a lease, or for a hold with `every`, `latest` or slots. */
void act_on_queues(struct process *process);

/* job_acts.c */

/* Asks as user `uid` to forget the job of `file` in jobs/. Only uid 0 is an admin. Returns the request. */
struct request *act_forget(struct process *process, const char *file, uint32_t uid);

/* Asks as user `uid` to acknowledge the job of `file` in jobs/. Only uid 0 is an admin. Returns the request. */
struct request *act_ack(struct process *process, const char *file, uint32_t uid);

/* Asks to import the watch in `spec`, such as "a@overdue=1h", for user `uid`. Returns the request. */
struct request *act_import_watch(struct process *process, const char *spec, uint32_t uid);

/* Reports the job's outcome for the hold of `process`, without releasing the hold. Returns the request. */
struct request *act_outcome(struct process *process, uint32_t outcome);

/* Returns true if `request` imports a watch, as those of act_import_watch() do. */
static inline bool imports_watch(const struct request *request)
{
	return KIND(request) == EVENT_IMPORT && request->spec.overdue_ms;
}

/* Forgets or acknowledges a job, or imports a watch, at random. */
void act_on_jobs(struct process *process);

/* Randomly makes a new request for a lock look like a job's. It may add a watch, the `guard` mark, or for a lease the
 * owner label that `lokt guard --grace` uses. */
void act_as_job(struct request *request);

/* Gives a host the option max_jobs. */
void jobs_limit(struct host *host, uint32_t of_user, uint32_t of_all);

/* Prepares the hosts and processes for a run with job records. Sets `acts_watch`, so that act_on() also sets and imports
 * watches and forgets jobs. */
void jobs_schedule(void);
extern bool acts_watch;

/* True if act_on() also uses `guard` marks, early outcomes and acknowledgements. If false, it draws no random number for
 * them. */
extern bool acts_trouble;

/* freeze_acts.c */

/* Asks to set the freeze whose file name in freezes/ is `key`. Returns the request. */
struct request *act_freeze(struct process *process, const char *key, uint64_t ttl_ms);

/* Asks to lift the freeze whose file name in freezes/ is `key`. Returns the request. */
struct request *act_unfreeze(struct process *process, const char *key);

/* Asks to set `text` as the reason of the hold of `process`. `text` is not copied, so it must stay valid. Returns the
 * request. */
struct request *act_reason(struct process *process, const char *text);

/* Sets or lifts a freeze at random, mostly one with a freeze label or on a name prefix. */
void act_on_freezes(struct process *process);

/* Randomly adds options to a new request for a lock: `ignore`, to pass freezes with one freeze label, and `frozen=wait`. */
void act_with_pass(struct request *request);

/* True if act_on() also uses freeze labels, frozen prefixes, `ignore` and reasons. If false, it draws no random number
 * for them. */
extern bool acts_label;

/* file_acts.c */

/* Creates, removes or renames a name in files/. */
struct request *act_change(struct process *process, enum record_kind kind, const char *name);

/* Asks for a flock(2) or fcntl(2) lock on files/f, whose node number is `file`. Returns the request. */
struct request *act_flock(struct process *process, uint64_t file);

/* Asks to append the new request's ticket number to `file`, through the locked descriptor if the process has one. Returns
 * the request. */
struct request *act_append(struct process *process, uint64_t file);

/* Does something at random to a file. */
void act_on_file(struct process *process);

/* Sets node::opens in a host's engine from what its processes have open. */
void opens_count(const struct host *host);

/* Asks for a random change in run/. */
struct request *act_in_run(struct process *process);

#endif
