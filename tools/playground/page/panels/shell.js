// Draws the terminal of a panel. It shows the shell line for each of the user's actions, newest first, with the output of the
// command that the node ran. If the panel has the switch "Show lokt commands", each entry starts with the equivalent file
// operations, which the switch hides.
import { request } from '../lib/api.js';
import { find, make, show } from '../lib/dom.js';
import { inView } from '../lib/screen.js';

/**
 * @typedef {{command: string, files?: string, job?: number, output?: string, exit?: ?number}} Job
 * @typedef {Record<number, string>} Harmless The exit codes that are no failure, each with the word that is shown for it.
 */

const KEPT = 8;
const FOLLOW_MS = 1000;

/** Matches the variables in front of a command, or the directory of lokt. */
const LONG_PART = /(^LOKT_MOUNT=.*? LOKT_OWNER=\S+(?= )|\/[^\s']*(?=\/lokt )|(?<=')\/[^']*(?=\/lokt' ))/;

/** Returns the LOKT_MOUNT of a command, still shell-quoted. @param {string} command */
export const mountOf = (command) => command.match(/^LOKT_MOUNT=(.*?) LOKT_OWNER=/s)?.[1];

/** Returns a command whose long parts are clipped by style.css. A copy has the whole text. @param {string} command */
function clipped(command) {
	const parts = command.split(LONG_PART).map((part, index) => {
		if (index % 2 === 0) return part;
		return make('span', { class: part.startsWith('/') ? 'directory' : 'variables' }, part);
	});
	return make('code', { title: command }, ...parts);
}

/** @param {HTMLElement} entry @param {Job} job @param {Harmless} harmless */
function showResult(entry, { output = '', exit = 0 }, harmless) {
	show(entry, 'samp', output);
	entry.classList.toggle('lost', output.includes('the hold is lost'));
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

/** Returns the line that does the job's work with files alone, and its remarks. @param {Job} job */
function withFiles({ files }) {
	if (!files) return [make('small', {}, 'Files alone have no short line for this. The node ran:')];
	return [make('code', {}, files),
		make('small', { class: 'if-lost' }, 'With files alone, the job keeps running after it loses the lock.'),
		make('small', {}, 'The node ran this instead:')];
}

/** Adds an entry to the panel's terminal for a command that a node has run or started.
 * @param {HTMLElement} panel @param {Job} job @param {number} [node] @param {Harmless} [harmless] */
export function log(panel, job, node, harmless = {}) {
	const shell = find(panel, '.terminal ol');
	const entry = make('li', { 'data-node': node },
		make('div', { class: 'ran' }, make('span', { class: 'badge' }), clipped(job.command), make('samp', {})));
	if (panel.querySelector('[role=switch]')) entry.prepend(make('div', { class: 'files' }, ...withFiles(job)));
	shell.prepend(entry);
	shell.children[KEPT]?.remove();
	shell.scrollTop = 0;
	follow(entry, job, node, harmless);
}
