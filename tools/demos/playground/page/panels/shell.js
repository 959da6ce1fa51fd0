// Draws the terminal of a panel. For each of the user's actions, newest first, it shows what was done, the command that the
// node ran, and its output. If the panel has the switch "Use files instead of lokt", that replaces each command with the
// equivalent file operations.
import { request } from '../lib/api.js';
import { copyable } from '../lib/copy.js';
import { find, make, show } from '../lib/dom.js';
import { inView } from '../lib/screen.js';

/**
 * @typedef {{notice: string, command: string, files?: string, job?: number, output?: string, exit?: ?number, phase?: string}} Job
 *   The page adds `phase`, which says whether an unfinished job waits or runs.
 * @typedef {Record<number, string>} Harmless The exit codes that are no failure, each with the word that is shown for it.
 */

const KEPT = 8;
const FOLLOW_MS = 1000;
/** A node has stopped answering once this many polls in a row have failed. */
const SILENT_POLLS = 3;
const IF_LOST = 'It was lokt that killed the job. With files alone, the job would keep running without its lock.';

/** Matches the variables in front of a command, or the directory of lokt. */
const LONG_PART = /(^LOKT_MOUNT=.*? LOKT_OWNER=\S+(?= )|\/[^\s']*(?=\/lokt )|(?<=')\/[^']*(?=\/lokt' ))/;

/** Matches a command that `lokt why` or a message advises, the gap after it, and the rest of its line, which says what it does. */
const ADVICE = /(?<=^What you can do:[^]*^ {2}(?=\S.* {2})|^lokt: .* with: (?=lokt ))(\S+(?: \S+)*)( *)(.*\n)/m;

/** Matches a command up to the program lokt. */
const PROGRAM = /^LOKT_MOUNT=.*? LOKT_OWNER=\S+ (lokt|.*?\/lokt'?)(?= )/s;

/** Returns the LOKT_MOUNT of a command, still shell-quoted. @param {string} command */
export const mountOf = (command) => command.match(/^LOKT_MOUNT=(.*?) LOKT_OWNER=/s)?.[1];

/** Returns the command that makes new passwords for the playground in which a `lokt why` command ran. @param {string} why */
export const passwordsCommand = (why) => why.replace(/^LOKT_MOUNT=(.*?)\/node\d\/mount('?) LOKT_OWNER=\S+ (.*) why \S+$/s, '$3 demo playground passwords --dir $1$2');

/** Returns a command whose long parts are clipped by style.css. A copy has the whole text. @param {string} tag @param {string} command */
function clipped(tag, command) {
	const parts = command.split(LONG_PART).map((part, index) => {
		if (index % 2 === 0) return part;
		return make('span', { class: part.startsWith('/') ? 'directory' : 'variables' }, part);
	});
	return copyable(make(tag, { title: command }, ...parts));
}

/** Returns the output of a job. In its advice, `lokt` is spelled as in the job's own command, because the visitor's shell knows
 * neither the mount nor the owner, and may not find the program. @param {Job} job */
function outputOf({ command, output = '' }) {
	const lokt = command.match(PROGRAM)?.[0] ?? 'lokt';
	return output.split(ADVICE).map((part, index) => {
		if (index % 4 === 1) return clipped('kbd', part.replace(/^lokt(?= )/, () => lokt));
		return index % 4 === 3 && part.trim() ? make('span', { class: 'purpose' }, part) : part;
	});
}

/** @param {HTMLElement} entry @param {Job} job @param {Harmless} harmless */
function showResult(entry, job, harmless) {
	const { output = '', exit = 0 } = job;
	show(entry, 'samp', outputOf(job));
	entry.classList.toggle('lost', output.includes('the hold is lost'));
	if (exit === null) show(entry, '.badge', job.phase ?? 'asked', 'warn');
	else if (harmless[exit]) show(entry, '.badge', harmless[exit], '');
	else show(entry, '.badge', `exit ${exit}`, exit ? 'bad' : 'good');
}

/** Asks a node how its job is doing. A job's id is its process id, so the locks' holders and waiters tell whether it runs or waits.
 * @param {Job} job @param {number|undefined} node @returns {Promise<Job>} */
async function reread({ job: pid, phase }, node) {
	const [job, status] = await Promise.all([request('GET', `/_playground/locks/jobs/${pid}`, { node }),
		request('GET', '/_playground/locks', { node }).catch(() => null)]);
	if (!status || status.stale) return { ...job, phase };
	/** @type {import('./locks.js').Lock[]} */
	const locks = status.locks;
	const isAmong = (/** @type {'holders'|'waiters'} */ part) => locks.some((lock) => lock[part].some((each) => each.pid === pid));
	if (isAmong('holders')) return { ...job, phase: 'running' };
	return { ...job, phase: isAmong('waiters') ? 'waiting' : phase };
}

/** Polls a job and shows its result in the terminal's `entry`, until the job ends or the entry is removed.
 * @param {HTMLElement} entry @param {Job} job @param {number|undefined} node @param {Harmless} harmless @param {(job: Job) => void} onEnd */
function follow(entry, job, node, harmless, onEnd) {
	let failures = 0;
	showResult(entry, job, harmless);
	if (job.exit === null) setTimeout(ask, FOLLOW_MS);
	else onEnd(job);

	async function ask() {
		if (!entry.isConnected) return;
		try {
			follow(entry, inView(entry) ? await reread(job, node) : job, node, harmless, onEnd);
		} catch (error) {
			const gone = /** @type {any} */ (error).status === 404;
			if (!gone && ++failures < SILENT_POLLS) {
				setTimeout(ask, FOLLOW_MS);
				return;
			}
			show(entry, '.badge', gone ? 'ended' : 'no answer', '');
			onEnd(job);
			if (!gone) setTimeout(ask, 3 * FOLLOW_MS);
		}
	}
}

/** Adds an entry to the panel's terminal for a command that a node has run or started.
 * @param {HTMLElement} panel @param {Job} job @param {number} [node] @param {Harmless} [harmless]
 * @returns {Promise<Job>} The ended job. Its `exit` is null if its node stopped answering. It never comes if its entry is removed. */
export function log(panel, job, node, harmless = {}) {
	const shell = find(panel, '.terminal ol');
	const entry = make('li', { 'data-node': node },
		make('div', { class: 'row' }, make('span', { class: 'grow' }, job.notice), make('span', { class: 'badge' })),
		make('div', { class: 'files' }, job.files ? copyable(make('code', {}, job.files)) : make('small', {}, 'This needs the lokt command.')),
		make('div', { class: 'ran' }, clipped('code', job.command), make('samp', {})),
		job.files ? make('small', { class: 'files if-lost' }, IF_LOST) : '');
	shell.prepend(entry);
	shell.children[KEPT]?.remove();
	shell.scrollTop = 0;
	return new Promise((resolve) => follow(entry, job, node, harmless, resolve));
}

for (const terminal of document.querySelectorAll('.terminal')) {
	show(terminal, '.copying', navigator.clipboard ? 'Click a command to copy it.' : 'Click a command to select it, then copy it.');
	terminal.querySelectorAll('code').forEach(copyable);
}
