lokt(5)

# NAME

lokt - the files of a Lokt mount

# SYNOPSIS

```
exec 9>/mnt/lokt/locks/deploy || exit       # acquire: waits for its turn
exec 9>&-                                   # release
exec 9<>/mnt/lokt/locks/db@ttl=1m,try || exit  # a TTL, and no waiting
echo renew >&9 || exit                      # renew it
head -n 1 <&9                               # this hold, with its token
echo 10m >/mnt/lokt/leases/build || exit    # outlives this process
true >/mnt/lokt/leases/ci@ttl=1h,timeout=5m || exit  # a lease that waits
echo 10m >/mnt/lokt/freezes/deploy || exit  # no new holds for ten minutes
flock -n /mnt/lokt/run/job.lock ./job       # any lock file works in run/
cat /mnt/lokt/status/db.json                # who holds it, who waits
cat /mnt/lokt/why                           # why a request was refused
```

# DESCRIPTION

A Lokt mount is a lock service that programs use through files. *loktfs*(8) mounts it. The *lokt*(1)
command works through the same files. *lokt-cluster*(7) lists what differs when many hosts share a mount.

|[ *locks/*_spec_
:< Open it to acquire the lock. The last close releases the lock, even if the process crashes. Write
   _renew_ to renew the hold, and read to see it.
|  *leases/*_spec_
:  Write a TTL with > to take a lease, which outlives the process. Write with >> to renew it. *rm*
   releases it.
|  *freezes/*_name_
:  Write a TTL to refuse new holds for that time. *rm* lifts the freeze, *cat* shows it, *ls* lists
   the frozen names.
|  *run/*, *files/*
:  Small ordinary files, such as lock files and PID files. See *FILES* and *LOCKS ON FILES*. A reboot
   empties *run/*.
|  *status.json*
:  All holders, waiters and freezes, with counters.
|  *status/*_name_*.json*
:  The same for one name, cheap enough to read 20 times a second.
|  *status/@mount.json*
:  The mount and its cluster without any lock. *ls* does not list this file.
|  *why*
:  Why the reader's last request was refused, and what would work.
|  *audit*
:  All events: the history, then new ones as they happen. A read at the end waits for the next
   event. *ls* does not list this file.
|  *audit.jsonl*
:  The same events as an ordinary growing file, for *grep*, *jq* and *tail*.
|  *renew*
:  Write "_name_ [_ttl_]" to renew a hold of the writing process or of an ancestor, or its user's
   lease.
|  *metrics*
:  Counters and gauges in the text format of Prometheus. See *METRICS*.

# NAMES AND SPECS

A _name_ has up to 128 characters from A-Z a-z 0-9 . \_ - and does not begin with . or -. *lokt name* makes
one of any text. A _spec_ is

	_name_[*+*_name_...][*@*_option_[*,*_option_...]]

and has at most 255 bytes. An open fails with *ENAMETOOLONG* if the spec, a name or the label is too
long, and with *EINVAL* if it is wrong in another way, such as an option that is unknown or given twice.

*ttl=*_DUR_
	The hold is lost unless it is renewed within _DUR_ of the grant. *none* overrides the mount's
	default (*-o ttl=*). Default: held until closed.

*timeout=*_DUR_
	Give up waiting after _DUR_. *none* overrides the mount's default (*-o timeout=*). Default:
	wait for ever.

*try*
	Do not wait, as with *timeout=0*. *O_NONBLOCK* means the same. *try* and *timeout* cannot be combined.

*shared*
	Hold the lock together with others that say *shared*. Every other open is exclusive, even a
	read-only one.

*slots=*_N_
	Allow up to _N_ holders. While the name is in use, all its users must give the same _N_. An
	open without *slots* counts as 1. *slots* and *shared* cannot be combined.

	Each holder gets the lowest free number from 0 as its *slot*, and keeps it through restarts.
	Use it to choose a GPU or a test rig. A group has a slot at each of its names.

*take=*_N_
	Get _N_ of the *slots* at once, or none: the lowest free ones, and in a group _N_ at each name. _N_ is from 1 to
	*slots*, and *take=1* is the same as no *take*. Later waiters stay behind the request, so it cannot starve.
	Taking all slots drains the pool.

	A hold of more than 128 slots, counted over all its names, gets no numbers. In a cluster *take* fails with
	*EOPNOTSUPP* while a host runs 0.2.0 or older.

*every=*_DUR_
	Start at most one such job in _DUR_. See *Cooldowns*.

*latest*
	Replace the same user's earlier waiter for the same names, if that also said *latest*. It
	fails with *ECANCELED*. A holder is left alone. *latest* and *try* cannot be combined.

*owner=*_TEXT_
	The label in status and log: up to 64 characters from A-Z a-z 0-9 . \_ : -. Default: the
	user's name.

*frozen=wait*
	While the name is frozen, wait for the thaw (within *timeout*) instead of failing.

*bind=pid*
	The hold ends when the process that opened it ends, even if a child still has the
	descriptor. If the daemon cannot see that process, the open fails with *EINVAL*. Default:
	*bind=fd*.

*token=*_N_
	Names grant _N_, to break it with *rm* or to renew it through the file *renew*. An open refuses it.

*cooldown=*_N_
	Names the cooldown that grant _N_ began, to clear it with *rm*. An open refuses it.

## Durations

_DUR_ is _500ms_, _90s_, _10m_, _1h30m_, _1.5h_, _2d_, _1w_, _10 minutes_, _PT10M_ or a bare number
of seconds, at most 30 days. Upper and lower case mean the same. 0 is allowed only for *timeout*.

## Looking never acquires

Every valid spec exists as a file: *stat*(2) and *open*(2) work without creating anything. *ls*,
*stat*, *test -e* and *O_PATH* never acquire a lock. *O_EXCL* below *locks/* always fails with
*EEXIST*.

*ls locks/* lists the names that are held, waited for or frozen, and those with a cooldown. *ls -l* shows the holder's user as
the owner, and the time of the grant as the time of the last change. Setting size or times succeeds,
so *>* and *touch* work. Changing mode or owner, and renaming, fail with *EPERM*; *mkdir* and *link*
of a valid name fail with *EEXIST*.

## Groups

*a+b* takes both names or neither, and is the same as *b+a*. *a+a* is *EINVAL*. A group is one hold:
one token, one TTL, and one line in the log for each event, with *names* in place of *name*, sorted.
It waits in the queue of each name and holds back later arrivals there, so it is never starved.
Groups alone never deadlock, whatever the order of their names. Freezing or breaking one of its
names affects the whole group. The status of each name shows the group.

## Cooldowns

A grant with *every=*_DUR_ begins a _cooldown_ of _DUR_ on its names. Until that ends, no request
with *every* is granted there, whatever its own _DUR_. With *try* it fails as if the lock were held.
Otherwise it waits, and holds back no other waiter meanwhile. Requests without *every* ignore a
cooldown. So one crontab on many hosts runs a short job once:

```
( ./report.sh ) 9>/mnt/lokt/locks/report@every=4m,try
```

Choose a _DUR_ that is a little shorter than the period of the job, since it counts from the grant.
A cooldown survives a restart of the daemon and of the machine, and counts towards *max_leases*.
*rm locks/*_name_*@cooldown=*_N_ clears it, with the *token* of the cooldown from the status. The user
of that grant, the mount's owner and an admin may do that.

# ACQUIRING

*open*(2) of *locks/*_spec_ acquires the lock, whatever the open mode. Locks are granted in order of
arrival. A shared waiter never overtakes an exclusive one that came before it.

*EAGAIN*
	The lock is in use, and *try* or *O_NONBLOCK* forbids waiting.

*ETIMEDOUT*
	The lock did not become free within *timeout*.

*EBUSY*
	The name is frozen. New opens fail, and so do those already waiting.

*EDEADLK*
	The open would wait for ever. See *DEADLOCKS*.

*ECANCELED*
	A later request with *latest* has replaced this one.

*EINTR*
	The wait was interrupted by a signal, a stop, a tracer or the cgroup freezer. A thread that
	opens the same spec again within a second keeps its place and its original *timeout*. During
	that second it does not block other waiters. If it does not come back, *cancelled* is
	logged.

*EINVAL*, *ENAMETOOLONG*
	The spec is not valid or too long, or *slots* differs from what is in use.

*ENOLCK*
	A limit of the user or of the mount is reached (*loktfs*(8)).

*EACCES*, *EPERM*
	The user may not do this, or the program opens files only to copy or search them: see
	*COPYING AND SEARCHING*.

*EIO*
	The log cannot be written, for example because the disk is read-only, so no locks are granted.
	Reading and releasing still work.

*ENOMEM*
	The daemon has too little memory for the request.

*EOPNOTSUPP*
	A host of the cluster is too old for an option. *why* names the host.

*ESHUTDOWN*
	The daemon is being stopped.

# WHY A REQUEST WAS REFUSED

A shell often says only _Invalid argument_. *cat /mnt/lokt/why* says what was wrong and what to do:

```
$ exec 9>/mnt/lokt/locks/gpu
bash: /mnt/lokt/locks/gpu: Invalid argument
$ cat /mnt/lokt/why
locks/gpu: gpu is in use with slots=2; use the same value
```

For up to ten minutes, the file shows the last refusal of the reader, of its ancestors, or of
commands started from the same shell. Users see only their own refusals. The file is empty after a
restart of the server, and for a process that the daemon cannot see.

If one of those processes has asked for a lock since, and was not refused, the line begins with _the mount did not deny
your last request_. A command can also fail before it reaches the mount, so a refusal that is older than ten seconds
ends with its age.

# HOLDING

The hold lasts until its last descriptor is closed, including those that other processes inherited.
When all these processes have ended, the next waiter gets the lock at once.

Reading a descriptor that is open for reading returns one JSON line:

*name* (in a group *names*), *token*, *mode*, *owner*, *uid*, *pid*
	What is held, and by whom. *mode* is _exclusive_ or _shared_.

*slot* (in a group *slot_list*, in the order of *names*)
	Only if *slots* is above 1: the holder's own number.

*take*
	Only if it is above 1. The hold then has no *slot*. Its *slot_list* has that many numbers in ascending order, and
	in a group that many for each name.

*acquired_ts*, *ttl_ms*, *expires_at*
	When the hold began, its TTL, and when it expires. The last two are null without a TTL.

*state*
	_held_ or _lost_.

The offset of the descriptor does not matter. Reads return the line piece by piece, then 0, and then
begin a new line. An open and a write also begin a new line, and so does a program that reads after
another one has read the whole line. *pread*(2) at offset 0 always begins a new line.

A *write* takes one command: *renew*, *renew* _DUR_ for a new TTL from now, or an outcome (see below). Anything else is
*EINVAL* and changes nothing.
Renewing a hold without a TTL succeeds and changes nothing. A newline
after the command is allowed, and so is an empty line written after it on the same descriptor.

The _outcome_ says how the job ended: *exit* _N_ (0 to 255) or *signal* _N_ (1 to 64). The last one that was written
appears in the line that ends the hold, and in the cooldown that the hold began. *lokt guard* reports it, and a script can
do the same:

```
( ./backup.sh; code=$?; echo "exit $code" >&9; exit $code ) 9>/mnt/lokt/locks/backup
```

An outcome survives a restart of the server, but not the end of the mount. A lost hold has none, and the write fails
with *ESTALE*. A cluster drops outcomes while a host runs 0.2.0 or older. It also drops one if the server crashes
between the close and its commit.

The *token* is a fencing token: a 64-bit number that grows with every grant, across names, restarts
and reboots. Storage that remembers the highest token it has seen, and refuses lower ones, is safe
from a holder that has not noticed the loss of its lock.

## Losing a hold

A hold is *lost* when its TTL passes or when it is broken. At that moment the next waiter gets the
lock. From then on a write fails with *ESTALE*, a read says _lost_, and *poll*(2) reports *POLLERR*
and *POLLHUP*. A lost hold never comes back.

While others wait, *poll* on a held descriptor reports *POLLPRI*, so that a polite holder can release
early. The descriptor always counts as readable and writable. *select*(2) reports both conditions as
exceptional, and edge-triggered *epoll*(7) wakes at each change.

TTLs of open holds and *timeout* run on *CLOCK_MONOTONIC*. Leases and freezes run on
*CLOCK_BOOTTIME*, and by the time of day across a reboot. So do cooldowns. If the daemon was stalled, it handles the
requests that arrived in time before anything expires.

## Breaking a hold

*rm locks/*_name_*@token=*_N_ breaks the hold of grant _N_. The holder's user, the mount's owner and
an admin may do that. *ESTALE* means that grant _N_ has already ended. *rm locks/*_name_ without a
token fails with *EBUSY* while the lock is held and with *ENOENT* when it is free, so a script's
*trap 'rm -f LOCK' EXIT* does no harm.

# DEADLOCKS

The daemon checks an open that has waited for the mount's *deadlock_timeout* (500 ms). The open
fails with *EDEADLK* if its own process has a descriptor of the hold that it waits for, or if it is
part of a cycle of processes that wait for each other. The others in the cycle keep waiting.

Only a certain deadlock is reported. Each process of the cycle must have a single thread, and the
daemon must see in /proc that it still has the descriptor. So there is no *EDEADLK* if /proc cannot
be read, if a hold of the same spec is already lost, or if other processes may free enough slots. The
*cycle* in the log's *deny* lists the processes.

A waiting *fcntl*(2) is checked in the same way, so its *EDEADLK* comes later than on a disk. A
waiter for a range waits only for the holders that conflict with it.

Any process that shares an open file can end its *flock* lock or its open file description lock. So
*F_OFD_SETLKW* is in no cycle with other locks of *fcntl*, as on a disk. In a cycle with other kinds
of waits, a lock on a file does not count if the holder's parent or child has that file open. The
daemon needs the right to trace a process (*ptrace*(2)) to tell the two kinds of *fcntl* apart. Without
it, a lock and a wait through one open file count as POSIX locks.

# LEASES

A lease on _build_ is a hold on the same lock as *locks/build*, but no process has to
keep it open. It is for tools whose steps are separate processes. A lease belongs to its user and
its label, which by default is the user's name. A label has at most one lease on a name.

*echo 10m > leases/build*
	takes it. *EEXIST*: the lock is already held, perhaps by yourself. *EBUSY*: it is frozen.
	*EAGAIN*: it is free, but others wait for it. The open takes the lease with the mount's
	*lease_ttl*, and the written TTL counts from the write. If the write is refused, the lease
	is released again.

*echo 10m >> leases/build*
	renews it. *touch leases/build* renews it by the last TTL. *ENOENT*: there is no such lease,
	and renewing never takes one. *EPERM*: it belongs to another user or label.

*rm leases/build*
	releases it. *EPERM*: it is not yours. The mount's owner and an admin may remove it, which
	is logged as *force-break*.

*cat leases/build*
	shows the hold. A name without a lease does not exist there (*ENOENT*).

A lease takes a whole spec: groups, and all options but *bind*, *token*, *cooldown* and *ttl=none*.
With *ttl=* the open grants the lease for that time, so nothing has to be written:

```
true >/mnt/lokt/leases/reboot@ttl=30m,timeout=1h,slots=2,owner=web-1 || exit
rm /mnt/lokt/leases/reboot@owner=web-1
```

*timeout=*_DUR_
	Wait in the lock's queue, as an open of *locks/* does and with its errors. *none* waits for
	ever. Without this option a lease does not wait, whatever the mount's *timeout* is. A waiter
	that is killed leaves nothing. A spec with a timeout always exists for *stat*(2), so *O_EXCL*
	fails on it. *frozen=wait* and *latest* need a timeout.

*reenter*
	If the label has this lease already, renew it and succeed. So a step can be retried. Without
	*reenter* the request fails with *EEXIST*. If it has a timeout, it waits for that lease to end, and
	later waiters stay behind it. *reenter* has no effect if the names, the mode or *take* differ from the lease's.

*exit=*_N_, *signal=*_N_
	The outcome of the job, as in *rm leases/backup@exit=3*. An open refuses them. They are dropped if an admin
	breaks the lease of another user.

To renew or release a lease, give its label and any of its names. If a name has several leases,
*cat* shows a line for each, or only that of the spec's label. An admin must then give the label too.
The descriptor that took or renews a lease reads that lease's line.

Each *write*(2) is one whole command. An empty line takes the lease with the default TTL, or renews
it by the last one. A lease survives a restart of the daemon and of the machine. Its TTL also runs
while they are down.

# RENEWING FROM ELSEWHERE

Write "_name_ [_ttl_]" to the file *renew* to renew the hold that the writing process or one of its
ancestors has on that name, or else its user's lease. *ENOENT*: there is neither. A lease that is
shared or has slots is renewed only through *leases/*. The ancestor may
belong to another user; only a writer that could break the hold may shorten it (*EPERM*).

"_name_*@token=*_N_ [_ttl_]" renews grant _N_ and no other, also one of an earlier mount. *ESTALE*: that
grant has ended. *EPERM*: it is a lease, a hold of another host, or one that the writer may not break.

*lokt import* writes JSON objects to *renew*, which only root, the mount's owner and an admin may do.

A read-only view of the mount, as under systemd's *DynamicUser=* or *ProtectSystem=strict*, allows no
write. A lock can still be opened for reading. *ioctl*(2) with _\_IOW('L', 0xe1, char[320])_ then does
what a write of that text does, on the hold or on *renew*. *lokt guard* and *lokt renew* use it. Leases,
freezes, breaks and *lokt export* need *ReadWritePaths=*.

# FREEZES

*echo 10s > freezes/deploy* refuses every new hold on _deploy_, by open or by lease, until the TTL
has passed or *rm freezes/deploy* lifts the freeze. Current holders keep the lock and may renew it.
*freezes/@all* freezes the whole mount. Every freeze has a TTL. It survives a restart of the daemon
and of the machine.

A reason of up to 127 bytes may follow the TTL:

```
echo "10m upgrade of the database" >/mnt/lokt/freezes/deploy || exit
```

The word *default* stands for the mount's *freeze_ttl*. An empty line and *touch* use that TTL too.
A TTL before a reason needs a unit. Writing again changes the TTL, and keeps the reason unless there
is a new one. The freeze begins with the write. *touch* and *: >* write nothing, so their freeze
begins when they close the file.

The mount's owner, an admin and the user of a holder may freeze. They, and the user who set a freeze,
may lift it. Others get *EPERM*.

# FILES

*run/* and *files/* hold small files that behave as on a local disk: folders, symbolic and hard links,
*rename*(2), owners, modes and times. Use them for PID files, for locks made by *mkdir* or by creating a
file, and for small pieces of shared state:

```
set -C; echo $$ >/mnt/lokt/run/backup.pid || exit  # fails if it exists
mkdir /mnt/lokt/run/backup.lock || exit            # so does this
```

Of several processes that create the same name at once, exactly one succeeds. Errors are those of a disk, such
as *EISDIR*, *ENOTDIR* and *ENOTEMPTY*. A file in *files/* stays
until it is removed. *run/* is empty after a reboot. Nothing can be moved or linked from one to the other
(*EXDEV*): *mv* copies the file.

Everybody may create files in both folders. There only the owner of a file, the mount's owner, an admin and
root may remove or rename it (*EPERM*). In the folders below, the modes decide.

A write is safe from a crash of the daemon when it returns, and from a power failure after *fsync*(2). If the
disk is full, writes fail with *ENOSPC*.

A file has at most 1 MiB (*EFBIG*). All files together have at most 64 MiB, and there are at most 65536
(*ENOSPC*). One user may have a quarter of each (*EDQUOT*). *max_file_size*, *max_space* and *max_files* of
*loktfs*(8) change that.

A removed or replaced file stays for a process that has already resolved its path, and counts towards no
user's limit. The daemon keeps the last 4096 such files, up to 32 MiB and *max_space*. If one is dropped, or is not open
when the server restarts, a descriptor made with *O_PATH* gets *ESTALE*; so does a removed folder. A read of
any folder from its start lists the present names.

*getfattr -n user.lokt.version* _FILE_ shows how often the contents have changed.

The log tells everybody the names of these files, and never what is in them.

A symbolic link in *run/*, in *files/* or in a sticky folder that everybody may write is followed only if it
belongs to the caller, the folder's owner or root (*EACCES*), as with *fs.protected_symlinks*. Here that
also holds in the middle of a path, so put links that other users need into an ordinary folder. Everybody may follow and read two kinds of link:

- A link to a folder below the link's own folder, such as _v2_, _./v2_ or _releases/v2_. Each name on the way must be a
  folder, and none may be _.._ . If its owner replaces one of them meanwhile, the link may lead to any other folder, but to no
  file outside its own.
- A link that is a lock, such as one to _4321_ or _ada@box.4321_. Its target has a digit and no slash, and names no file.

*readlink*(2) reads every link as it was written if the daemon may trace the caller, as a daemon of root may. Otherwise it fails for the
links that may not be followed, and adds a slash to a target such as _releases/v2_.
Another user can still take any free name first, so root's programs
should use a folder of their own, such as _run/backup/_.

# LOCKS ON FILES

*flock*(2), *fcntl*(2), open file description locks and *lockf*(3) on the files in *run/* and *files/* are
Lokt's locks. They end as on a disk. They wait in one fair queue for each file, show in *status.json* and
*audit* under the file's path, and can be frozen and broken. Where one file name is needed, write
_%2F_ for _/_ and _%25_ for _%_:

```
cat /mnt/lokt/status/run%2Fbackup.lock.json
echo 10m >/mnt/lokt/freezes/run%2Fbackup.lock || exit
rm /mnt/lokt/locks/run%2Fbackup.lock@token=91
```

A lock belongs to the file and follows it through a rename. If the escaped path has more than 128 bytes,
a hash replaces the end of the name. The mount options *ttl* and *timeout* do not apply. Opening a file
here takes no lock, so a shell needs _exec 9>run/x && flock 9 || exit_.

*Waiting*
	A wait continues after a stop, after a signal with *SA_RESTART*, and after a crash or an
	upgrade of the server. A waiter that is stopped for more than a second goes to the end of
	the queue. A new reader waits behind a waiting writer, unless it or an ancestor holds a
	shared lock on the file.

*Converting*
	A converted lock keeps its token. A downgrade happens at once. An upgrade by *fcntl* keeps
	the shared lock and goes first in the queue. An upgrade by *flock* that has to wait, or fails,
	releases the shared lock, as on a disk.

*Ranges*
	*fcntl* locks on parts of a file split and merge as on a disk. A request for a part waits only
	for holders, and requests for the whole file keep their queue. All ranges of one owner in a file
	are one hold with one token, and a break takes them all. That token names the hold. It does not
	tell who had a byte last, so use tokens as fences only on files that are always locked whole.
	Each range counts against *max_holds*: beyond it a lock, or an unlock that splits a range, fails
	with *ENOLCK*.

	In a cluster ranges need the mount option *ranges*. Without it a lock on a part fails with *ENOLCK*, and
	unlocking a part changes nothing. Start 0 with the length 2^63 - 1, which Java uses, means the whole file.

*SQLite*
	A single host supports the rollback journal and WAL. A cluster with *ranges* supports the rollback
	journal, and WAL fails there at once. A database and its WAL must each fit into *max_file_size*. By
	default SQLite lets a WAL grow beyond 4 MB, so raise that limit or lower _PRAGMA wal_autocheckpoint_.

*F_GETLK*
	The kernel passes on only the PID of a local process. For a holder that is on another host, cannot
	be seen or has ended, *l_pid* is 2: _kthreadd_, which ignores signals. If the daemon or the caller is in a
	container it is 0, and *kill*(2) would signal the caller's own group.

*Freezes*
	A freeze is set on a path, whether a file is there or not. Calls that may wait do so until it
	ends, and the others fail with *EWOULDBLOCK*. A freeze does not stop creating the file, or
	converting bytes that are locked already.

*Fencing*
	After a lock is broken, *write*(2) and *ftruncate*(2) through its descriptor fail with *EIO*,
	until the process unlocks it or gets the lock again. Other descriptors, shared mappings and
	other files are not protected: use the token for those. Before Linux 6.6 readers may see a
	refused write in the page cache. A break of ranges fences each descriptor that they were locked
	through, and their owner's new locks fail with *EIO*, until it has unlocked all of them or closed
	the file. After the break of a whole file, the same holds for new locks on parts. Do not break the locks of
	a running SQLite program: its journal and its WAL are other files, so it can still commit or damage the database.

On *locks/*_spec_ these calls succeed at once, since the open holds the lock already. On other files of
the mount they are locks on the whole file, with names such as _./status.json_. Those are never frozen,
and last until they are unlocked or the last descriptor is closed.

# DIFFERENCES FROM A DISK

This table is about *run/* and *files/*. *FILES* has their limits, and the rule for other users' symbolic links.

|[ Byte ranges
:< A single host has ranges and shared mappings. A cluster's mount has ranges only with *-o ranges*
   (else *ENOLCK*), and then no shared mappings (*ENODEV*). Ranges can starve a waiter, as on Linux.
|  *flock* with *fcntl*
:  Their locks exclude each other, unless they were taken through the same open file.
|  *EDEADLK*
:  *fcntl* follows the rules in *DEADLOCKS*. *flock* never fails with it.
|  *flock* on a folder
:  The kernel handles it. The lock works within one host, but Lokt does not see it.
|  *lslocks*(8)
:  It does not show Lokt's locks. Use *lokt status*.
|  Kernel leases
:  *F_SETLEASE* works within one host. An open on another host does not break the lease.
|  *O_TMPFILE*
:  It fails with *EOPNOTSUPP*. Create a file, and remove its name.
|  *fallocate*(2)
:  It fails with *EOPNOTSUPP*. The *posix_fallocate*(3) of glibc works, by writing.
|  Holes
:  They count as data, also for *SEEK_HOLE* and *du*(1).
|  Extended attributes
:  Setting one fails with *EOPNOTSUPP*, and so do ACLs and *chattr*(1). Only _user.lokt.version_ can be read.
|  Sockets, pipes, devices
:  They cannot be created (*EPERM*). *RENAME_WHITEOUT* fails with *EINVAL*.
|  Times
:  Reading does not change the time of access. There is no time of birth.
|  Capabilities
:  The user and the groups decide. Root needs no capability, and *CAP_DAC_READ_SEARCH* does not help another user.
|  Set-group-ID programs
:  Those such as *dotlockfile*(1) need the mount option *allow_other*.
|  A closed folder
:  Before Linux 7.3, a user who may not search a folder gets *ENOMEM* instead of *EACCES* for a folder in it that
   may be a working directory: one that was entered, or is older than the last restart of the server.
   After *EACCES*, *getcwd*(3) would fail there. A file gives *EACCES*. If it is open, _/proc_ may then show it as deleted, but
   its locks stay.

# STATUS

*status/*_name_*.json* is one object, also for a name that nobody uses:

```
{"version":1,"name":"mosaic","state":"held",
 "holder":{"owner":"ada","uid":1000,"host":"box","pid":4123,
   "pid_start_ns":1234,"pid_status":"alive","kind":"open",
   "mode":"exclusive","token":91,
   "acquired_ts":"2026-01-28T20:15:12.123Z","age_ms":41,
   "ttl_ms":2000,"expires_at":"2026-01-28T20:15:14.123Z",
   "remaining_ms":1959,"renewals":0},
 "holders":[...],
 "waiters":[{"position":1,"owner":"ada","uid":1000,"pid":4170,
   "mode":"exclusive","waited_ms":12}],
 "freeze":null}
```

*state*
	_held_ if the lock has a holder, else _frozen_, else _free_.

*holder*, *holders*
	*holders* lists all holders. *holder* is the first of them, or null. *pid* is the process,
	not the thread. *pid_start_ns* is when it started after boot. *pid_status* is _alive_,
	_dead_ or _unknown_. *kind* is _open_, _lease_, _flock_ or _fcntl_. If *flock*(1) locks a shell's descriptor, the
	holder is the shell. *mode* is _exclusive_ or _shared_. *slots*
	and *slot* appear if *slots* is above 1, and *names* in a group. With *take* above 1 a holder has *take*, and the
	*slot_list* of its whole hold in place of *slot*. *orphan* is true for a hold whose mount
	is gone, and *kept_by* is the process that still has a descriptor of it: see *WHEN THE
	DAEMON ENDS*.

*ranges*
	In a holder or waiter that does not have a whole file in one mode: its bytes in order, each range
	with *start*, *end* and *mode*. *end* is the last byte, or null for all that follow. The
	holder's own *mode* is _exclusive_ if that of any range is.

*waiters*
	The waiters in order, with *names* as above. *kind* appears for a lease, *take* if it is above 1, and *every_ms* and
	*latest* if the spec gave them.

*cooldown*
	Only during a cooldown: *owner*, *uid*, *pid* and *token* of the grant that began it, *since*,
	*every_ms*, *expires_at* and *remaining_ms*. It has *exit* or *signal* once that hold has ended with an outcome.

*freeze*
	Null unless the name is frozen: *name* (the name or _@all_), *owner*, *uid*, *pid*, *since*,
	*ttl_ms*, *expires_at*, *remaining_ms*, and *reason* if one was given. *freezes/*_name_
	shows the same.

*file*
	For a path: null, or the file's *type*, *size*, *uid*, *created_ts*, *modified_ts* (its ctime) and number of
	*opens*, with *pid*, *pid_start_ns* and *pid_status* of the process that created it. If that was a
	helper such as *mkdir*(1) or a subshell, *for_pid*, *for_start_ns* and *for_status* describe its parent.

*status.json* describes the whole mount:

```
{"version":1,"host":"box","now":"...",
 "daemon":{"version","commit","pid","supervisor_pid","started_ts",
   "restarts"},
 "log":{"seq","h","next_token","settings"},
 "locks":[...],"freezes":[...],"totals":{...}}
```

*locks* has an object as above for each name that is held, waited for or frozen, or has a cooldown. The lock on a removed
file has *deleted*, and may share its name with a newer one. *log* has the number
and the hash of the newest line of the log, the token of the next grant, and the limits as in the event *settings*.
*supervisor_pid* is null while there is no supervisor. *commit* names the build of the server. *totals* has
*names*, *holders*, *leases*, *waiters*, *freezes*, *grants*, *releases*, *renewals*, *expired*, *pruned*, *broken* and the sum of
all *denials*, as in *METRICS*. Version 0.1.0 lacks *commit*, *next_token* and *settings*.

*status/@mount.json* is *status.json* without *locks*, *freezes* and *totals*, so its cost does not depend on the
locks. It adds *timeout_ms* if the mount has a default timeout. Version 0.2.0 gives *EINVAL*.

Times are RFC 3339 in UTC with milliseconds. Each open takes a snapshot. Open the file again for a
newer one. *st_size* is the size of the snapshot. If the server restarts while a file or directory
is half read, the next read fails with *ESTALE*: open it again.

## In a cluster

Holders, waiters, freezes, cooldowns, *file* and the line of a lease then have *host*, *host_id* and *local*. *pid_status* is
_unknown_ on other hosts. *why* names the host of a holder. Until a host has loaded the state, *locks*, *freezes* and
*totals* are null, and an open of *status/*_name_*.json* fails with *EIO*. Requests about *run/* and *files/* wait
for the state after a restart of the server (*lokt-cluster*(7)). *status.json* has the object *cluster*:

*name*, *id*, *state*, *trouble*
	*state* is _serving_, _loading_, _joining_ (no session), _waiting_ (for the other hosts, or after a
	restore), _stalled_ (a commit has waited for a second), _disputed_ (logs differ) or _ended_.
	*trouble* is the last problem since a commit.

*age_ms*, *deadline_ms*
	How old this host's state may be, and how long its holds last if it is cut off now.

*batches*, *revision*, *checkpoint*, *epoch*, *rules*, *used_bytes*, *quota_bytes*
	The number of commits to the log, etcd's revision of the last, the commit of the last checkpoint, the
	number of restores, the version of the rules, and etcd's size.

*disk_stall_ms*, *disk_error*
	How long the disk of the state directory has not responded (0 below 2 s), and why this host's copy of the
	audit log cannot be written, or "". Locks work in both cases.

*compacts*, *compaction_denied*, *history_kept_for*, *history_from*
	Whether this host compacts etcd, and whether etcd has denied that. The last two name a cluster of
	version 0.1.0 that needs etcd's history, and its oldest revision.

*hosts*
	The hosts with a session, and for about a day the ten that have gone last.
	Each has *name*, *id*, *self*, *state* (_live_, _silent_, _differs_ or _gone_), *ttl_ms*, *rules*,
	and what it last reported: its *seq*, how many commits it is *behind*, how long ago that was
	(*silent_ms*), and how far its clock is ahead (*clock_ms*). An idle host that is no elder (*lokt-cluster*(7)) reports through
	the oldest host, so its *silent_ms* counts from that report, unless it is _silent_. For a host that is
	_gone_ it counts from the end of its session.

*members*
	Each member of etcd with its *address*, whether it is *reachable*, is the *leader* and *has_leader*, its
	*version*, and an *error* or *alarms*. TLS adds *cert_expires_at* and *client_cert_expires_at*. A *stranger* belongs to another etcd, as do the
	*stranger_addresses* of a name. A *learner* has no vote. With *status_denied*, etcd does not tell
	the version and the sizes. *id*, *cluster_id*, *term*, *raft_index*, *db_bytes* and *used_bytes* come from the member's
	last status. *rtt_ms* is how long that call took, and *age_ms* how old its answer is.

*status.json* and *status/*_name_*.json* also have *lost_locks*, if there are any: the holds and the locks on files
that processes of this host have lost with the session and have not given up. Each has *name*, *mode*, *pid*,
*pid_start_ns*, *pid_status* and the number of local *waiters*. It also has *kind*, *owner* and *uid*,
unless an older version granted and lost it. Each lost byte range is an entry of its own, with *ranges*.
So is each name of a group, and each number of a hold with *take*. A hold in a pool has *slots*, and *slot* if that is known.
Otherwise it has its *take*, if that is above 1.

# METRICS

*metrics* has the text format of Prometheus. This line in _/etc/cron.d/lokt_ feeds it to the textfile collector of
node_exporter. The folder is Debian's; see *--collector.textfile.directory*.

```
* * * * * root cd /var/lib/prometheus/node-exporter && timeout 30 cat /mnt/lokt/metrics >lokt.new && mv lokt.new lokt.prom
```

_share/doc/lokt/examples/alerts.yml_ has alert rules. One of them fires when that copy gets old.

A name that ends with *\_total* is a counter. It starts at 0 with each server, and only grows. A host of a cluster
counts the events that it sees happen, and not those that it reads when it loads the state.

Only a cluster has the metrics *lokt_cluster_*... and *lokt_etcd_*..., with its name in the label *lokt_cluster*. Their
number does not grow with the hosts. Until a host has loaded the state, it leaves out the metrics about locks and hosts.

## Cluster-wide metrics

Each host reports these for the whole cluster, so do not sum them over hosts. Take *max*, as in
*max(rate(lokt_grants_total[5m]))*. A host that is cut off keeps its last values, and counts the elders as _silent_.

*lokt_names*, *lokt_holders*, *lokt_leases*, *lokt_waiters*, *lokt_freezes*
	The names in use, the holds, those of them that are leases, the waiters and the freezes.

*lokt_oldest_hold_seconds*, *lokt_oldest_wait_seconds*
	The age of the oldest hold or lease, and the longest wait of a current waiter. Each is 0 if there is none.

*lokt_jobs_failed_total*
	Holds whose last line has a *signal*, or an *exit* other than 0.

*lokt_grants_total*, *lokt_releases_total*, *lokt_renewals_total*, *lokt_freezes_total*
	The events *acquire*, *release*, *renew* and *freeze* of *AUDIT*.

*lokt_expired_total*, *lokt_pruned_total*, *lokt_broken_total*
	The events *stale-break*, *auto-prune* and *force-break*. A holder that exits without closing counts as pruned,
	even if its job succeeded.

*lokt_denials_total*
	Refused requests, by *reason* as in *deny*.

*lokt_log_seq*
	The number of the log's newest line.

*lokt_cluster_hosts*
	The hosts with a session, by *state*: _live_, _silent_ or _differs_.

*lokt_cluster_commits*, *lokt_cluster_restores*, *lokt_cluster_rules*
	The number of commits and of restores of etcd, and the version of the rules.

*lokt_etcd_used_bytes*, *lokt_etcd_quota_bytes*
	The size of etcd's data, if etcd reports it, and its quota.

*lokt_etcd_members*, *lokt_etcd_members_healthy*, *lokt_etcd_members_alarmed*
	The members in *-o etcd=*, those that answer this host and have a leader, and those that report an alarm.

## Metrics per host

These describe one host. Their counters can be summed over hosts.

*lokt_requests_total*, *lokt_readers*
	Requests of the kernel, and open readers of the audit log.

*lokt_log_writable*
	1 if grants can be logged, else 0.

*lokt_log_bytes_total*, *lokt_log_max_bytes*
	The bytes added to this host's log, and *audit_max*.

*lokt_log_disk_full*, *lokt_log_dropped_bytes_total*
	1 while the log lives on its reserve on a full disk, and the history given up for that.

*lokt_cluster_state*
	1 for the host's *state* as in *status.json*, and 0 for the other states.

*lokt_cluster_lag_seconds*
	How old this host's state may be. In an idle cluster it may reach a third of *session_ttl*.

*lokt_cluster_deadline_seconds*, *lokt_cluster_session_ttl_seconds*
	How long this host's holds last if it is cut off now, and its *session_ttl*.

*lokt_cluster_sessions_lost_total*
	How often this host has lost its session, and with it all holds but leases.

*lokt_cluster_repeats_total*
	Calls to etcd that were sent again. It grows while etcd is slow or out of reach.

*lokt_etcd_certificate_expiry_timestamp_seconds*
	With TLS, when the first certificate expires: this host's, or a member's. A member that is gone does not count.
	A renewed certificate shows within a minute in the last 30 days of the old one, and otherwise within an hour.

# AUDIT

Each line is one JSON object without spaces: *seq*, *ts*, *event*, *name* or *names*, *token*,
*owner*, *uid*, *host*, *pid*, then members that depend on the event, and finally *prev* and *h*.

Here and in the status, texts are in UTF-8. An escape from _\\u0080_ to _\\u00ff_ stands for one byte: of invalid UTF-8, of a
control, of a line separator, or of an override of the direction (U+2028 to U+202E, U+2066 to U+206F). While a cluster
has a host of version 0.2.0 or older, its log also escapes the rest of U+2000 to U+207F.

|[ *acquire*
:< The lock was granted: *waited_ms*, *mode*, *kind*, and *slots*, *take*, *bind* and *ttl_ms* if the hold
   has them. *slot* or *slot_list* come with *slots*, and *every_ms* with a cooldown. *file*, *handle* and *lock_owner* identify a lock on a file.
   *start* and *end* are the first and the last byte of a range. *start* is left out if it is 0, and *end* if the range has no end.
|  *release*
:  The descriptor was closed or unlocked, or the lease removed: *held_ms*. The line has *exit* or *signal* if the holder reported an outcome.
|  *convert*, *unfence*
:  A lock on a file changed its *mode*, or got the bytes from *start* to *end* in that mode; *handle* is a further
   open file that it was taken through. A broken one was unlocked or closed.
|  *unlock*
:  A lock on a file gave up the bytes from *start* to *end*. Giving up its last bytes is a *release*.
|  *renew*
:  The hold was renewed: *ttl_ms*.
|  *deny*
:  The request was refused. *reason* is _held_, _timeout_, _frozen_, _deadlock_, _limit_,
   _permission_, _cancelled_ or _superseded_. _limit_ comes with the *limit*. _deadlock_ comes with the *cycle*,
   in which each *pid* waits for a *name*. _held_ and _timeout_ come with *cooldown* if one was in the way: the token
   of the grant that began it. The first refusal is logged at once. Further ones with
   the same name, user, reason and cooldown within a second share one more line with their *count*. Each
   _superseded_ request has its own line.
|  *cooldown-end*, *cooldown-break*
:  The cooldown of the grant *token* ran out. It was cleared: *by_uid*, *by_pid*.
|  *import*, *cooldown-import*
:  A lease or a cooldown came from another mount, where it was granted at *since*: *by_uid*, *by_pid*, and
   the members of *acquire*. An imported freeze is logged as *freeze*.
|  *token-jump*
:  Tokens continue from *next_token*, after an import or with the *detail* _restored_. A *detail* that begins with
   _state-_ means that the state directory was lost: see *loktfs*(8).
|  *stale-break*
:  The TTL passed.
|  *auto-prune*
:  The holder ended without closing. *reason* is _killed_ (with the *signal*), _exited_, _reboot_ or
   _unknown_. A holder that closes and ends within the same moment may be logged as _exited_.
   An outcome replaces the signal that killed the holder: the line then has *exit*, or *signal* with *told* set to 1.
|  *force-break*
:  The hold was broken: *by_uid*, *by_pid*.
|  *corrupt-break*
:  Stored state failed its check and was quarantined: *detail*, and *count* if there were several
   files.
|  *freeze*
:  A freeze was set, or given another TTL: *ttl_ms*, and the reason as *detail*.
|  *unfreeze*
:  A freeze was lifted.
|  *thaw*
:  A freeze ran out.
|  *start*, *stop*
:  The daemon started, and stopped. *detail* says what the start found.
|  *recover*
:  The daemon recovered from a crash: *detail*, and the *signal* that ended the process. A line with
   a *token* says why a hold of an earlier mount is kept. _new-file_: the log continues in another
   file. _disk-full_: the disk has no room, and _dropped_bytes_ of the oldest history were given up.
|  *create*, *link*, *remove*, *rename*, *change*
:  Something was done to a file in *run/* or *files/*: its *path*, after a *rename* also *to*. *node* is the
   number of the file, which is never used again.
|  *write*
:  The contents of a file changed: *size*, *version* and the *count* of changes since the last line, which is
   at least a second older. *sum* is the same when the file has the
   same contents again, but does not reveal them.
|  *forget*, *clear*
:  No process has a removed file open any more. A reboot emptied *run/*: *count*.
|  *settings*
:  The mount has other limits, or another *deadlock_timeout*, than before. *settings* has each by the name
   of its option (*max_space* in KiB), and the version of the *rules* by which locks are granted.
|  *checkpoint*
:  The first line of each stored file: the full state, from which recovery starts. *format* is the version of the log's format.

*audit* supports *poll* and *lseek*(2). Its offsets are never reused. *SEEK_END* skips the history.
With *O_NONBLOCK* a read at the end fails with *EAGAIN*. *poll* waits for lines after the last read.
A new reader begins with the oldest line that is kept (*-o audit_max=*). A reader that is too slow
and misses lines gets one line outside the chain, _{"event":"missed","count":N}_. Use *grep* and
*tail -n* on *audit.jsonl*: on *audit* they wait for ever. When another log appears in the state
directory (*loktfs*(8)), *seq* continues from that log.

A copy of *audit.jsonl* ends however fast the log grows. The reader gets all lines that were there
when it opened the file. New lines follow until the log has grown by 1 MiB since its first read. Then
three reads return 0, at the end of a line, and the next continues. Locks never wait for a reader. Old
files of the log stay readable for it within the limits of *audit_max* (*loktfs*(8)); beyond those it
skips what is gone. All this is about *read*(2). *sendfile*(2) ends at the size that the kernel last saw.

Offset 0 of *audit.jsonl* is the oldest line that was kept at the open. The size that *fstat*(2) shows
counts from there and only grows, so *tail -f* and *tail -F* follow the log. The size that *stat*(2)
shows for the path shrinks when old lines are deleted. A program that reopens the file must therefore
find its place by *seq*, or read *audit*. Give a container the whole mount: through a bind mount of this
file alone, opens that overlap share the offsets and the size of the first.

## In a cluster

The audit log is the same on all hosts, byte for byte. A host's copy may begin late, and has a gap after a long
absence. It has no *start*, *stop* or *checkpoint*, no crashes of servers, and no denials by *max_views* or *max_readers*, which count for each host.
*join* and *gone* say that a session began and ended. The *detail* of *gone* is _left_, _silent_, _expired_ (its host
has joined again) or _restored_. _gone_ is the *reason* of the *auto-prune* of its holds. A restore of etcd also
logs a *recover*. *host_id* is the number of the session. Each *pid* in a *cycle* has one too, and *by_pid* has *by_host_id*.

## Keeping the whole log

The mount deletes its oldest lines beyond *audit_max*. This script appends the new lines to an archive. Run it from
cron, well before the log has grown by *audit_max*. In a cluster one lasting host is enough.

```
cd /var/log/lokt && touch all.jsonl && cat /mnt/lokt/audit.jsonl >now || exit
n=$(tail -n 1 all.jsonl | grep -nxFf - now | cut -d: -f1)
tail -n +$((n + 1)) now >>all.jsonl
```

*lokt audit verify all.jsonl* fails if lines are missing. If the mount does not have the archive's last line, the script
appends the whole log. So after you rotate the archive, the new one repeats some lines.

## The hash chain

*h* is the hexadecimal SHA-256 of *prev* followed by the line's own bytes without its last member
_,"h":"..."_. *prev* is the *h* of the line before, _GENESIS_ at first. So a changed, missing or
reordered line shows. *lokt audit verify* checks it, and so do ten lines of Python:

```
import hashlib, re, sys
prev = None
for n, line in enumerate(sys.stdin.buffer, 1):
    body, h = re.fullmatch(rb'(.*),"h":"([0-9a-f]{64})"}\\n', line).groups()
    p = re.search(rb'"prev":"([^"]*)"$', body).group(1)
    assert prev in (None, p), f"line {n} does not follow the one before"
    assert hashlib.sha256(p + body + b"}").hexdigest().encode() == h, f"line {n} was changed"
    prev = h
print(n, "lines, intact")
```

# EXPORTS

*lokt export* writes one JSON object of at most 1 GiB and 262144 items. Every later version imports it.

*format*, *version*, *exported_ts*, *next_token*
	_lokt-export_, 1 (2 if a lease has *take*), the time of the export, and the token of the next grant then.

*leases*
	Each has *names*, *token*, *mode*, *owner*, *uid*, *ttl_ms*, *acquired_ts* and *expires_at*, and
	perhaps *slots*, *take* and *slot_list*.

*cooldowns*
	Each has *names*, *token*, *owner*, *uid*, *every_ms* and *expires_at*. The outcome of its job is not exported.

*freezes*
	Each has *name*, *owner*, *uid*, *ttl_ms* and *expires_at*, and perhaps a *reason*.

*files*
	Each has a *path* below *files/* of less than 4096 bytes, and a *type*: _file_ with its contents
	in *base64*, _folder_, or _symlink_ or _hardlink_ with a *target*. All but a hard link have *mode*,
	*uid*, *gid*, and *atime* and *mtime* in seconds since 1970, with *atime_nsec* and *mtime_nsec*.
	Every folder of a path has an item of its own.

*sha256*
	The checksum of all other members. Blanks and their order do not change it. An export without
	it is imported unchecked, so remove it when you edit one.

The members *exported_ts*, *acquired_ts* and *expires_at* have the form _YYYY-MM-DDThh:mm:ss.sssZ_. An import also takes
another zone, such as _+00:00_, and that alone does not spoil the checksum. In *name*, *owner*, *reason*, *path* and
*target*, _%XX_ stands for a byte that is not printable UTF-8 or belongs to U+2000 to U+207F, and for % " and \\.

```
jq -jcS 'del(.sha256)' lokt.json | sha256sum     # equals .sha256
jq -r '.files[] | select(.path == "db").base64' lokt.json | base64 -d
jq 'del(.sha256) | .leases = []' lokt.json | lokt import -
```

# COPYING AND SEARCHING

Programs that copy or search whole trees (*tar*, *rsync*, *cp -r*, *grep -r*, *restic*, *borg*) can
be used on a mount. They open files with *O_NOFOLLOW*. For a lock they get *EACCES*, so they neither
hold it nor wait for it. They do not find *audit*, since *ls* does not list it, and read *renew* as
an empty file.

Other programs acquire each lock that they open: *cat locks/x* and *find -exec cat* wait if the lock
is held. *md5sum audit* waits for ever.

# WHEN THE DAEMON ENDS

If its server crashes, is killed or is upgraded, another one takes over within milliseconds. Holds,
waiters and readers continue.

When the daemon is stopped or its mount is removed, waiters get *ESHUTDOWN*, and readers of *audit*
get the end of the file. In a cluster the host's open holds are then lost, and their locks are free after
*session_ttl*. The rest of this section is about a
single host.

If a process still has the descriptor of a hold, the next mount keeps that
hold, although the descriptor itself only returns *ENOTCONN*. Such a hold has *orphan* in its
status, with the process as *kept_by*. It ends when no process has the descriptor, when its TTL
passes, or when it is broken. The daemon also finds descriptors that were passed to other processes,
and memory mappings, except one whose descriptor was closed before the daemon first looked.

Orphans with the same names, options and label cannot be told apart, so they end when the last of their
descriptors is closed. With a label for each holder, each slot is free as soon as its own job has ended.

A lock on a file cannot be unlocked through the old mount. It ends when no process has that file of the
old mount open.

*kept_by* is null when the daemon cannot see such a process: in another pid namespace, or another user's
if the daemon is not root's. That hold stays until its TTL passes, until it is broken, or until nothing
of the old mount is open any more. *lokt doctor* lists it.

# CONTAINERS

A daemon on the host sees the processes in its containers, and shows their pids as the host has them.
*lokt-containers*(7) has the recipes.

Mount a folder into a container, not a single lock. The daemon forgets a name that is not open or waited for, once at
least 8192 others were looked up. Before Linux 6.18 a bind mount of that one file, or a descriptor made with *O_PATH*,
then gets *ESTALE*. The path always works, but it then has another inode number.

A process in a pid namespace that the daemon cannot see has pid 0 and the status _unknown_. It can
acquire and release locks as usual, but *bind=pid* fails and deadlocks are not detected. The daemon
ignores a /proc that belongs to another pid namespace.

# LIMITS

- Locks are advisory. A holder that is paused, or not under *lokt guard*, may act after it has lost its lock.
- Byte ranges have no fair queue, and their tokens are no fences. See *LOCKS ON FILES* and *DIFFERENCES FROM A DISK*.
- By default a file has 1 MiB, all files 64 MiB, and each user has limits (*loktfs*(8)). A TTL is at most 30 days.
- The log keeps 256 MiB, or less on a full disk, and a power failure can cost its end. A single host that cannot write
  it grants nothing.

# IN SHELLS

After a failed open, bash and zsh continue without the lock. After a failed *flock*(1), every shell
does. Both fail when nothing is mounted, and when the daemon stops while the script waits, as at every
shutdown. So always stop on failure:

```
exec 9>/mnt/lokt/locks/deploy || exit
exec 9>/mnt/lokt/run/job.lock && flock 9 || exit
```

Do not create _locks/_ or _run/_ with *mkdir -p*. While nothing is mounted, that makes ordinary folders,
in which every open succeeds.

A process that inherits descriptor 9 holds the lock too. Close the descriptor for a process that
should not hold it: _daemon 9>&-_.

A script that handles the failure itself must test the status, as _cron.sh_ does.
In dash and *bash --posix* a failing *exec* redirection ends the shell. Write *command exec 9>*..., or
_( ... ) 9>locks/x_. zsh accepts *command exec* only when it runs as *sh*.

*flock locks/x cmd* works, but *-n*, *-w* and *-s* of *flock*(1) act only after the open. Use
*locks/x@try*, *@timeout=5s* and *@shared*, or lock a file in *run/*.

A second *read* or *write* on one descriptor waits for the first. To renew beside a blocked read, use
*pwrite*(2) or another descriptor.

# EXAMPLES

Complete short programs are in _share/doc/lokt/examples_, with a README.

A command under a lock, in any shell:

```
( ./deploy.sh ) 9>/mnt/lokt/locks/deploy@timeout=5m || echo "not now"
```

Four at a time:

```
( ./train.py ) 9>/mnt/lokt/locks/gpu@slots=4
```

What the log says about one lock:

```
jq -c 'select(.name == "deploy")' /mnt/lokt/audit.jsonl
```

# SEE ALSO

*lokt*(1), *lokt-cluster*(7), *lokt-containers*(7), *loktfs*(8), *flock*(1), *open*(2), *poll*(2)
