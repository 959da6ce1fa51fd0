lokt-cluster(7)

# NAME

lokt-cluster - run one Lokt mount on many hosts

# A TRIAL ON TWO MACHINES

Both need Lokt (*tools/install*). Write the first machine's name or address for _one_. Run the first two lines there, and
then the last two on both. The second *guard* waits for the first, and names its host:

```
sudo apt install etcd-server
etcd --data-dir ~/trial.etcd --listen-peer-urls http://localhost:12380 --{listen,advertise}-client-urls=http://0.0.0.0:12379 2>~/trial.log &
lokt mount ~/trial -o cluster=trial,etcd=one:12379
lokt guard --mount ~/trial deploy -- sleep 30
```

This etcd has no password and no TLS, so use it only on a network that you trust. To end the trial, run *lokt unmount ~/trial*
on both, and then stop that etcd. *examples/cluster.sh* runs three hosts on one machine instead.

# DESCRIPTION

Hosts that mount with the same *cluster=* have the same locks, leases, freezes, files and audit log.
Each host commits what its processes do to one log in etcd, and applies that log. Hosts talk only to
etcd. They trust each other, and a user must have the same number on all of them.

A host has a _session_, which lasts while it reaches etcd. Open holds and locks on files end with the
session. Leases, freezes and files do not. The three hosts with the oldest sessions are the _elders_.
They answer new hosts, check the checkpoints and watch the other sessions. The next oldest host replaces
an elder that is gone.

*loktfs*(8) has the mount options, and *lokt*(5) the status and the metrics.

# SETTING UP ETCD

Use three or five members of etcd 3.4 to 3.6, with disks that sync fast. Lokt has been tried with 3.4.23, which Debian 12 has, and
with 3.5.16, which Debian 13 has. Prefer the newer one, see *etcd's members differ* in *FAILURES*. A member may be a host too.

The examples run as root on Debian, with the members e1, e2 and e3. Each machine must resolve those names. The members reach
each other at TCP port 2380, and the hosts reach them at 2379. A host opens no port. Run *apt install etcd-server etcd-client* on
each member, which also creates the user _etcd_ and its folder /var/lib/etcd.

On e1, make a CA, a certificate for the members, and two passwords. Keep them in a private directory:

```
umask 077
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=lokt-ca \\
    -days 3650 -keyout ca.key -out ca.pem
openssl req -newkey rsa:2048 -nodes -subj /O=etcd -keyout etcd.key \\
    -addext subjectAltName=DNS:e1,DNS:e2,DNS:e3 |
    openssl x509 -req -CA ca.pem -CAkey ca.key -days 730 \\
    -copy_extensions copy -out etcd.pem
openssl rand -hex 16 >root.password
openssl rand -hex 16 >lokt.password
```

Copy _ca.pem_, _etcd.pem_ and _etcd.key_ to each member, and give them to etcd there:

```
install -d -o etcd -m 700 /etc/etcd
install -o etcd -m 600 ca.pem etcd.pem etcd.key /etc/etcd
```

Write /etc/default/etcd, with the member's own name in the first three lines. Each variable stands
for the flag of the same name:

```
ETCD_NAME=e1
ETCD_ADVERTISE_CLIENT_URLS=https://e1:2379
ETCD_INITIAL_ADVERTISE_PEER_URLS=https://e1:2380
ETCD_LISTEN_CLIENT_URLS=https://0.0.0.0:2379
ETCD_LISTEN_PEER_URLS=https://0.0.0.0:2380
ETCD_INITIAL_CLUSTER=e1=https://e1:2380,e2=https://e2:2380,e3=https://e3:2380
ETCD_DATA_DIR=/var/lib/etcd/lokt
ETCD_CERT_FILE=/etc/etcd/etcd.pem
ETCD_KEY_FILE=/etc/etcd/etcd.key
ETCD_PEER_CERT_FILE=/etc/etcd/etcd.pem
ETCD_PEER_KEY_FILE=/etc/etcd/etcd.key
ETCD_PEER_TRUSTED_CA_FILE=/etc/etcd/ca.pem
ETCD_PEER_CLIENT_CERT_AUTH=true
ETCD_SNAPSHOT_COUNT=1000
ETCD_PRE_VOTE=true
```

A member keeps its last *--snapshot-count* commits in memory, and 5000 more, whatever is compacted.
The default is 100000 before etcd 3.6, which takes gigabytes if files are written often.

*--pre-vote* is the default since etcd 3.5. Without it, a member that was cut off forces elections
when it returns. They can stop the whole cluster for long enough to end jobs.

Run *systemctl restart etcd* on all members at once, since the first waits for the second. Then
create the users, on e1:

```
export ETCDCTL_ENDPOINTS=https://e1:2379 ETCDCTL_CACERT=$PWD/ca.pem
etcdctl user add root --interactive=false <root.password
etcdctl user add lokt --interactive=false <lokt.password
etcdctl user grant-role lokt root
etcdctl auth enable
export ETCDCTL_USER=root:$(cat root.password)
```

Lokt stores checkpoints of what has changed, deletes the log before them, and then compacts etcd.
Newer versions of etcd allow that only to the role _root_. Any compaction and any snapshot of etcd is
safe, once no host runs version 0.1.0. etcd has the contents of all files unencrypted. If it asks for
client certificates, give the hosts *cert=* and *key=*.

## Sharing an etcd

Compacting drops the history of other keys too. Lokt leaves the last 5 s, which is enough for etcd's own
locks, unless a quarter of the quota is in use, or a host runs 0.2.0 or older. If other programs need
more, mount each host
with *compact=no*, and start etcd with *--auto-compaction-retention=5m* unless one of them compacts it.
Even an idle cluster needs that. Instead of _root_, the user then needs only the prefix _lokt/_:

```
etcdctl role add lokt
etcdctl role grant-permission lokt --prefix readwrite lokt/
etcdctl user grant-role lokt lokt
```

Clusters with different names can share an etcd. To remove one, unmount its hosts, and delete the
prefix _lokt/NAME/_ and the key _lokt/@checkpoints/NAME_.

## Changing the password

A host reads *password_file=* at each login, and stays logged in until the password changes in etcd. So first
replace _lokt.password_ on all hosts, and then run this at once. Holds continue:

```
etcdctl user passwd lokt --interactive=false <lokt.password
```

Between the two steps, restart no member and no host, since a login would fail. After the second, each host logs in at
each member, which costs that member one bcrypt hash. A large fleet needs a *session_ttl* that outlasts those logins.

# HOSTS

Install Lokt on each host as root, and copy _ca.pem_ and _lokt.password_ there. If the host has a mount already, end that
with *lokt unmount*, and see *MOVING FROM ONE HOST*. These lines serve /mnt/lokt, now and at each boot:

```
install -D -m 600 -t /etc/lokt ca.pem lokt.password
lokt mount --boot -o cluster=prod,etcd=e1,e2,e3,ca=/etc/lokt/ca.pem \\
    -o user=lokt,password_file=/etc/lokt/lokt.password
lokt doctor
lokt status --hosts
```

The first host creates the cluster, with its limits and *deadlock_timeout*. A later host that is
mounted with any of these options replaces all of them with its own or the defaults, and warns of each
change. Other options apply to each host's own processes.

*METRICS* in *lokt*(5) shows how to feed Prometheus, and _examples/alerts.yml_ has alert rules.

## At boot

*lokt mount --boot* has enabled the unit, with the options in a drop-in. To write that yourself, as with a tool for
configuration, use *systemctl edit loktfs@mnt-lokt*:

```
[Service]
Environment="OPTIONS=-o cluster=prod,etcd=e1,e2,e3,ca=/etc/lokt/ca.pem \\
    -o user=lokt,password_file=/etc/lokt/lokt.password"
```

Then run *systemctl enable --now loktfs@mnt-lokt*. The unit gives *bg*, so a host that has joined before
mounts without the network or etcd, and grants locks when they are there. The options also work in
/etc/fstab, with *etcd_user=* for *user=*. See *AT BOOT* in *loktfs*(8).

## Joining and leaving

Mount with an empty state directory, or with the one from any earlier time. It holds the ids, this
host's copy of the audit log, which has a gap after a long absence, and removed files that are still open.

A host keeps its locks while the disk of that directory stalls or fails. It warns, and so does *lokt doctor*. Up to
32 MiB of new audit lines wait in memory, where readers see them; beyond that the copy has a gap. A read of older
lines waits for a stalled disk. If *audit.jsonl* was opened with *O_NONBLOCK*, it fails with *EAGAIN* once the stall has
lasted 2 s. So *guard* and *why* continue without those lines.
A file that is opened or written after its removal needs the disk too, and fails with
*ESTALE* or *EIO*. A mount and an unmount wait for the disk, and an upgrade waits or fails. A server that restarts
after a crash also waits, and its host may then lose its locks.

A new host cannot notice that etcd was restored, so it grants nothing until the elders have answered
it. One dead elder delays it by 250 ms. If two have just died, or the only other host, it waits until
their sessions end.

To leave, unmount. If the daemon is stopped while locks are held, they end after *session_ttl*.

## CI runners

Start three lasting hosts first, so that they are the elders. Give each runner an empty state directory,
no options for limits, and *-o ephemeral*. Its files in *run/* are then removed a few seconds after it has
gone. Otherwise they stay, and count towards *max_files*. Its leases and its files in *files/* stay in any case.

## Images and clones

Empty the state directory before you make an image of a machine. A clone that has a copy of it gets a
new id and warns, and is a host of its own from then on. So does a host that boots with an older backup
of its state directory, and the files in *run/* from its earlier boots stay. If the original has not
mounted again since the copy, and is unmounted or cut off when the clone joins, the clone counts as its
reboot.

# SIZING

*tests/bench --fleet* in Lokt's source measures real mounts and one member of etcd 3.4.23 on one machine.
These figures are from 2 CPUs (AMD EPYC, 2.4 GHz), with a *session_ttl* of 10s. The last column is not
measured. It continues the line through the two before it:

[< *hosts*
:] *3*
:] *30*
:] *100*
:] *300*
:] *1,000*
|  idle: commits a second
:  0.9
:  9
:  30
:  89
:  295
|  idle: calls a second
:  3
:  29
:  86
:  254
:  840
|  idle: kB a second from etcd
:  0.8
:  11
:  38
:  115
:  384
|  idle: CPUs of etcd
:  0.02
:  0.03
:  0.10
:  0.20
:  0.54
|  all wait: CPUs of etcd
:  0.02
:  0.06
:  0.16
:  0.31
:  0.84

An idle host writes to etcd three times in each *session_ttl*, and only the elders' writes go to all
hosts. The elders read all the others' 16 times in the shortest *session_ttl* of any host. A host with a
waiting process also reads one key, at most twice a second. So a longer *session_ttl* on all hosts makes
an idle fleet cheaper. The other calls remain: a host asks each member for its status every 3 s, and one
for its size every 5 s.

Every host receives every change, also each write to a file, and keeps all locks and files in memory. So
more hosts do not raise the rate of grants: a hand-over of one lock takes one commit. A host loses its
locks if its link falls behind the cluster's writes by two thirds of *session_ttl*.

etcd's default quota of 2 GiB is enough for the default *max_space*. Files may take a tenth of the
quota. If you change *--quota-backend-bytes*, give the hosts the same *etcd_quota=*.

# CHOOSING SESSION_TTL

A host confirms its session every third of *session_ttl*. Its locks are lost nine tenths of
*session_ttl* after it sent the last confirmation that succeeded. The other hosts wait for all of
*session_ttl*. The difference covers clocks that run at different rates.

So holds survive an outage of etcd or the network that is shorter than half of *session_ttl*, less a second
to reconnect. A longer one ends them after 0.57 to 0.9 of it. The price is that a crashed host keeps its
locks for all of it, and up to a tenth more:

[[ *session_ttl*
:[ *holds survive*
:< *use it for*
|  10s
:  4 s
:  short jobs that can be repeated. This default outlasts an election in etcd.
|  1m
:  30 s
:  a restart of all members, a busy or virtual host, or a distant etcd

Each host has its own value, and changing it takes a new mount. Three waits depend on other hosts' values.
If all elders crash at once, the next host takes over after half of theirs, and only then begins to time
the other crashed hosts. After a restore of etcd, all hosts wait for the longest value. While a host is
silent, the files in *run/* of hosts that have rebooted or gone stay until its session ends.

# A LONG JOB AND AN OUTAGE

*lokt guard* kills its job when the session is lost, since another host may then get the lock. With the
default, nine seconds without etcd end a job of six hours, and so does a restart of the daemon. Give
such a job *--grace*:

```
lokt guard nightly --grace 30m -- /srv/nightly.sh
```

The job then continues through any outage shorter than 30 minutes. In return a crashed host keeps this
one lock for up to a quarter longer than that, plus any time that etcd is down, or until you run
*lokt unlock --force*. The host's other locks are not affected. *A JOB IN AN OUTAGE* in *lokt*(1) has the limits.

# UPGRADES

Run *loktfs --upgrade* on one host after another, as the Debian package does. Holds and waits continue.
New rules begin once all hosts know them, and an older *loktfs* is refused from then on. A host without
a session does not count, so an outage during the upgrade can shut out the hosts that are left. Upgrade
them then.

Upgrade or restart etcd one member at a time. That is a pause of 100 ms, or of one election for the
leader. Hosts read their certificates at each reconnect. If a member's address changes, mount again,
host by host.

## From version 0.2.0

While any host runs version 0.2.0 or older, *take* is refused with *EOPNOTSUPP*, and so is the import of a lease
that has it. The outcome of a job is accepted, but not logged. Cooldowns last longer by the time of an outage,
and a request that an outage has failed may leave its lease or cooldown.

## From version 0.1.0

While any host runs version 0.1.0:

- *every*, *latest*, *reenter*, byte ranges, *lokt import*, and leases with *slots*, *shared* or several
  names are refused. A spec fails with *EOPNOTSUPP*, and *lokt* names the host to upgrade.
- *lokt lock* still waits, but other waiters may go first. Slots have no numbers, and LOKT_SLOT is not set.
- Each host commits its heartbeats and answers each join, which suits some tens of hosts. *ephemeral* has
  no effect, and a removed file counts towards the limits until each host has reported.
- The log is in etcd's history. Keep auto-compaction off until *lokt doctor* no longer warns of that.
  Take a new snapshot then: an earlier one must be restored without *--mark-compacted*.
- No other cluster in that etcd compacts it. So remove an unused cluster of that version, or mount it
  with this version until the warning is gone.

After the upgrade, version 0.1.0 may report its refusal as "etcd does not answer", or as a checkpoint that it
cannot load.

# BACKUP

etcd has all state. Back it up in either way:

```
etcdctl snapshot save etcd.db
lokt export >lokt.json
```

A snapshot has everything in that etcd. An export has the leases, cooldowns, freezes and _files/_, and
any mount can import it. Only the hosts keep the audit log, see *Keeping the whole log* in *lokt*(5).

To restore a snapshot, stop all members and *keep etcd down for the longest session_ttl*, with or without
*--bump-revision*. On each member remove the data directory, and run this with its own name. From
etcd 3.5 on the program is *etcdutl*:

```
etcdctl snapshot restore etcd.db --data-dir /var/lib/etcd/lokt \\
    --name e1 --initial-advertise-peer-urls https://e1:2380 \\
    --initial-cluster e1=https://e1:2380,e2=https://e2:2380,e3=https://e3:2380
chown -R etcd: /var/lib/etcd/lokt
```

Then start the members. Mounted hosts notice the restore and join again. All holds are lost, and none
is granted for that long again. Leases, freezes and files are those of the backup, so stop the jobs that
took a lease since. Tokens jump above all earlier ones.

If no host is mounted, mount first the one that ran last, with its state directory. A new host notices the
restore only through the elders, and one that was away may repeat tokens. If all state directories were restored
too, run *lokt export* and *lokt import* to make tokens jump.

# MOVING FROM ONE HOST

A single host that has no hold, lease, freeze, cooldown or file joins with its state directory. Its log is kept there, in
the folder _single-host.TIME_, and the cluster's tokens continue above its own. That needs all hosts newer than version 0.1.0.

Otherwise the cluster refuses that directory, names what is live, and leaves it as it is. Move the leases,
freezes, files and tokens with an export. Two mounts grant each lock independently, so end the old one
first:

```
lokt freeze @all 1h || exit     # then wait until lokt status shows no open hold
lokt export >lokt.json || exit
lokt unmount
mv /var/lib/lokt/mnt-lokt /var/lib/lokt-single
```

Mount as in *HOSTS*. Then run this before other hosts begin to work:

```
lokt import lokt.json && lokt unfreeze @all
```

The way back is the same. See *MOVING TO ANOTHER MOUNT* in *lokt*(1).

# FAILURES

Begin with *lokt doctor* and *lokt status --hosts* on the host that has the problem. The daemon writes
its reasons to the system log.

*The mount fails.*
	The message names the cause. Without a quorum that takes 8 seconds. If etcd is empty or
	another one, check *etcd=* or restore a backup. Empty state directories start a new
	cluster, with tokens from 1.

*All hosts: opens wait, and changes and tries fail with EIO.*
	etcd has lost its quorum, is full, or its certificate has expired. An expired certificate
	shows only after a reconnect. Bring the members back, make room, or replace the files. The
	hosts join by themselves.

	Meanwhile opens wait within their timeout, and holds are lost as in *CHOOSING SESSION_TTL*.
	Reads show the last state, but wait for a pending change in their folder. A server that
	restarts has no state to show: see *A restart of the server*. Leases and freezes last longer by
	the time without any session. Cooldowns run on, unless the first host that is back has rebooted, or
	had lost its session before the outage. A request with *every* that fails meanwhile leaves no
	cooldown, unless the outage began during the commit that confirms its grant.

*One host: the same, or guard kills its job, or holders get POLLERR and ESTALE.*
	The host is cut off, was paused, or has a link that is too slow for the cluster's writes.
	Repair the network, and give long jobs *--grace*. Its waiters queue again when it is back. A host that is cut off notifies its holders before another host
	gets their locks. A paused one does so only when it continues: their writes to locked files
	fail, but all other storage must check the token.

*Two of three members are lost for good.*
	The third cannot elect a leader or remove them. Make sure that they never start with their data again, and
	wait for the longest *session_ttl*. Then make the survivor a cluster of one member:

```
echo ETCD_FORCE_NEW_CLUSTER=true >>/etc/default/etcd
systemctl restart etcd
sed -i /ETCD_FORCE_NEW_CLUSTER/d /etc/default/etcd
```

	It keeps its cluster id, so the hosts join by themselves. If it lacks the last commits, they treat that as a
	restore, see *BACKUP*. Then add the new members under the old names, one at a time. Set each up as in *SETTING UP ETCD*,
	with an empty data directory and the variables that this prints. etcd has no quorum until the second member runs:

```
etcdctl member add e2 --peer-urls https://e2:2380
```

*Grants are slow.*
	If _lokt_cluster_repeats_total_ grows, check etcd's CPU and disk, and the network. The minimum of
	_lokt_cluster_deadline_seconds_ shows how close a host came to losing its holds.

*One host fails every request with EIO, and says that its audit log differs.*
	The minority grants nothing, and leaves after some seconds. If several hosts differ, all grants
	pause until a majority has voted. Of two hosts, neither grants. Check the memory and the version
	of that host, then mount it again.

*A new host grants nothing, and its state is waiting or joining.*
	It waits for silent elders, see *Joining and leaving*. That ends within their *session_ttl*.

*A host has crashed, and still holds a lock.*
	Its locks are free after its *session_ttl*. Its leases, also those of *guard --grace*, stay until they
	expire or you run *lokt unlock --force*. If only its server crashes, holds and waits continue after a pause.

*Two jobs ran at once.*
	On a host that is cut off, only *lokt guard* ends a job. A job under *flock*(1) or a shell's
	redirection keeps running while another host gets its lock. See *WHICH RECIPE IS SAFE* in *lokt*(1).

*Writes to files fail with ENOSPC.*
	etcd has reached 75% of its quota, or the files a tenth of it. Hosts warn from 60% on. Make room
	as follows, also when etcd is full. Then remove files or raise the quota. A member serves nothing during
	its *defrag*. The long timeout makes *etcdctl* wait for each member before it begins with the next.

```
etcdctl compact "$(etcdctl get lokt/ -w json | jq .header.revision)"
etcdctl defrag --cluster --command-timeout=1h
etcdctl alarm disarm
etcdctl put lokt/@disarmed yes && etcdctl del lokt/@disarmed
```

*A write fails with EFBIG, although the file is below max_file_size.*
	A write that etcd finds too large fails with *EFBIG*. Allow 1.5 MiB in *--max-request-bytes*,
	which is its default, and in any proxy.

*Hosts say that etcd's members differ, or report a restore that nobody has made.*
	A fault of etcd has given one member other data. Hosts that see commits from another log give up
	their locks, and grant none while such commits come. Until they notice, which can take about
	*session_ttl*, a lock can have two holders. A backup of that member may be unreadable.

	A member of etcd 3.4 gets there if it restarts just after *etcdctl alarm disarm*: it then applies
	the writes that the others have rejected. Hosts send none to a full etcd, if they may read its status,
	but other programs and version 0.1.0 do. That is why the recipe above ends with a write.

	The following shows the member with another hash. Repeat it, since a compaction can disturb it.
	Stop that member, empty its data directory, and add it again with *etcdctl member remove*
	and *member add*. The hosts then join by themselves, and what only that member had is lost.

```
etcdctl endpoint hashkv --cluster \\
    --rev "$(etcdctl get lokt/ -w json | jq .header.revision)"
```

*doctor says that a member belongs to another etcd.*
	It came back as an etcd of its own. Replace it in the same way, unless it is the only member left. If it was
	restored from a backup of lost members, add new members to it under the old names. Hosts use only the members
	with the cluster id of the majority, and create a cluster only on its word. If none has a
	majority, a host stays with the etcd that it has used. A new host needs half of the given
	members, and no other answer. Give each member as its own *etcd=*: a host that reaches only one
	address of a name has to trust it.

*doctor warns of a clock.*
	Run a time service. Nothing ends early by a wall clock.

*A host's audit log lacks lines.*
	The host was away, or its disk is full and it has given up the oldest history. Locks work.
	Read the log on another host.

# LIMITS

- A cluster grants nothing without etcd's quorum. An outage of half of *session_ttl*, or a link that is too slow, can end all holds
  but leases and those of *guard --grace*. A host that is cut off ends only the jobs of *guard*: see *WHICH RECIPE IS SAFE*
  in *lokt*(1).
- If the whole daemon ends, its host loses its holds, and only *guard* and *lock* queue again.
- Locks can overlap if etcd's members differ, or if etcd is down for less than *session_ttl* in a restore. A restore ends
  all holds, and turns leases back.
- Hosts trust each other and share user ids. They and etcd have all files unencrypted.
- 300 hosts have been tried. Each gets every change.
- inotify and shared mappings stay within one host, SQLite's WAL fails, and byte ranges need *-o ranges*.

# DIFFERENCES FROM ONE HOST

## Order and time

- First come, first served means the order of commits in etcd.
- Reads are local, and may be some milliseconds behind another host. After a grant they show all that
  was done before it. A close reaches the other hosts a moment after it returns.
- *fsync*(2) on any file, as by *sync* _FILE_, returns when the host has all that was committed before
  and has committed its own closes. The host also catches up before it lists *leases/* or *freezes/*,
  or says that a lease or a freeze does not exist. That takes one read of etcd, and fails with *EIO*
  after 5 s.
- *F_GETLK* catches up too. A host that is cut off answers from what it last knew.
- A request that cannot wait fails with *EIO* if it is not committed within 5 s. A change may still
  happen after that. A host that has tried to commit for 5 s fails such requests at once, except renewals.
- Files and lines get the median time of up to 15 hosts that are not idle. A change that has waited inside
  etcd has the time at which it was sent. Do not judge a lock by the time of its file.
- A lease, a freeze or a timeout may end early by up to 100 ms for each host that commits just as it begins.
- The limits and *deadlock_timeout* belong to the cluster. A host that is mounted without any of them
  keeps the present values.

## A restart of the server

After a crash or an upgrade, the new server reads the state from etcd. It answers nothing until it has
the state, for up to 4 s, or 12 s while the log keeps arriving. After that it serves in the state _loading_:

- Opens, *flock*(2) and *fcntl*(2) wait for their lock as ever. Holders are told when the session ends.
- Requests about _run/_ and _files/_ wait for the state, in their order. They fail with *EIO* only
  when the session has ended and the load has made no progress for 5 s.
- After a signal such a request waits 5 s more and then fails with *EIO*, never with *EINTR*. A change
  that the previous server got may have happened. The kernel lets one lookup in a folder wait at a time, and
  a signal reaches the others only in their turn.
- *status.json* and *why* say that the host is loading. A try, and other requests about locks, leases and
  freezes that cannot wait, fail with *EIO* within 5 s.

## Holds

- A hold is also lost when its host is cut off, or its daemon ends. There are no orphans. Lost locks on
  files fence their descriptors.
- A waiter queues again when its host has lost its session. With *latest* it fails with *EIO* instead.
  Other hosts' requests, and a *try* of its own host that was under way, may then come before it.
- A grant that crosses a signal to its waiter is taken back. The log then has an *acquire* and a *release*
  that no process saw, and a waiter that retries goes to the end of the queue.
- The holder's host ends a hold that expires or is broken, after it has told the holder. If that host
  is silent, the hold stays until its session ends, although *rm* has succeeded.
- A waiting lease that is granted to a host which has crashed ends with that host's session. If it
  expires before its host has confirmed the grant, the request fails with *EIO*.
- A lock on a file in *run/* or *files/* that was lost with the session still excludes the other
  processes of its own host, until its holder unlocks or closes the file. A try fails with *EAGAIN*,
  and *why* names the holder. A waiter waits on its host, in no queue, and holds up no other host.
  The holder itself may lock the file again.
- A hold in *locks/* that was lost with the session excludes conflicting opens and leases on its own
  host in the same way, until it is closed. Its TTL no longer counts, but *bind=pid* does. A hold that
  had expired or was broken excludes no process. A process that has the lost descriptor may open the
  name again. If the daemon cannot see a process's descriptors, as with threads, the opener and its
  descendants may.
- In a pool, a lost hold keeps its slots on its host. A request there also waits while it would get
  the number of a lost hold.

## Files

- Locks and files are stored in etcd, not in the state directory. A write is safe from a power failure
  when it returns.
- A part of a file can be locked only with *-o ranges*.
- After a grant, descriptors and private mappings that were open already show the other hosts' writes.
  Without a grant, *sendfile*(2), *splice*(2), mappings and *RWF_APPEND* may use old pages or an old size.
- Shared mappings, *inotify*(7) and *flock* on a folder work within one host only.
- A file in *run/* is removed when the host that created it has rebooted, its earlier session has ended,
  and no process has it open. After a crash that takes up to its *session_ttl*. With more than three hosts
  it takes up to 5 s more.
- A removed file counts towards the limits only while it is open. Hosts keep it in memory for about half
  of the longest *session_ttl*, or until the session of a silent host ends. Beyond the total of *max_space* (at least
  64M) or *max_files* (at least 16384), further ones count.
- A PID in a file means nothing on another host. Use *flock* instead.

# SEE ALSO

*lokt*(1), *lokt*(5), *loktfs*(8), *lokt-containers*(7), *etcd*(1), *etcdctl*(1)
