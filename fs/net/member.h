/* Declares the private state of the etcd client, which the files of this folder share. The client keeps a connection,
 * pending calls and a login token for each etcd server (member). */
#ifndef FS_MEMBER_H
#define FS_MEMBER_H

#include "grpc.h"
#include "schema.h"

#define MS UINT64_C(1000000)
#define NEVER UINT64_MAX

/* The epoll tag of a member's socket is its index. That of its second socket is greater by this. */
#define RENEWAL_TAG CLIENT_MEMBERS

struct call {
	struct list link;
	struct rpc rpc;
	/* A call FOR_TOKEN only keeps the token from expiring. */
	enum { FOR_USER, FOR_VIEW, FOR_LOGIN, FOR_TOKEN } purpose;
	enum { CALL_WAITING, CALL_STARTED, CALL_DONE } state; /* only calls_run() frees a call */
	enum etcd_kind kind;
	uint64_t id;
	uint64_t started_ns, deadline_ns; /* `started_ns`: until then, when it was added */
	int64_t oldest;     /* etcd's oldest revision, if a compaction has ended this watch */
	unsigned login;     /* the member's count of logins when the call started */
	size_t received;    /* bytes of an incomplete response, when it was last reported */
	uint64_t delivered; /* transport_delivered(), when this large request was last reported */
	uint64_t end; /* transport::written once the socket had all of that request; 0: not yet */
	bool final;   /* it is not repeated with a new token */
};

/* The facts that one connection has shown about its other end. */
struct peer {
	uint64_t cluster; /* etcd's cluster id; 0: unknown */
	bool asked;       /* it has sent that id, or has failed to */
	bool leaderless, learner;
	bool secretive; /* it denies its status to this user */
};

struct member {
	struct client *client;
	unsigned index;
	struct grpc grpc;
	struct list calls;    /* oldest first */
	struct failure down;  /* of the last connection, until a new one is ready */
	unsigned target;      /* the IP address in use */
	unsigned failures;    /* connections that failed in a row */
	unsigned silences;    /* connections that fell silent, less the quick answers since */
	unsigned unreached;   /* those of them that failed before TCP connected */
	uint64_t connect_ns;  /* the next attempt */
	uint64_t heard_ns;    /* the last sign of life */
	uint64_t expected_ns; /* the connection fails without another one by then */
	unsigned moves;    /* working connections that were given up since the last useful reply */
	uint64_t moved_ns; /* the last of them */
	uint64_t stalled_ns; /* the first call here since any member has served one; 0: none */
	unsigned stalls;     /* moves for that reason, less the quick commits since */
	struct peer peer;
	struct {
		enum { LOGIN_NEEDED, LOGIN_RUNNING, LOGIN_DONE } state;
		char *token; /* owned; NULL: none */
		unsigned count;
		bool trims;        /* the password is sent without the bytes that an editor adds */
		unsigned setbacks; /* costly attempts that failed in a row */
		uint64_t due_ns;   /* of the next attempt, or of the token's next use */
		uint64_t started_ns, done_ns;
		struct failure failure; /* of the last one */
	} login;
	struct {
		struct etcd_status status;
		uint64_t due_ns, seen_ns, rtt_ns; /* `seen_ns` 0: no status yet */
		struct failure failure;           /* of the last request for it */
		bool full; /* that status, or a reply since, says that etcd has no space */
	} view;
	struct {
		struct grpc grpc; /* open only for a handshake */
		uint64_t due_ns;  /* of its start, or of its end; 0: not planned */
	} renewal;
};

/* The cluster id that a member, or an IP address, has last sent. */
struct vote {
	uint64_t id;     /* 0: none yet */
	uint64_t member; /* the id of its sender, which may be given under two names */
	bool tried;      /* it has sent one, or has failed to */
};

/* The etcd cluster that this host uses. */
struct identity {
	struct vote votes[CLIENT_MEMBERS];
	uint64_t chosen; /* its id; 0: none */
	uint64_t due_ns; /* slow members are not awaited after this */
	bool decided;    /* a majority agrees, or all voters were tried */
	bool elected;    /* `chosen` has had a majority, so only another majority replaces it */
	bool doubtful;   /* it has none now */
	bool joined;     /* this host has used some etcd before */
};

struct client {
	struct client_options options;
	client_receiver *receiver;
	void *context;
	int epoll, timer;
	bool running; /* inside client_run() */
	uint64_t now_ns;
	uint64_t wake_ns, armed_ns; /* when the timer should fire, and when it will */
	struct identity identity;
	bool compaction_denied; /* the last time that this host tried */
	unsigned count;
	struct member members[CLIENT_MEMBERS];
};

/* client.c: Makes the client run at this time, or earlier. */
void client_wake(struct client *client, uint64_t time_ns);

/* Returns true if this time has come. Otherwise the client will run at that time. */
bool client_is_due(struct client *client, uint64_t time_ns);

/* Returns a random time from half of `span_ns` to all of it. */
uint64_t client_jitter(uint64_t span_ns);

/* member.c: Reads, passes replies on, reconnects and writes. `event`: epoll has reported its socket. */
void member_run(struct member *member, bool event);

/* Notes a sign of life. */
void member_hear(struct member *member);

/* Notes that etcd owes an answer on this connection since that time. */
void member_await(struct member *member, uint64_t since_ns);

/* Notes that etcd has served `call`, or a part of it. */
void member_serve(struct member *member, const struct call *call);

/* Returns true if the member is connected, or if this host is replacing a connection that worked. */
bool member_is_reachable(const struct member *member);

/* Returns `failure` as a whole message, with the member's address. */
struct failure member_blame(const struct member *member, const struct failure *failure);

/* calls.c: Adds a waiting call. Without `request` the caller fills in its `rpc`. Returns NULL without memory. */
struct call *call_add(struct member *member, const struct etcd_call *request);

/* Starts a waiting call. Returns false if it needs a connection or a token first. */
bool call_start(struct member *member, struct call *call);

/* Drops the calls that `request` replaces, without a reply. Returns true if there were any. */
bool calls_replace(struct member *member, const struct etcd_call *request);

/* Starts waiting calls, and passes on replies and errors. */
void calls_run(struct member *member);

/* Prepares for another connection. The user's started calls fail, and its waiting calls stay. */
void calls_abandon(struct member *member, const struct failure *failure);

/* Frees all calls. The connection must be closed. */
void calls_finish(struct member *member);

/* identity.c: Takes the cluster id from any response. */
void identity_note(struct member *member, struct pb message);

/* Notes that this connection has failed, or has failed to send its id. */
void identity_miss(struct member *member);

/* Makes the IP addresses without a vote count as untried. `moved`: the name has other addresses now, so all do. */
void identity_restart(struct member *member, bool moved);

/* Stops waiting for the votes of slow members when that is due. */
void identity_run(struct client *client);

/* Returns true if the user's calls may start on this connection. */
bool identity_admits(const struct member *member);

/* Returns true if they must fail, because the member is a stranger. identity_failure() then has the reason. */
bool identity_rejects(const struct member *member);
struct failure identity_failure(const struct member *member);

/* Returns true if the decision needs the vote of the name's next IP address. */
bool identity_needs_next_address(const struct member *member);

/* Writes the strangers among the IP addresses of the member's name, for status.json. */
void identity_write(const struct member *member, struct text *text);

/* renewal.c: Keeps the dates of the certificates current. `event`: epoll has reported the second socket. */
void renewal_run(struct member *member, bool event);

/* Closes the second socket. The next run plans another handshake. */
void renewal_stop(struct member *member);

/* login.c: Returns true if the user and the password are complete and readable, or not given. */
bool login_check(const struct client_options *options, struct failure *failure);

/* Forgets the token. */
void login_reset(struct member *member);

/* Prepares for another connection. The token and the backoff stay. */
void login_disconnect(struct member *member);

/* Forgets the token of the status call `call` if the member has not reached its place in the log. */
void login_verify(struct member *member, const struct call *call, uint64_t raft_index);

/* Adds a call for a token if one is needed, or a call that keeps the token from expiring. */
void login_run(struct member *member);

/* Take the response to that call, or its failure. */
void login_receive(struct member *member, struct pb message);
void login_fail(struct member *member, const struct call *call, const struct failure *failure);

/* Returns true if etcd rejected the token of `call`, and arranges for a new one. */
bool login_renew(struct member *member, const struct call *call);

/* view.c: Adds a call for the member's status, if one is due. */
void view_run(struct member *member);

/* Returns true if a call has to wait for a new status, and asks for that. */
bool view_delays(struct member *member, const struct call *call);

/* Returns true if that status has come, and the call must fail because etcd is still full. */
bool view_refuses(const struct member *member, const struct call *call);

/* Takes the response to the call for the status. */
void view_receive(struct member *member, const struct call *call, struct pb message);

/* Takes the failure of any call. */
void view_fail(struct member *member, const struct call *call, const struct failure *failure);

#endif
