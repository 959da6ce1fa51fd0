/* Processes and their requests. A process has one request and one hold at a time. */
#ifndef TESTS_CLUSTER_PROCESS_H
#define TESTS_CLUSTER_PROCESS_H

#include "host.h"

/* The label of a lease. Each lease has a new one, so that a late removal cannot mean the next lease. */
struct label {
	char text[32];
	bool given_up;      /* a process has asked to remove or break its lease */
	uint64_t tokens[2]; /* of its last grant, before and after a restore */
	/* The ticket of the last grant for which the judge counted it as a holder. */
	uint64_t counted;
};

/* Requests are never freed. One that was granted stands for its hold too. */
struct request {
	struct list line; /* host::requests */
	struct process *process;
	struct proposal proposal; /* its ticket is unique among all hosts */
	struct spec spec;
	struct change change;
	struct request *under; /* the hold that its process had */
	struct label *label;   /* of a request about a lease */
	bool read, interrupted, done;
	bool starved;   /* an allocation failed as a server read it */
	bool blind;     /* that server was loading the state then */
	uint64_t asked; /* true time */
	uint64_t due;   /* on its host's clock: for its answer, or for the end of its hold's TTL */
	uint64_t count; /* of the batches in etcd when it was made */
	struct answer answer;
	unsigned server, rules; /* host::servers and the version of the rules at the answer */

	/* Of a hold. */
	uint32_t session;
	uint64_t renewed; /* true time: when the request was made from which its TTL runs */
	bool lost;        /* its process knows */
	bool broken;      /* a process has asked for that */

	/* Of a grant with `every`. */
	bool cleared; /* a process has asked to end its cooldown */
	struct cooling {
		uint64_t since, token; /* the true time of the grant's commit, and its token */
		uint64_t run;          /* the true time of its last run's commit */
		struct session_id session;
		bool withdrawn; /* the next grant came before the cooldown was over */
	} cools;

	/* What the log in etcd says, before and after a restore. */
	struct fate {
		uint64_t first, order; /* of its first and last commit; 0: it has none */
		uint64_t place;        /* the earliest order that it may be served by */
		struct session_id session;
		bool decided, ok;
		bool frozen;   /* a freeze has refused it */
		bool early;    /* it needed newer rules than the log had */
		bool has_pass; /* it has `ignore`, and the rules knew that word */
		bool has_mark; /* likewise for the mark of `lokt guard` */
		uint64_t value;
		uint64_t claim;       /* its id in that session */
		uint64_t sent, count; /* the batches that brought it and that decided it */
	} fates[2];
};

struct process {
	struct process *next;
	struct host *host;
	struct actor who; /* the same pids are in use on all hosts */
	struct request *last, *hold;
	uint64_t open;         /* the number of a file that it keeps open, or 0 */
	uint32_t open_session; /* in which it opened that */
	/* fate::order of its first interrupted request that may have kept its place; 0: none. */
	uint64_t place;
	uint64_t place_until; /* in the log's time */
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

/* Starts a process, and ends all requests and holds of a host without a word to its server. */
struct process *process_create(struct host *host);
void processes_kill(struct host *host);

/* Queues a request in the kernel. `spec` is a name under locks/ or leases/, or NULL. The caller may fill in more until time passes. */
struct request *ask(struct process *process, enum event_kind kind, const char *spec);

/* Returns the request with this ticket, or NULL. */
struct request *request_find(uint64_t ticket);

/* The server's part: it proposes a request or its interrupt, and passes on an answer. */
void request_propose(struct request *request);
void request_withdraw(struct request *request);
void request_answer(const struct answer *answer);

/* Names a host's holds to its new server. Returns false if there is no memory. */
bool holds_adopt(struct host *host, struct cluster *cluster);

/* Has a process ask whether its hold is lost. */
void hold_poll(struct request *hold);

/* acts.c */

/* Sends a signal to a process that waits for an answer. */
void act_interrupt(struct process *process);

/* End and renew the process's own hold, and break any hold. */
void act_release(struct process *process);
struct request *act_renew(struct process *process);
struct request *act_break(struct process *process, struct request *hold);

/* Ends the process's own hold with this outcome. act_release() chooses one itself. */
void act_release_with(struct process *process, uint32_t outcome);

/* Sometimes closes a hold from inside the callback about it, as the daemon does if the process has ended. */
void act_at_once(const struct request *hold);

/* Has a process act at random until `acts_end`, with pauses of up to `acts_pause`. */
void act_on(void *process);

/* The same for a process that only waits for one lock, and keeps it until it is lost. */
void act_rarely(void *process);
extern uint64_t acts_end, acts_pause;

/* lease_acts.c */

#define CREW 7 /* the user of all those requests, since `latest` only replaces its own user's */

/* Asks for a lease with a new label. */
struct request *act_lease(struct process *process, const char *spec);

/* Repeat an earlier request with its user and label: as it was, and with `reenter`. */
struct request *act_again(struct process *process, const struct request *earlier);
struct request *act_reenter(struct process *process, const struct request *lease);

/* Renews or removes the process's own lease. */
struct request *act_on_lease(struct process *process, enum event_kind kind);

/* Ends the cooldown that a grant began. */
struct request *act_clear(struct process *process, struct request *grant);

/* Asks at random for a lease, or for a hold with `every`, `latest` or slots. */
void act_on_queues(struct process *process);

/* job_acts.c */

/* Forget and acknowledge a file in jobs/ as this user, of whom only root is an admin, and import the watch in a spec for one. */
struct request *act_forget(struct process *process, const char *file, uint32_t uid);
struct request *act_ack(struct process *process, const char *file, uint32_t uid);
struct request *act_import_watch(struct process *process, const char *spec, uint32_t uid);

/* Reports the early outcome of the process's own hold. */
struct request *act_outcome(struct process *process, uint32_t outcome);

/* Returns true for the request of such an import. */
static inline bool imports_watch(const struct request *request)
{
	return KIND(request) == EVENT_IMPORT && request->spec.overdue_ms;
}

/* Forgets or acknowledges a job, or imports a watch, at random. */
void act_on_jobs(struct process *process);

/* Sometimes gives a new request a watch or a mark, and its lease the label of a run. */
void act_as_job(struct request *request);

/* Gives a host the option max_jobs. */
void jobs_limit(struct host *host, uint32_t of_user, uint32_t of_all);

/* Prepares the hosts and processes of a schedule in which act_on() uses all that. It sets `acts_watch`. */
void jobs_schedule(void);
extern bool acts_watch;

/* True if that includes marks, early outcomes and acknowledgements. Otherwise no random number is drawn for them. */
extern bool acts_trouble;

/* freeze_acts.c */

/* Set and lift the freeze with this name in freezes/. */
struct request *act_freeze(struct process *process, const char *key, uint64_t ttl_ms);
struct request *act_unfreeze(struct process *process, const char *key);

/* Gives the process's own hold a reason. The text must last. */
struct request *act_reason(struct process *process, const char *text);

/* Sets or lifts a freeze at random, mostly with a label or a prefix. */
void act_on_freezes(struct process *process);

/* Often gives a new request a pass, or lets it wait for a thaw. */
void act_with_pass(struct request *request);

/* True if act_on() uses all that. Otherwise it draws no random number for it. */
extern bool acts_label;

/* file_acts.c */

/* Creates, removes or renames a name in files/. */
struct request *act_change(struct process *process, enum record_kind kind, const char *name);

/* Lock a file, and append the request's own ticket to one, through the locked descriptor if there is one. */
struct request *act_flock(struct process *process, uint64_t file);
struct request *act_append(struct process *process, uint64_t file);

/* Does something at random to a file. */
void act_on_file(struct process *process);

/* Sets node::opens in a host's engine from what its processes have open. */
void opens_count(const struct host *host);

/* Asks for a random change in run/. */
struct request *act_in_run(struct process *process);

#endif
