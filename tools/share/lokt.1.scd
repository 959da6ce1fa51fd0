lokt(1)

# NAME

lokt - take, watch, freeze and break locks of a Lokt mount

# SYNOPSIS

*lokt guard* _NAME_ [flags] *--* _COMMAND_ [_ARG_...]

*lokt* _COMMAND_ [_ARG_...]

# DESCRIPTION

*lokt* works through the files of a mount (*lokt*(5)), with the permissions of the user who runs it.
*lokt mount* starts one. *COOKBOOK* has the usual lines, and *COMMANDS* all the flags.

# COOKBOOK

## A lock service of your own

This needs no root. The mount outlasts your logout, and with *--boot* a reboot. As root, it serves all users:

```
lokt mount --boot
```

## A cron job that must not overlap

If the previous run is still working, the new one ends quietly with 0. So no run may keep the lock
for ever: *--max-time* ends one that hangs, and says so in cron's mail, and *-o* lets no helper keep
it. Leave *-o* out if the script leaves work in the background. Give the full path of _lokt_, because
cron's PATH lacks ~/.local/bin and /usr/local/bin. *command -v lokt* prints it.

```
*/5 * * * *  ~/.local/bin/lokt guard backup -n -q -E 0 -o --max-time 2h -- /srv/backup.sh
```

## One crontab on many hosts

A short job has often ended before the next host's cron starts it, so a lock alone would let it run on
each host. With *--every* only the first host runs it. Choose a time a little shorter than the period,
and longer than the hosts' clocks and delays differ:

```
*/5 * * * *  /usr/local/bin/lokt guard report -n -q -E 0 -o --max-time 1h --every 4m -- /srv/report.sh
```

*lokt status report* shows who ran last. After a failed run, *lokt unlock report --force* lets the next
one begin at once. It also kills a run that is still working.

## A long job on a cluster

Without *--grace*, a restart of the daemon ends the job. So do nine seconds without etcd, and five can. This job
continues through half an hour of either. If its host crashes, the next job waits for up to 37.5 minutes:

```
lokt guard nightly --grace 30m --max-time 6h -- /srv/nightly.sh
```

## Deploy only the newest

The running deploy finishes. Each new one supersedes the one that waits, so only the last to arrive runs
next. All of them must run as the same user. With *-E 0* a superseded job does not fail its pipeline.
A freeze or a timeout would give 0 too, so this line waits for the thaw, and without a limit:

```
lokt guard deploy --latest --wait -w none -E 0 -- ./deploy.sh
```

## A rolling reboot

On a cluster, this lets two hosts reboot at a time. A lease outlasts the reboot of its host, and its TTL
frees the slot of a host that never returns. *--reenter* makes the line safe to repeat:

```
lokt lock reboot 30m --slots 2 --owner "$(hostname)" --wait --reenter &&
    systemctl reboot
```

Release the lease when the host is healthy again. Exit code 3 means that it had none:

```
lokt unlock reboot --owner "$(hostname)" || [ $? = 3 ]
```

## Wait, but not for ever

```
lokt guard deploy --timeout 5m -- ./deploy.sh
```

## A lock across the steps of a pipeline

Each step is a process of its own, so a lease keeps the lock between them. The label tells one
pipeline from another, and the TTL frees the lock if the pipeline never gets to its last step:

```
lokt lock staging 30m --owner "ci-$BUILD_ID" --timeout 10m || exit
lokt renew staging --owner "ci-$BUILD_ID" || exit
lokt unlock staging --owner "ci-$BUILD_ID"
```

Add *--reenter* to the first line if that step can be retried. Otherwise the retry waits for its own lease.

## One lock for each branch

A name cannot have a slash, and a + joins two names. *lokt name* makes a valid name of any text:

```
lokt guard "$(lokt name "$BRANCH")" -- ./deploy.sh
```

## Four GPUs on each host

Each job gets numbers from 0 to 3 that no other running job has. This one needs two, and gets both or
none. A name is the same lock on all hosts of a cluster, so each host's pool has a name of its own:

```
lokt guard "gpu-$(hostname)" --slots 4 --take 2 -- sh -c 'CUDA_VISIBLE_DEVICES=${LOKT_SLOT:?} ./train.py'
```

To drain the pool for maintenance, take all its slots. Running jobs finish, and later ones wait behind this one:

```
lokt guard "gpu-$(hostname)" --slots 4 --take 4 -- ./upgrade.sh
```

## Did last night's job succeed?

*guard* reports how its command ended, and the log keeps that. For a lease, *unlock --exit* does the same:

```
lokt stats backup --since yesterday
```

## Many readers, one writer

```
lokt guard index --shared -- ./search.sh
lokt guard index -- ./rebuild.sh
```

## Two things at once

The order of the names does not matter, and there is no deadlock:

```
lokt guard db+cache -- ./migrate.sh
```

## A maintenance window

Keep new holders out, wait for the current one to finish, do the work, and lift the freeze. If the
work fails, the freeze ends by itself. The loop renews the freeze, so that a long wait does not use it
up. Only exit code 3 of *exists* means that the lock is free.

Run this as root, the mount's owner or an admin. For any other user it exits with 4 before the work,
since a holder's user may freeze a lock only while the hold lasts. The work must end within the 30
minutes of the freeze:

```
while :; do
    lokt freeze deploy 30m --reason "database upgrade" || exit
    lokt exists deploy
    case $? in 0) sleep 5 ;; 3) break ;; *) exit 1 ;; esac
done
./upgrade.sh && lokt unfreeze deploy
```

## A program that has its own lock file

Change only its path to one in *run/*. That works for *flock*(2), *fcntl*(2), PID files, and locks
made by *mkdir*(2) such as those of Node's proper-lockfile. Node has no *flock* of its own, but can
lend an open descriptor to *flock*(1). Choose *guard* instead when you need a TTL, slots, or the job
ended when its lock is lost.

## A lock that a hanging script loses

*guard* renews for as long as its command runs, and *--max-time* limits the whole run. To renew only while there is progress, open the lock in
a shell and renew it after each step:

```
( for file in *.csv; do ./load "$file" && lokt renew load || exit; done
) 9>/mnt/lokt/locks/load@ttl=10m
```

The script keeps running after it has lost the lock. If it could then do harm, send the fencing
token with each write, and let the storage refuse a token lower than the highest it has seen.
*examples/leader.py* does that.

## Locks between containers

*lokt-containers*(7) has the recipes for Docker, Podman, Compose, CI runners and Kubernetes.

## Several users

```
sudo lokt mount -o admins=ops
```

|[ *Who*
:< *may*
|  everybody
:  acquire and renew locks of their own, and read everything
|  the user of a holder
:  break that hold, and freeze its name
|  the user who set a freeze
:  lift it
|  root, the mount's owner, members of _ops_
:  break, freeze and lift everything, remove leases, export and import

Root's *lokt mount* adds the option *allow_other*. Without it only the user who mounted can use the mount.

# USAGE

*--mount* or LOKT_MOUNT names the mount or a directory inside it. Without them *lokt* uses the only
mount there is. It ignores the private mounts of demos, whose source is _lokt-private-demo_, unless
they are named. If the mount is dead or missing, *lokt* names the command that starts it. No command
mounts by itself.

Two mounts do not exclude each other. So a user's own mount from *lokt mount*, whose source is _lokt-private_, must be
named too where the system has a mount, even one that is down. That is a mount of root for all users, an enabled or
running instance of _loktfs@_, a line in /etc/fstab, or root's *lokt mount* until its *lokt unmount*. While both serve,
commands warn of that.

Flags may stand before or after the operands. *lokt* _COMMAND_ *--help* lists them all. All commands
but *name*, *version* and *demo playground* take *--mount* _DIR_. They take *--json* where a script can use it.
_DUR_ is a duration as in *lokt*(5): _90s_, _10m_, _1h30m_, _2d_ or a number of seconds.

On a cluster (*lokt-cluster*(7)) the commands name the host of each holder, waiter and event. A command
sees all that earlier commands did on other hosts. Before *exists*, *why*, *unlock*, *renew* or
*unfreeze* reports that a lock is free, missing or not yours, this host catches up with the others.
That takes one read of etcd. *status*, *audit* and *top* do not wait for that.

A host that is cut off gives no verdict. *exists* and *why* wait up to three seconds for etcd to confirm
this host's state, and otherwise exit with 1 and the cause. So do *unfreeze* and *unlock --force*, and
*guard* and *lock* after a timeout, even with *-q* or *-E*. *unlock*, *renew*, *freeze* and a request that
does not wait for the lock exit with 1 after up to five seconds. The change may still take effect.
*status*, *audit* and *top* show the last state, and say how old it is.

# COMMANDS

*lokt guard* _NAME_[+_NAME_...] [flags] *--* _COMMAND_ [_ARG_...]
	Acquires the lock, runs the command, releases the lock, and exits with the command's code.
	With several names it acquires all of them or none. It waits for as long as it takes, unless
	*--try*, *--timeout* or the mount's *timeout=* sets a limit, or the lock is frozen. After a
	second it says on standard error who holds the lock, and whether that is its own ancestor.
	*THE JOB* says how long the lock is held.

	If the daemon is stopped or killed meanwhile, *guard* waits up to a minute for the next one,
	within its *--timeout*, and joins the queue again. That daemon must serve the same path, with
	the same log or cluster. Otherwise *guard* exits with 1, and with *--latest* it does so at once.

	- *--ttl* _DUR_: let the hold expire after _DUR_. *guard* renews it each third of that time.
	  *none* overrides the mount's default.
	- *-w*, *--timeout* _DUR_: give up waiting after _DUR_. *none* overrides the mount's default.
	- *--wait*: also wait while the lock is frozen.
	- *-n*, *--try*: do not wait.
	- *-E*, *--conflict-exit-code* _CODE_: exit with _CODE_ instead of 2 if the lock was not
	  acquired.
	- *-q*, *--quiet*: do not say who holds the lock.
	- *-s*, *--shared*: share the lock with others that say *--shared*.
	- *--slots* _N_: allow up to _N_ holders. Each gets the lowest free number from 0, in LOKT_SLOT.
	  All holders and waiters must give the same _N_. It cannot be combined with *--shared*.
	- *--take* _N_: take _N_ of the slots at once, or none. It needs *--slots*. Later waiters stay behind
	  this one, even if enough slots are free for them. A group takes _N_ at each name.
	- *--every* _DUR_: begin a cooldown of _DUR_ with the grant. Until it ends, requests with
	  *--every* wait, or fail with *--try* as if the lock were held. Other requests ignore it. It
	  also runs if the command fails. It covers the whole name, so a pool starts one such job in _DUR_.
	  _DUR_ is at most 30d.
	- *--latest*: supersede your user's earlier waiter for the same names that also has *--latest*.
	  That one exits with 2 and does not run its command; *-E* and *-q* apply. The holder is left
	  alone. A waiter that was stopped or paused is also superseded if a later request of its user
	  got the lock meanwhile. It cannot be combined with *--try*.
	- *--owner* _LABEL_: the label in status and log.
	- *--on-lost* _WHAT_: when the hold is lost, *kill* the command and its descendants (the
	  default), send them *term*, or only *warn*.
	- *--grace* _DUR_: let the job continue through an outage shorter than _DUR_, from 5s to 24d. It
	  cannot be combined with *--ttl*. See *A JOB IN AN OUTAGE*.
	- *--max-time* _DUR_: end the whole job _DUR_ after the grant, with SIGTERM and then SIGKILL.
	  *guard* says so, also with *-q*, and exits with 124. A TTL does not end a job that hangs.
	- *--kill-after* _DUR_: after the SIGTERM of *--on-lost term* or *--max-time*, send SIGKILL after _DUR_, or
	  sooner if the hold's TTL or the host's session ends first. *guard* then never exits with 0.
	  For *--max-time* the default is 10s. Without *--max-time* it implies *--on-lost term*.
	- *-o*, *--close*: do not pass the descriptor on, as in *flock*(1). When the command ends by
	  itself the lock is free, and what it has left is neither waited for nor killed. Use it for a
	  command that starts a helper such as *gpg-agent*(1).
	- *--reenter*: if an ancestor of the same user holds these names in this mode, run the command
	  under that hold, at once. Use it in hooks and scripts that may be called under the lock.
	  Commands that run under one hold do not exclude each other. An outer *guard* keeps the hold
	  until this one has ended. If the hold ends all the same, it counts as lost within 100 ms.
	  With *--take* the ancestor must have at least as many slots, and the command gets the lowest of them.
	  A command that runs under the ancestor's hold ignores a cooldown.

	The line of the log that ends the hold has the command's *exit* code or *signal*. After
	*--max-time* that is the code 124. The command's arguments are never logged. There is no outcome
	with *--reenter*, if the hold was broken or has expired, if the daemon of a single host was
	restarted during the job, or if the daemon or a host of the cluster has version 0.2.0 or older.

	On a cluster *guard* exits after its release is committed. If that takes more than three
	seconds, it warns and exits with its command's code.

*lokt lock* _NAME_[+_NAME_...] [_DUR_]
	Takes a lease: a hold that outlives this command. It ends with *unlock* or when its TTL has
	passed. *lock* does not wait unless *--wait* or *--timeout* is given. It waits in the same
	queue as *guard*, and says after a second who is in the way. The TTL begins with the grant. It
	prints the lease and its slot, or with *--json* the lease's line. A waiting *lock* outlasts a
	restart of the daemon as *guard* does.

	- *--ttl* _DUR_: the same as the operand _DUR_. Default: the mount's.
	- *--wait*: wait for the lock, also while it is frozen.
	- *-w*, *--timeout* _DUR_: wait, and give up after _DUR_. Without *--wait* a freeze ends the wait.
	- *-n*, *--try*: do not wait, which is the default.
	- *-q*, *--quiet*: print neither the lease nor who holds the lock. *--json* still prints the lease.
	- *--owner* _LABEL_: the label. Only the same user with the same label can renew or release
	  the lease. A label has at most one lease on a name, so a second *lock* waits or fails.
	- *--reenter*: if your label has this lease already, renew it and succeed. The names, the
	  mode, *--slots* and *--take* must be the same. On a cluster give each job a label, since the default one is the
	  same on all hosts. Without a label *lock* warns if the lease was taken on another host.
	- *--shared*, *--slots* _N_, *--take* _N_, *--every* _DUR_, *--latest*: as for *guard*. *--latest* needs
	  *--wait* or *--timeout*.

*lokt unlock* _NAME_[+_NAME_...] [*--force* | *--exit* _CODE_] [*--owner* _LABEL_]
	Releases your lease. *--force* breaks every hold on _NAME_, including holds that are not
	leases. The holder's user, the mount's owner and an admin may do that. Exits with 3 if there
	is nothing to release. One name of a group is enough to release all of it. *--force* takes one
	name, and also clears its cooldown; *--json* then adds *cooldown_cleared*.

	*--exit* logs _CODE_, from 0 to 255, as the outcome of the lease's job. With an older daemon
	*unlock* releases the lease without it, and warns.

	With the flag *--owner*, *--force* breaks only the holds and the cooldown of that label. A label
	in the environment selects nothing. A *guard* kills its job when its hold is broken, so
	*--force* names those processes on standard error, if they run on this machine.

	On a cluster *--force* returns when the hold has ended. If the holder's host is silent, that
	takes up to its *session_ttl*. The break stays in effect if you interrupt the wait.

*lokt unlock* _PATH_ *--force*
	Breaks every lock on the file, and on removed files that had this path. It removes no file.

*lokt renew* _NAME_[+_NAME_...] [_DUR_] [*--owner* _LABEL_]
	Renews your lease, or the hold that this command runs under. *--ttl* _DUR_ is the same as
	the operand _DUR_. Without it the last TTL is used again. Exits with 3 if nobody holds the
	lock, and with 4 if it is not yours.

	On a cluster a lease belongs to its user and label on every host, for *renew* and *unlock*.
	Without a label these commands warn if the lease was taken on another host, and name that host.

*lokt status* [_NAME_ | _PATH_]
	Shows every name that is held, waited for, frozen or in a cooldown, or the details of one. It exits with 0
	even if the name is free. It also shows each holder's slots, and for a name in a cooldown who
	ran last, how that run ended, and when the next run may begin.

	*status*, *why* and *top* name the container or pod of a process on this host, or else its systemd unit, unless
	you run in the same one. The tables then have the column *RUNS IN*. *why* offers the command that stops the holder's, and
	its *--json* has *runs_in*, with *kind* and *name*.

*lokt status --hosts*
	Lists the hosts of a cluster: their holds and waits, how many commits each is behind, when
	it was last heard, and how far its clock is ahead. Only the elders hear the other hosts, which
	show _by the elders_ while they are live. Then it lists the members of etcd.
	*--json* prints the object *cluster* of *status.json*. Exits with 3 on a single host.

*lokt exists* _NAME_ | _PATH_
	Exits with 0 if the lock is held, with 3 if not. 1 means that this is unknown, so do not take
	every failure for free.

*lokt why* [_NAME_ | _PATH_]
	Says why the lock cannot be acquired: who holds it, who waits, who froze it, and which
	commands help. Exits with 0 if the lock is free, else with 2. Without _NAME_ it says why
	your shell's last request was refused. *--json* adds *keepers*, the processes that inherited
	a hold. It suggests *kill* for those, unless a child of theirs would continue without the
	lock. It names the processes that a break would kill, and in a pool suggests the break of one
	label. A lock in a cooldown counts as free. For a _PATH_ see *STALE LOCK FILES*.

*lokt freeze* _NAME_ | _PATH_ [_DUR_ | *--until* _TIME_] [*--reason* _TEXT_]
	Refuses every new hold on _NAME_. Current holders keep theirs. _@all_ freezes the whole
	mount.

	- *--ttl* _DUR_: the same as the operand _DUR_. Default: the mount's.
	- *--until* _TIME_: freeze until a time: _18:00_ (the next one), _tomorrow_ or
	  _2026-01-28T20:15_.
	- *--reason* _TEXT_: the reason, shown to everyone who is refused.

*lokt unfreeze* _NAME_ | _PATH_
	Lifts a freeze. Exits with 3 if _NAME_ is not frozen.

*lokt audit* [_NAME_ | _PATH_] [*-f* | *--tail*] [*--since* _TIME_]
	Prints the history. *--since* begins at a time: _10m ago_, _yesterday_, _18:00_, or a date
	and time. *--tail* prints new events as they happen. With both, the events since that time
	come first. The operand picks one lock or file. So does *--name*, which a lock called _verify_ needs.

*lokt audit verify* [_FILE_]
	Checks the hash chain of the mount's log and compares its end with *status.json*, or checks
	a file; - is standard input. It reports the first line that is wrong. In a file it ignores CRLF,
	a byte-order mark, blank lines, white space around a line and a missing last newline.

	On a cluster a host's copy may begin late. It has a gap where the host missed lines, or etcd
	was restored. *verify* prints each gap, checks the rest and exits with 0; *--json* adds *gaps*
	and *missing*. Lines that were cut out of a file fail the check, and so does any gap in a
	_FILE_. A whole file that was removed from the state directory looks like a gap: compare with
	another host.

*lokt stats* [_NAME_ | _PATH_] [*--since* _TIME_] [*--json*]
	Sums up the log in a row for each name, ordered by the total time that was waited for it.
	A row has the grants, refusals and failures, the median, 95th percentile and longest of the
	waits and holds, and the last run with its outcome. A failure is a hold that ended with an
	exit code other than 0, or with a signal. A hold that was broken or has expired has no outcome,
	so it is no failure, even if *guard* killed its job. *+* marks a wait or hold that has not ended. A
	group counts at each of its names. *--since* is that of *audit*. The last line says from when
	the history is complete.

	With an operand it also draws a timeline of the last 16 runs, refusals and freezes, and of
	up to 8 holders and 8 waiters of the present. The output fits the terminal, or else
	COLUMNS or 80 columns.

	The median and the percentile are by nearest rank. They are exact up to 127 ms, and at most
	1.6% too high above that. The log has no wait of a refused request, so a timeout adds no wait.
	Repeated refusals reach the log up to a second late. A refused unlock, renewal or freeze does not count.
	A lock on a file that is renamed while held has its grant under the old path and its end
	under the new one. Of more than 10,000 names, it lists 5,000 or more of those with the most
	waiting and sums up the rest in one row. It reads the log twice then.

	*--json* prints one object. Durations are in milliseconds, and an unknown member is left out.

	- *now*, *since*: the time of the report, and that of *--since*.
	- *history*: *first_ts* and *first_seq* of the oldest line, *last_seq* of the newest, the number
	  of *gaps* between them, and *complete_since*.
	- *names*: the rows. *others* is the row of the names that are not listed, if there are any.
	- A row has *name*, *grants*, *refusals*, *failures*, *wait*, *hold* and *last*. *refused*
	  counts the refusals by the reasons of the log, and by _cooldown_. *ended* counts the holds
	  that were _released_, _expired_, _broken_ or _pruned_.
	- *wait* and *hold* have *count*, *total_ms*, *median_ms*, *p95_ms* and *max_ms* of those that
	  have ended. *open* counts those that have not, and *oldest_ms* is the longest of them.
	- *last* is the run that was granted last: *state*, *ts* of the grant, *token*, *owner*, *pid*,
	  *host* in a cluster, *names* of a group, *shared*, *take*, *waited_ms*, *held_ms*, and *exit*,
	  *signal* or *reason* as in the log. *state* is one of the four ends, _held_, or _unknown_ if
	  the log lacks the end.
	- *timeline*, with an operand: objects like *last*. Their *state* may also be _waiting_,
	  _refused_ (with *count* and *last_ts*), _frozen_ or _thawed_ (with *name*, and *held_ms* for
	  the length). *omitted* counts the present holders and waiters that it leaves out.

*lokt top* [_PATH_]
	Shows holders, waiters and events live. It can sort and filter, and it can break holds and
	freeze names after you confirm. *?* shows the keys. Without a terminal it prints the table
	once. A _PATH_ sets the filter. On a cluster it writes _label_@_host_, and the filter matches
	hosts too.

*lokt mount* [_DIR_] [*-o* _OPTIONS_] [*--boot*]
	Starts a lock service, unless one serves there already. It repairs a dead mount. The mount gets the state
	directory that it had, and without *-o* also the options. A new one gets a state directory of its own,
	below the default of *loktfs*(8), and its folder must be empty.

	Without _DIR_, *--mount* or LOKT_MOUNT it starts nothing if any mount serves you. If the system's mount is down, it
	exits with 1 and names the command for an admin. Otherwise it returns to the folder of your only mount, unless *lokt unmount* has ended that,
	or mounts at _~/.local/mnt/lokt_, for you alone. Root mounts at
	_/mnt/lokt_ for all users, through the unit or /etc/fstab if they can serve that folder.

	- *-o*, *--options* _OPTIONS_: the mount options of *loktfs*(8). They replace the earlier ones, but
	  the state directory stays unless they have *state=*. If the mount serves without them, that is an error. The unit gets them in the drop-in
	  _lokt-mount.conf_. If /etc/fstab or another drop-in has options, change them there instead.
	- *--boot*: also mount after each reboot. For root that enables the unit. Another user gets a unit
	  _lokt-mount-\*.service_ in ~/.config/systemd/user, and lingering (*loginctl*(1)). If that is not allowed, or
	  systemd does not run, the mount stays, and the command exits with 1 and says what to do.

	Where *logind.conf*(5) has *KillUserProcesses=yes*, a logout ends a mount that was started in that session.

*lokt unmount* [_DIR_] [*-f* | *--force*]
	Ends the mount, undoes *--boot*, and lists the locks that are still held or frozen. Leases, cooldowns, freezes and _files/_
	are kept for the next mount. If a process of this host holds a lock, waits, or has a live lock file among the first 200 in
	_run/_, it changes nothing and exits with 2,
	unless *--force* is given. *THE JOB* says what happens to a job then. Exits with 3 if there is no mount.

*lokt name* _TEXT_
	Prints a valid name for any text, and needs no mount. See *NAMES FOR ANY TEXT*.

*lokt doctor*
	Checks the mount, its state directory, the clock, the kernel and your rights, and says how
	to solve each problem. It also finds files and processes that the mount hides. It warns
	if *lokt*, the serving *loktfs* and the installed one are not the same build, and if a start
	found the log gone or replaced. Exits with 1 if a check failed.

	In a job's container it skips what only a daemon needs, and warns of a volume that would hide the next mount.

	On a cluster it also checks this host's session, the reach and version of each member of etcd, the quorum,
	the quota, and the other hosts. It warns of a clock that is 2 seconds off, and of a
	certificate that expires within 14 days.

*lokt export* *>*_FILE_
	Writes the mount's leases, cooldowns, freezes, _files/_ and next token as JSON. Use it to move
	to another mount, or as a backup. It refuses a terminal, and closes a new _FILE_ to other
	users. Open holds and _run/_ are not exported. See *MOVING TO ANOTHER MOUNT*.

*lokt import* _FILE_|*-*
	Adds such an export to the mount, and makes its tokens jump ahead. *-* is standard input.

*lokt prime* [*--format* _FORMAT_]
	Prints the instructions that a coding agent needs to use the mount. _FORMAT_ is *claude-md*,
	*cursorrules*, *windsurfrules*, *copilot*, *clinerules* or *aider*.

	Run it in the repository. The name of the checkout's lock then has a hash of the path of git's common
	directory. So all worktrees of this clone share the lock, and other repositories have their own.
	Outside a repository the name is _checkout_.

*lokt demo mosaic* [flags]
	Hundreds of processes paint one picture, a padlock, under one lock. Then a verifier checks
	that every tile was painted exactly once.

	- What happens: *--scenario* happy, freeze, crash, timeout, nolock, corrupt or all; or by
	  single events: *--freeze-at*, *--freeze-for*, *--kill-at*, *--corrupt-at* and
	  *--impatient*.
	- Without a lock, or with one that ends too soon: *--mode* nolock or broken. *--check-token*
	  shows what the fencing token is for.
	- What is painted: *--picture* padlock or noise, *--grid*, *--order*, *--tile*, *--seed*,
	  *--dir*, *--view*.
	- How: *--workers*, *--two-phase*, *--name*, *--ttl*, *--wait*, *--timeout*, *--fps*,
	  *--tile-delay*, *--chunk-size*, *--chunk-delay*.
	- *--private* starts a separate lock service. That is the default if there is no mount.
	- *--mount* may be given up to nine times, for mounts of one cluster. The workers are dealt
	  over them in turn.
	- *--verify* _DIR_ only checks a mosaic.
	- Keys: f freezes, u unfreezes, k kills the holder, v shows the picture itself, h shows the
	  host of each tile, p pauses, ? helps and q quits.

*lokt demo playground* *start*|*stop*|*status*|*clean*|*passwords* [*--dir* _DIR_] [flags]
	Runs a cluster of three nodes on this machine, with a web page that shows it live and can kill,
	pause or cut off a node. A node is a member of etcd, a mount and a web server. It needs *etcd*
	and the optional program *lokt-playground*. By default it listens on the loopback address only,
	and every user of the machine is an operator without a login.

	- *start* prints the addresses and returns. With *--foreground* it runs until Ctrl-C. The web
	  servers use *--port* (8080) and the next two ports. The ports of etcd are 100 higher.
	- *start --node-id* _N_ *--port* _PORT_ *--peers* _PORT_,_PORT_ starts only node 0, 1 or 2. The
	  peers are in the order of their ids, and all nodes need the same _DIR_.
	- *start --auth* asks every client for a login as viewer, operator or admin. The first start
	  prints the passwords. The login does not protect etcd from other users of the machine.
	- *start --listen* _ADDR_ also serves on that IPv4 address, without TLS. It implies *--auth*.
	- *passwords* prints new passwords and ends all sessions.
	- *stop* ends all nodes and keeps the data. With *--node-id* it ends a node that was started alone.
	- *status* lists the nodes. It exits with 3 if none is started.
	- *clean* ends all nodes and removes the playground's files.

*lokt demo playground bench* [*--dir* _DIR_] [*--type* *write*|*read*|*mixed*] [flags]
	Sends HTTP requests to a started playground for *--duration* (10s, at most 5m), over
	*--concurrency* (100) connections, with *--payload-size* (64) bytes. It prints operations a
	second, latencies, errors and its method, or with *--json* one object. With *--rate* _N_ it plans
	_N_ requests a second, and latency counts from the planned time. It removes its 64 items unless
	*--keep* is given. *--detach* returns at once. It exits with 2 if another benchmark is running.

*lokt run* is the same as *lokt guard*; *lokt list* and *lokt ls* are the same as *lokt status*. *lokt
version* prints the version.

A time without a zone is local.

A daemon of version 0.1.0 lacks *--every*, *--latest*, *--reenter*, and leases with *--slots*, *--shared*
or several names. The message names the daemon or host to upgrade. *lock* still waits there, but other
waiters may go first. Slots have no numbers, and LOKT_SLOT is not set. *--take* needs a daemon
that is newer than version 0.2.0, in a cluster on all hosts. So does the import of a lease that has it.
Export such a lease with this version of *lokt*, since that of version 0.2.0 gives it one slot.

# THE JOB

The job of *guard* is its command and all descendants, also those whose parent has ended. *guard*
returns when the command has ended. The lock may last longer:

*The command ends by itself*
	The command inherits the lock's descriptor, so the lock is held until its last descendant has
	closed it. Until then it is renewed and watched. Descendants that have closed it are left
	alone. One that hides its descriptors, as *ssh-agent*(1) does, is still ended if the hold is lost.

*The command is ended*
	If the command ends by signal n or with the code 128+n, or *guard* has had SIGTERM, SIGINT, SIGHUP,
	SIGQUIT or SIGPIPE, the lock is held until the whole job has ended, whether it has the descriptor or not.
	If that takes more than a quarter of a second, *guard* says so and returns, also with *-q*.
	*lokt why* shows how to end the rest. The codes 141 and 129 alone do not count: a pipeline
	under _pipefail_ and *git*(1) exit with them.

*guard is killed*
	The whole job is killed, and then the lock is free.

*The hold is lost*
	*--on-lost* applies to the whole job. *guard* names a process that it may not signal, such as one
	started by *sudo*(8). With *--ttl* the hold counts as lost once nine tenths of the TTL have
	passed without a renewal, so that the job ends before another one can begin.

*The daemon is restarted*
	On a single host the job continues, and *guard* follows its token in the new mount. With *--ttl*
	the daemon must be back in time for a renewal.

*The host is cut off*
	On a cluster the hold is also lost when the daemon ends, when this host is cut off, and when the
	daemon does not answer before the host's deadline. *guard* then acts on *--on-lost*, a tenth of
	*session_ttl* before another host can get the lock. *--kill-after* waits for half of that at most.
	*--grace* lets the job continue instead.

Work that the command hands to another program is no part of the job: a container of *docker run*, a
command of *ssh*(1), or a service. *guard* can end only the client, and the work continues without the
lock. Put *guard* inside, next to the work: _docker run IMAGE lokt guard deploy -- JOB_, or
_ssh HOST lokt guard deploy -- JOB_. *lokt-containers*(7) shows how a container gets the mount.

The command gets each signal once, whether it is sent to *guard*, to its process group, or by the
terminal. The same holds for a signal to each process of the job, and to each process named _lokt_. A
signal that the command has not had by itself comes 100 ms late. SIGTSTP goes to the whole job, and
*guard* stops when the command has. While *guard* is stopped, the hold is not renewed. If the command has
not stopped after half a second, the job gets SIGSTOP.

As the first process of a container, *guard* reaps orphans, and ends on SIGTERM also while it waits.

*ps*(1) shows two more processes. _lokt-warden_ is the command's parent and watches the hold. It stays
after *guard* has returned for as long as the job needs it, keeps no pipe or terminal open, and then
reports to *syslog*(3). _witness_ notices which signals the command gets by itself. Do not send SIGKILL to the
warden: if *guard* is gone too, the job is not watched, and only its descriptors keep the lock.

# A JOB IN AN OUTAGE

With *--grace* _DUR_ the job continues through any outage shorter than _DUR_: of etcd, of the network, or
of its own daemon. An outage lasts until this host serves again, which can take some seconds after the
repair. The queue, slots, *--every*, *--latest*, the token and the release are as without the flag.

On a single host the flag only turns off the mount's default TTL. Such a hold survives any outage.

On a cluster *guard* takes a lease with a TTL of 1.25 times _DUR_. So a crashed host keeps this lock for
that long, plus any time that etcd is down. A process named _renewer_ renews the lease 32 times in each
_DUR_, and releases it when the job has ended. If the job ends during an outage, that process stays and
retries the release for up to one TTL. A break reaches a connected job within a second.

The job ends before the lease can. *guard* acts on *--on-lost* nine tenths of the TTL after it sent the
last renewal that was confirmed. *--kill-after* waits for half of the last tenth at most. The time of a
suspend counts.

The lease differs from a descriptor's hold in these ways:

[[ *what*
:< *with --grace on a cluster*
|  break
:  A host that is cut off, or whose daemon is down, cannot learn of a break. Its job runs beside the
   next one until the host is back or the grace has ended. *unlock --force* warns of that.
|  restore
:  A restore of etcd drops a lease that is newer than the backup, and acts as a break. It brings
   back a lease that was released since, for up to one TTL.
|  SIGKILL
:  If _renewer_ is killed, the job is ended and the lock stays for up to one TTL. The same holds
   if a whole cgroup or container is killed. If only *guard* and the warden are killed, the
   descendants that have LOKT_FD keep the lock. If all three are, it expires under them.
|  LOKT_FD
:  It is a pipe, and keeps the lock as the descriptor does. After a loss it gives *POLLERR*, and a
   write gives *SIGPIPE*. It cannot be read, and does not report waiters.
|  read-only
:  *guard* exits with 1 on a read-only view of the mount.
|  label
:  Each run adds _:grace-_ and ten digits to its label. *unlock --force --owner* also takes the
   label without them. The lease counts towards *max_leases*.
|  TTL
:  *lokt renew* in the job succeeds and changes nothing. A stopped *guard* keeps the lock.
|  rival
:  A job that runs on after its grace, as with *--on-lost warn*, keeps no rival on its own host out.
|  deadlock
:  A wait inside the job is not checked against this lock.
|  versions
:  All hosts must be newer than version 0.1.0. With a daemon of version 0.2.0, *guard* ignores the
   mount's *timeout=*.

# DIFFERENCES FROM THE BARE COMMAND

The command gets the signals, descriptors, environment, limits, process group and terminal that it
would get without *guard*, and the caller gets its status. These are the exceptions. The second column
says whether *flock*(1) has them too.

[[ *what*
:[ *flock*
:< *under guard*
|  status
:  yes
:  If signal n ends the command, the caller sees the exit code 128+n. SIGKILL to *guard*, and SIGINT to
   the group or to each process, show as signals.
|  process
:  yes
:  The command is not the caller's child. It has another pid and parent, and leads no group or session.
|  PID 1
:  yes
:  In a container the command is not the first process, so signals that it does not catch end it.
|  descriptor
:  yes
:  The command has one more descriptor, unless *--close* is given.
|  closed
:  no
:  A closed standard input, output or error is open to _/dev/null_.
|  environment
:  no
:  LOKT_FD, LOKT_TOKEN and LOKT_SLOT are set or removed.
|  orphan
:  no
:  The kernel kills the command if its parent, the warden, is killed.
|  SIGCHLD
:  yes
:  *guard* does not pass it on.
|  stop
:  yes
:  SIGSTOP to *guard* does not stop the command. A command that stops alone does not stop *guard*, so the
   shell does not take the terminal back.

*THE JOB* says how late a signal can be, and what SIGTSTP does.

# NAMES FOR ANY TEXT

*lokt name* prints a valid name as it is. It makes any other text into a name in these steps, which no version will change:

. Replace each byte other than A-Z a-z 0-9 . \_ with a dash, and each run of dashes with one.
. Remove the dots and dashes at the start, and keep the first 48 characters.
. Add a dash, unless the result is empty or ends with one.
. Add the first 10 hexadecimal digits of the SHA-256 of the text's bytes.

So _feature/login_ becomes _feature-login-df7c7aeb35_, and _1.0+build5_ becomes _1.0-build5-8597dcf02e_. Texts that
differ in case or encoding get different names.

# PATHS

A _PATH_ is a file in *run/* or *files/*. It need not exist.

|[ _run/x.lock_
:< From the root of the mount. That is the one of *--mount*, else the one that the current directory
   is in, else the usual one.
|  _/mnt/lokt/run/x.lock_, _./x.lock_
:  Any other path with a slash. It chooses the mount, and may lead there through symbolic links or a
   bind mount.
|  _run%2Fx.lock_
:  Without a slash, _%XX_ is a byte. *lokt* prints a path in this form if it has control characters
   or is not UTF-8.

_x.lock_ alone is always a _NAME_. A symbolic link in the mount stands for its target if that is a
regular file in *run/* or *files/*, and otherwise for itself.

*status* and *exists* report locks of *flock*(2) and *fcntl*(2), not whether the file exists. A file
that was removed while it is locked is marked _removed_; its lock does not exclude one on a new file
of that name. *guard*, *lock* and *renew* take no _PATH_: use *flock*(1).

# STALE LOCK FILES

Many programs take the existence of a file, folder or symbolic link for their lock, and leave it
behind when they crash. *lokt why* _PATH_ says which process made it, when, and whether that process
runs. It gives the first verdict that applies:

|[ *locked*
:< A process holds it with *flock*(2) or *fcntl*(2).
|  *free*
:  It does not exist, it is an unlocked file that was locked before, or it looks like data.
|  *live*
:  The PID in it is running, it is open, or its creator is running. For a helper such as *mkdir*(1),
   the process that started the helper counts too.
|  *unknown*
:  It may be live. It cannot be read, a process cannot be checked, the PID has ended while the creator
   runs, or a folder has other files in it. Or it is recent: touched within five minutes, or made
   within one and without a PID.
|  *stale*
:  None of these. Only then *why* suggests removing it.

It exits with 0 if the verdict is *free* and the path is not frozen, else with 2. The PID is read from
the contents, the target of a symbolic link, or a file in the folder with _pid_ in its name. A file
counts as data unless its name has the word _lock_, _lck_ or _pid_, it has its creator's PID, or it is
in *run/* and is empty or has a PID. Earlier locks are looked up in the last megabyte of the log. An
older file without a PID may be a flock file, so it is *free* instead of *stale*.

A PID is judged in the namespace of the file's creator, while that runs. Afterwards the verdict is *unknown* if the PID is 1, or
if its process here is over a minute older than the creator. A container may have written it.

On a cluster a file is *stale* only on the host that made it, and only if it has no PID or that of its
creator. The log must show no change by another host, which *--json* gives as *written_on*.

*--json* adds *verdict*, *because* and *removed* (the locks on removed files), and in *file* also
*named_pid*, *named_status* and *open_by*. A verdict is true for a moment: do not let competing
scripts remove a file by it. A process that left its creator, closed the file and wrote no PID cannot
be seen.

# MOVING TO ANOTHER MOUNT

*lokt export* and *lokt import* work between any two mounts: from a single host to a cluster, back, or
to one of the same kind. Two mounts grant each lock independently, so end the old one first:

```
lokt freeze @all 1h || exit     # then wait until lokt status shows no open hold
lokt export >lokt.json || exit
lokt unmount
lokt mount --boot /mnt/lokt -o state=/var/lib/lokt-prod,cluster=prod,etcd=URL
lokt import lokt.json && lokt unfreeze @all
```

Give *lokt mount* the old mount's folder, and repeat the options that are to stay, such as *admins=*. If the old
mount is a cluster's, also wait for the jobs of *guard --grace*, which *lokt status* shows as leases.

*export* and *import* need root, the mount's owner or an admin. Only root can read the private files of other users, or
give files to them. Users and groups are carried by their numbers. All hosts of a cluster must be
newer than version 0.1.0 for an import; the error names one that is not.

*Leases*
	A lease keeps its user, label, mode, slot, TTL and token, so its job can continue, renew it and
	release it. If a hold of the new mount has the same token, the lease gets a new one, with a
	warning. A freeze does not stop an import.

*Time*
	Leases, cooldowns and freezes end at the same time of day as on the old mount, and within
	their TTL in any case. Those that have run out since the export are named and left out. Of
	two freezes on a name the longer stays, and of two cooldowns the new mount's.

*Files*
	Contents, modes, owners, times, folders, and symbolic and hard links are kept. Each file is
	prepared as _files/.lokt-import.\*_ and appears whole. An export leaves such names out, and the
	next import removes them. No path follows a symbolic link or leaves _files/_. Each file is read at its own moment, so stop writers before the export.

*Tokens*
	New tokens begin 3000000000000 above the export's, and a million higher for each second of
	its age. So they are above those that the old mount grants later, and those of an earlier
	import of the same file. They stay below 2^53 through 2000 moves.

*import* checks the whole file and the mount first. It names the cause and changes nothing if the file is
damaged or too new, if a limit of the mount is too low, or if a path has another file. It exits with 2
if the name of a lease is held or waited for, unless they can share it.

An interrupted import can be repeated: equal files and leases are no conflict. That also brings back
leases and files that were removed meanwhile. To move back, use an empty state directory.

# EXIT STATUS

|[ 0
:< Done.
|  1
:  An error.
|  2
:  Held, frozen or timed out.
|  3
:  Not found.
|  4
:  Not yours.
|  64
:  Wrong usage.

A request that meets a cooldown or is superseded also exits with 2. A request beyond a limit of the
mount exits with 1.

*guard* exits with its command's own code, or with 128+n if signal n ended the command. It exits with 127
if the command is not found, and with 126 if it cannot be run. After a lost hold, 1 replaces 0 if the job was
to be killed. After *--max-time* it exits with 124. If SIGINT reaches the whole process group, as after Ctrl-C,
and ends the command, *guard* dies of it too. A shell then ends its script.

# ENVIRONMENT

*LOKT_MOUNT*
	The mount, if *--mount* is not given.

*LOKT_OWNER*, *LOKT_AGENT_ID*
	The label, if *--owner* is not given. The first that is set counts, and the default is your user name. Characters that a label
	cannot have become \_, and the label is cut at 64.

*LOKT_FD*, *LOKT_TOKEN*
	Set by *guard* for its command: the descriptor of the lock, and the fencing token. LOKT_FD is
	not set if the command has no descriptor. It avoids the numbers that MAKEFLAGS gives to the
	jobserver of *make*(1).

*LOKT_SLOT*
	Set by *guard --slots* for its command: the number of its slot, from 0. A group has a number for
	each name, in the order of the sorted names and separated by spaces. With *--take* commas join the
	numbers at one name: _0,1_. *guard* removes the variable without *--slots*, and if a hold has more
	than 128 slots in all, since those have no numbers.

*LOKT_ROOT*
	Where *demo mosaic* keeps its files: _$LOKT_ROOT/demo/mosaic_, else _.lokt/demo/mosaic_.
	*demo playground* uses _playground_ beside that.

*NO_COLOR*
	If set, nothing is coloured.

# WHICH RECIPE IS SAFE

A recipe is safe against a fault if a second job cannot start while the first one still works.

[< *recipe*
:[ *signal*
:[ *server*
:[ *daemon*
:[ *stall*
:[ *outage*
:[ *host*
:[ *break*
|  lokt guard
:  yes
:  yes
:  yes
:  yes
:  yes
:  yes
:  late
|  lokt guard --close
:  yes
:  yes
:  yes
:  yes
:  yes
:  yes
:  late
|  lokt guard --grace
:  yes
:  yes
:  yes
:  yes
:  yes
:  yes
:  late
|  lokt guard, via docker or ssh
:  no
:  yes
:  yes
:  yes
:  no
:  no
:  no
|  lokt lock, then unlock
:  yes
:  yes
:  yes
:  yes
:  yes
:  yes
:  no
|  9>locks/x
:  yes
:  yes
:  yes
:  yes
:  local
:  no
:  no
|  flock run/x
:  yes
:  yes
:  yes
:  yes
:  local
:  no
:  no
|  these two, via Python or Node
:  no
:  yes
:  yes
:  yes
:  local
:  no
:  no
|  Node's proper-lockfile
:  no
:  yes
:  no
:  yes
:  no
:  no
:  no
|  filelock's soft locks
:  stale
:  yes
:  stale
:  yes
:  stale
:  stale
:  no

The faults:

- *signal*: the process that took the lock, or its process group, gets SIGTERM, SIGINT, SIGHUP or
  SIGKILL, and a child keeps working.
- *server*: the server crashes or is upgraded.
- *daemon*: on a single host, the whole daemon is killed or restarted.
- *stall*: in a cluster, etcd, the network or the server pauses for up to 3 s, with the default
  *session_ttl*. Or etcd's members are restarted one at a time, one member loses its leader, or the
  disk of the state directory stalls.
- *outage*: in a cluster, etcd is down or the job's host is cut off for longer than that.
- *host*: in a cluster, the daemon of the job's host is killed or restarted.
- *break*: the lock is broken with *unlock --force*, or its lock file is removed.

The answers:

- *yes*: safe, and the next job gets its turn.
- *late*: the next job starts at once, and *guard* kills the first one a moment later. With
  *--kill-after* that takes up to its _DUR_.
- *local*: safe only against jobs of the same host.
- *no*: both jobs can work at once.
- *stale*: the lock file can stay behind and block all jobs. Newer versions of the library remove it
  instead, even while the job works.

Only *guard* ends a job that has lost its lock. Its rows need *--on-lost kill*, the default, or
*--on-lost term* with *--kill-after*. They do not cover a process that has no descriptor and outlives a
command that ended by itself. They also hold with *--max-time* and *--reenter*, but commands that run
under one hold by *--reenter* count as one job: they do not exclude each other.

With *--close* no process of the job has the descriptor. So SIGKILL of both *guard* and its warden frees
the lock while the command's descendants still work. Without the flag their descriptors keep it.

In a cluster, *--grace* gives up some guarantees of the first row. *A JOB IN AN OUTAGE* has the details:

- A break is not safe while the job's host is cut off or its daemon is down.
- A restore of etcd acts as a break if the lock is newer than the backup.
- After a crash of the host, or SIGKILL of the renewer, the next job waits for up to 1.25 _DUR_.
- SIGKILL of *guard*, its warden and the renewer is not safe: no descriptor keeps the lock.
- LOKT_FD is a pipe and cannot be read, and a read-only view of the mount is refused.

*guard* cannot end work that it hands to *docker run*, *ssh*(1) or a service. It ends only the client,
also when a TTL or *--max-time* runs out, so the _yes_ in that row holds only without these. The safe
form has *guard* inside, next to the work, and belongs to the first row: _ssh HOST lokt guard deploy -- JOB_.

A lease is safe while its TTL lasts, if *unlock* runs after the whole job has ended.
The other recipes rely on the descriptor or on the process that took the lock. Python
and Node do not pass the descriptor on to their children.

# WHICH JOB SURVIVES

This table says whether a running job survives a fault, and whether a due job starts. A job is due
while it waits for the lock. The faults are those of *WHICH RECIPE IS SAFE*.

[< *recipe*
:[ *server*
:[ *daemon*
:[ *stall*
:[ *outage*
:[ *host*
|  lokt guard
:  yes
:  yes
:  yes
:  killed
:  killed
|  lokt guard --ttl
:  yes
:  killed
:  yes
:  killed
:  killed
|  lokt guard --grace
:  yes
:  yes
:  yes
:  yes
:  yes
|  lokt guard --grace, past DUR
:  yes
:  yes
:  yes
:  killed
:  killed
|  lokt guard --latest
:  yes
:  skipped
:  yes
:  both
:  both
|  lokt guard, via docker or ssh
:  yes
:  yes
:  yes
:  yes
:  yes
|  lokt lock, then unlock
:  yes
:  yes
:  yes
:  yes
:  yes
|  9>locks/x
:  yes
:  skipped
:  yes
:  yes
:  skipped
|  flock run/x
:  yes
:  skipped
:  yes
:  yes
:  skipped
|  these two, via Python or Node
:  yes
:  skipped
:  yes
:  yes
:  skipped
|  Node's proper-lockfile
:  yes
:  skipped
:  yes
:  skipped
:  skipped
|  filelock's soft locks
:  yes
:  skipped
:  yes
:  skipped
:  skipped

The answers:

- *yes*: the running job continues, and the due job starts in its turn.
- *killed*: *guard* may kill the running job. The due job starts.
- *skipped*: the due job may fail with an error instead of starting. The running job continues.
- *both*: *killed* and *skipped*.

A job that continues may have lost its lock, see the previous table. The row of *guard* also holds with
*--close*, *--every*, *--max-time*, *--reenter*, *--slots* and *--take*. Any recipe fails if it begins while there is
no mount.

The first row of *--grace* holds while the outage is shorter than its _DUR_, and the second for a longer one.

A run with *--try* may fail with an error during a fault. With *--every* it then begins no cooldown,
so a retry runs the job. An outage between two runs does not cost the second one.

# SEE ALSO

*lokt*(5), *lokt-cluster*(7), *lokt-containers*(7), *loktfs*(8)
