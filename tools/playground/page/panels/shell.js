// Draws the terminal of a panel. It shows the shell line for each of the user's actions, newest first, with the output of the
// command that the node ran. If the panel has the switch "Show lokt commands", each entry has both the lokt command and the
// equivalent file operations, and style.css hides one of them.
import { request } from '../lib/api.js';
import { find, make, show } from '../lib/dom.js';
import { inView } from '../lib/screen.js';

/**
 * @typedef {{command: string, files?: string, job?: number, output?: string, exit?: ?number}} Job
 * @typedef {Record<number, string>} Harmless The exit codes that are no failure, each with the word that is shown for it.
 */

const KEPT = 8;
const FOLLOW_MS = 1000;

/** Splits a command into LOKT_MOUNT (still shell-quoted), LOKT_OWNER and the rest. @param {string} command */
export function partsOf(command) {
	const [, mount, owner, rest] = /** @type {string[]} */ (command.match(/^(?:LOKT_MOUNT=(.*?) LOKT_OWNER=(\S+) )?(.*)$/s));
	return { mount, owner, rest };
}

/** @param {HTMLElement} entry @param {Job} job @param {Harmless} harmless */
function showResult(entry, { output = '', exit = 0 }, harmless) {
	show(entry, 'samp', output);
	if (exit === null) show(entry, '.badge', 'running', 'warn');
	else if (harmless[exit]) show(entry, '.badge', harmless[exit], '');
	else show(entry, '.badge', `exit ${exit}`, exit ? 'bad' : 'good');
}

/** Polls a job and shows its result in the terminal's `entry`, until the job ends or the entry is removed.
 * @param {HTMLElement} entry @param {Job} job @param {number|undefined} node @param {Harmless} harmless */
function follow(entry, job, node, harmless) {
	showResult(entry, job, harmless);
	if (job.exit === null) setTimeout(ask, FOLLOW_MS);

	async function ask() {
		if (!entry.isConnected) return;
		try {
			follow(entry, inView(entry) ? await request('GET', `/_playground/locks/jobs/${job.job}`, { node }) : job, node, harmless);
		} catch (error) {
			const gone = /** @type {any} */ (error).status === 404;
			show(entry, '.badge', gone ? 'ended' : 'no answer', '');
			if (!gone) setTimeout(ask, 3 * FOLLOW_MS);
		}
	}
}

/** Adds an entry to the panel's terminal for a command that a node has run or started.
 * @param {HTMLElement} panel @param {Job} job @param {number} [node] @param {Harmless} [harmless] */
export function log(panel, job, node, harmless = {}) {
	const shell = find(panel, '.terminal ol');
	const { mount, owner, rest } = partsOf(job.command);
	const entry = make('li', { 'data-node': node }, make('span', { class: 'badge' }),
		make('code', { class: 'lokt' }, make('small', {}, mount ? `LOKT_MOUNT=${mount} LOKT_OWNER=${owner} ` : ''), rest));
	if (panel.querySelector('[role=switch]')) {
		entry.append(make('code', { class: 'files' }, job.files ?? `LOKT_MOUNT=. ${rest}`));
		if (!job.files) entry.append(make('small', { class: 'files' }, 'Files alone have no short line for this.'));
	}
	entry.append(make('samp', {}));
	shell.prepend(entry);
	shell.children[KEPT]?.remove();
	shell.scrollTop = 0;
	follow(entry, job, node, harmless);
}
