// Draws the terminal in the Locks panel. It shows the shell command for each of the user's actions, newest first, with the
// command's output.
import { request } from '../lib/api.js';
import { find, make, show } from '../lib/dom.js';
import { inView } from '../lib/screen.js';

/** @typedef {{command: string, job?: number, output?: string, exit?: ?number}} Job */

const KEPT = 8;
const FOLLOW_MS = 1000;

const shell = find(document, '#shell');

/** Shows a job until it ends, or leaves the list. @param {HTMLElement} entry @param {Job} job @param {number} [node] */
function follow(entry, job, node) {
	show(entry, 'samp', job.output ?? '');
	show(entry, '.badge', job.exit === null ? 'running' : `exit ${job.exit ?? 0}`, job.exit === null ? 'warn' : job.exit ? 'bad' : 'good');
	if (job.exit !== null || !entry.isConnected) return;
	setTimeout(async () => {
		try {
			if (inView(shell)) job = await request('GET', `/_playground/locks/jobs/${job.job}`, { node });
		} catch (error) {
			const gone = /** @type {any} */ (error).status === 404;
			show(entry, '.badge', gone ? 'ended' : 'no answer', '');
			if (!gone) setTimeout(follow, 3 * FOLLOW_MS, entry, job, node);
			return;
		}
		follow(entry, job, node);
	}, FOLLOW_MS);
}

/** Adds an action that a node has run or started. @param {Job} job @param {number} [node] */
export function log(job, node) {
	const [, settings = '', command] = /** @type {string[]} */ (job.command.match(/^(LOKT_MOUNT=.*? LOKT_OWNER=\S+ )?(.*)$/s));
	const entry = make('li', { 'data-node': node }, make('span', { class: 'badge' }),
		make('code', { title: 'A click selects the line. It works in your own shell' }, make('small', {}, settings), command), make('samp', {}));
	shell.prepend(entry);
	shell.children[KEPT]?.remove();
	shell.scrollTop = 0;
	follow(entry, job, node);
}
