# shellcheck shell=bash
# The rows of run.sh. README.md explains the columns:
#
#	program NAME KIND WAITING STALE REFUSAL COMMAND…

# ---- commands ----

program flock flock queues freed 1: sh -c 'exec flock ${LIMIT:+-w 0.1} "$LOCK" work'

program lockfile file polls ages '73:*giving up*' sh -c '
	lockfile -1 -l 600 -s 0 ${LIMIT:+-r 1} "$LOCK" && work && rm -f "$LOCK"'

# Neither the copy nor the unpacked program is setgid. The kernel admits a setgid program only to a mount with allow_other.
prepare_dotlockfile() {
	[ ! -g /usr/bin/dotlockfile ] || install /usr/bin/dotlockfile "$T/bin"
}
program dotlockfile file polls freed '4:*' sh -c '
	dotlockfile -l -p -i 1 -r ${LIMIT:--1} "$LOCK" && work && dotlockfile -u "$LOCK"'

prepare_procmail() {
	printf '%s\n' "PATH=$PATH" SHELL=/bin/sh "DEFAULT=$PWD/mbox" "ORGMAIL=$PWD/mbox" COMSAT=no \
		LOCKSLEEP=1 LOCKTIMEOUT=600 SUSPEND=0 ":0 wi: $LOCK" '| work' >rc
	printf 'Subject: test\n\ntext\n' >mail
}
program procmail file polls ages '124:*' sh -c 'exec ${LIMIT:+timeout 0.5} procmail -m "JOB=$JOB" ./rc <mail'

prepare_rsnapshot() {
	mkdir data
	printf '%s\t%s\n' config_version 1.2 snapshot_root "$PWD/snapshots/" lockfile "$LOCK" retain $'daily\t2' \
		cmd_rsync "$(type -P rsync)" cmd_preexec "$T/bin/work" backup "$PWD/data/"$'\tcopy/' >conf
}
# It exits with 2 after a warning, here about the stale lock file.
exit_code=2 program rsnapshot file never freed '1:*exists and so does its process*' sh -c 'exec rsnapshot -c conf daily'

prepare_logrotate() {
	echo line >log
	printf '%s\n' "$PWD/log {" 'rotate 1' firstaction work endscript '}' >conf
	chmod go-w . conf
}
program logrotate flock queues freed '3:*is already locked*' sh -c '
	[ "$LIMIT" ] || set -- --wait-for-state-lock
	exec logrotate --force --state "$LOCK" "$@" conf'

prepare_git() {
	export GIT_CONFIG_NOSYSTEM=1 GIT_DIR=$R/git GIT_WORK_TREE=$PWD GIT_EDITOR=work
	LOCK=$GIT_DIR/index.lock
	echo text >file && git init -q --template= && git add file
}
program git file never stays '128:*index.lock*File exists*' \
	git -c user.name=Test -c user.email=test@example.invalid commit --all --edit -m Test

# apt gets an empty system: no sources, no packages, no dpkg, and none of the machine's configuration.
prepare_apt() {
	export APT_CONFIG=$PWD/conf
	LOCK=$R/dpkg/lock-frontend
	mkdir -p etc/apt/{apt.conf,sources.list,preferences}.d "$R"/{dpkg,lists/partial,archives/partial}
	touch "$R/dpkg/status"
	printf '%s "%s";\n' Dir "$PWD" Dir::State "$R" Dir::State::status "$R/dpkg/status" Dir::Cache "$R" \
		Dir::Cache::pkgcache '' Dir::Cache::srcpkgcache '' Dir::Bin::dpkg /bin/false APT::Sandbox::User root \
		APT::Install::Pre-Invoke:: work APT::Update::Pre-Invoke:: work >conf
}
program apt fcntl polls freed '100:*held by process HOLDER *' sh -c '
	exec apt-get -o DPkg::Lock::Timeout=${LIMIT:--1} install'

prepare_apt_lists() {
	prepare_apt && LOCK=$R/lists/lock
}
program apt_lists fcntl never freed '100:*held by process HOLDER *' apt-get -qq update

# ---- languages ----

python='import fcntl, os, signal, struct, sys
sys.path.append(os.environ["UNPACKED"] + "/usr/lib/python3/dist-packages")
path, limit = os.environ["LOCK"], 0.1 if os.environ["LIMIT"] else None
def work(): os.write(1, b"\nin\n"); input()
'
alarm='f = open(path, "a")
signal.signal(signal.SIGALRM, lambda *_: os._exit(9))
if limit: signal.setitimer(signal.ITIMER_REAL, limit, limit)
'
program python_flock flock queues freed 9: python3 -Ic "$python$alarm"'fcntl.flock(f, fcntl.LOCK_EX); work()'
program python_fcntl fcntl queues freed 9: python3 -Ic "$python$alarm"'fcntl.lockf(f, fcntl.LOCK_EX); work()'
program python_lockf fcntl queues freed 9: python3 -Ic "$python$alarm"'os.lockf(f.fileno(), os.F_LOCK, 0); work()'
program python_ofd fcntl queues freed 9: python3 -Ic "$python$alarm"'
fcntl.fcntl(f, fcntl.F_OFD_SETLKW, struct.pack("h30x", fcntl.F_WRLCK)); work()'

program filelock flock polls freed '1:*Timeout: The file lock*' python3 -Ic "$python"'import filelock
with filelock.FileLock(path, timeout=limit or -1): work()'

program filelock_soft file polls stays '1:*Timeout: The file lock*' python3 -Ic "$python"'import filelock
with filelock.SoftFileLock(path, timeout=limit or -1): work()'

program portalocker flock polls freed '1:*temporarily unavailable*' python3 -Ic "$python"'import portalocker
with portalocker.Lock(path, timeout=limit or 600): work()'

program fasteners fcntl polls freed 9: python3 -Ic "$python"'import fasteners
lock = fasteners.InterProcessLock(path)
lock.acquire(timeout=limit) or sys.exit(9)
work(); lock.release()'

program proper_lockfile folder polls ages '1:*ELOCKED*' env NODE_PATH="/usr/share/nodejs:$UNPACKED/usr/share/nodejs" node -e '
	const retries = {retries: process.env.LIMIT ? 1 : 2000, minTimeout: 100, factor: 1};
	require("proper-lockfile").lock(process.env.LOCK.slice(0, -5), {realpath: false, stale: 600000, update: 1000, retries})
		.then(release => { console.log("in"); process.stdin.once("data", () => release().then(() => process.exit())) })'

program ruby flock queues freed '1:*Timeout::Error*' ruby --disable-gems -rtimeout -e '
	f = File.open(ENV["LOCK"], "a")
	Timeout.timeout(ENV["LIMIT"].to_f / 10) { f.flock(File::LOCK_EX) }
	system("work")'

program perl flock queues freed '4:Interrupted system call*' perl -MFcntl=:flock -MTime::HiRes=alarm -e '
	open my $f, ">>", $ENV{LOCK} or die $!;
	$SIG{ALRM} = sub {}; alarm 0.1, 0.1 if $ENV{LIMIT};
	flock $f, LOCK_EX or alarm(0), die $!;
	system "work"'

program php flock queues freed 9: php -n -r '
	$f = fopen(getenv("LOCK"), "c");
	pcntl_async_signals(true); pcntl_signal(SIGALRM, fn() => exit(9), false); pcntl_alarm((int) getenv("LIMIT"));
	flock($f, LOCK_EX) or exit(1);
	system("work");'

prepare_java() {
	echo 'class Lock { public static void main(String[] args) throws Exception {
		var file = new java.io.RandomAccessFile(System.getenv("LOCK"), "rw").getChannel();
		var main = Thread.currentThread();
		if (!System.getenv("LIMIT").isEmpty())
			new java.util.Timer(true).schedule(new java.util.TimerTask() { public void run() { main.interrupt(); } }, 200);
		try (var lock = file.lock()) { System.out.println("in"); System.in.read(); }
	} }' >Lock.java
	javac -J-XX:TieredStopAtLevel=1 -J-XX:-UsePerfData Lock.java
}
program java fcntl queues freed '1:*FileLockInterruptionException*' java -Xint -XX:-UsePerfData -cp . Lock

# ---- shells ----

descriptor='{ flock ${LIMIT:+-w0.1} 9 || exit; work; } 9>"$LOCK"'
program bash flock queues freed 1: bash -c "$descriptor"
program dash flock queues freed 1: dash -c "$descriptor"
program busybox flock queues freed 1: busybox sh -c "$descriptor"
program ksh flock queues freed 1: ksh -c "$descriptor"
program zsh flock queues freed 1: zsh -fc "$descriptor"
program fish flock queues freed 1: fish -Nc 'begin; flock (string replace -f -- 1 -w0.1 $LIMIT) 9; and work; end 9>$LOCK'

program zsh_system fcntl queues freed 2: zsh -fc '
	zmodload zsh/system; : >>$LOCK
	zsystem flock ${=LIMIT:+-t 0.1} $LOCK || exit; work; exit'

retry='do [ "$LIMIT" ] && exit 9; sleep 0.1; done; work'
program dash_noclobber file polls stays '9:*File exists' dash -c 'until (set -C; echo $$ >"$LOCK"); '"$retry"'; rm "$LOCK"'
program busybox_mkdir folder polls stays '9:*File exists' busybox sh -c 'until mkdir "$LOCK"; '"$retry"'; rmdir "$LOCK"'
program ksh_symlink symlink polls stays '9:*File exists' ksh -c 'until ln -s $$ "$LOCK"; '"$retry"'; rm "$LOCK"'
