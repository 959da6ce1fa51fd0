/* See relay.h. */
#include "relay.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

void relay_start(struct relay *relay, const char *names, char *const *argv)
{
	const pid_t witness = witness_start(names, argv, &relay->channel);

	relay->witness = witness > 0 ? witness : 0;
}

/* Returns true if `signal` and `earlier` are the same signal, received once by guard and once by the warden. It then
 * adds the new recipient to `earlier`. */
static bool is_copy(struct delivery *earlier, const struct delivery *signal)
{
	if ((earlier->recipients ^ signal->recipients) != (RECIPIENT_GUARD | RECIPIENT_WARDEN) ||
		!signal_receipt_matches(&earlier->receipt, &signal->receipt))
		return false;
	earlier->recipients |= signal->recipients;
	return true;
}

void relay_hear(struct relay *relay, const struct delivery *signal)
{
	bool waits = false;

	for (size_t i = 0; i < relay->count; i++) {
		if (is_copy(&relay->queue[i], signal))
			return;
		waits |= relay->queue[i].receipt.sig == signal->receipt.sig;
	}
	/* Drop a duplicate of a signal that has left the queue. If the queue is nearly full, also drop a signal whose
	 * number is queued already, as the kernel merges pending signals. */
	if (is_copy(&relay->last[signal->receipt.sig], signal) ||
		(waits && relay->count >= RELAY_QUEUE - NSIG))
		return;
	relay->queue[relay->count++] = *signal;
	if (send(relay->channel, &signal->receipt, sizeof(signal->receipt),
		    MSG_NOSIGNAL | MSG_DONTWAIT) < 0)
		relay_stop(relay);
}

bool relay_next(struct relay *relay, struct delivery *signal)
{
	bool seen = false;
	const ssize_t len = recv(relay->channel, &seen, sizeof(seen), MSG_DONTWAIT);

	if (len < 0 && errno == EAGAIN)
		return false;
	if (len <= 0)
		relay_stop(relay);
	if (relay->count == 0)
		return false;
	*signal = relay->queue[0];
	memmove(relay->queue, relay->queue + 1, --relay->count * sizeof(*signal));
	if (seen)
		signal->reach = signal->recipients & RECIPIENT_WARDEN ? REACH_ALL : REACH_GROUP;
	if (signal->recipients != RECIPIENT_COMMAND)
		relay->last[signal->receipt.sig] = *signal;
	return true;
}

void relay_reaped(struct relay *relay, int status)
{
	/* The witness stops with guard's process group. Continue it, since a later SIGCONT may go to guard alone. */
	if (WIFSTOPPED(status))
		kill(relay->witness, SIGCONT);
	else if (!WIFCONTINUED(status))
		relay->witness = 0;
}

void relay_stop(struct relay *relay)
{
	if (relay->witness && kill(relay->witness, SIGKILL) == 0)
		waitpid(relay->witness, NULL, 0);
	if (relay->channel >= 0)
		close(relay->channel);
	relay->witness = 0;
	relay->channel = -1;
}
