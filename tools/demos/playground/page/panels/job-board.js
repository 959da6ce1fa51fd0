// Shows the table of `lokt jobs`, and the buttons that make one watched job fail and recover.
import { onClick } from '../lib/action.js';
import { get, poll, post } from '../lib/api.js';
import { find, list, make, show, stamp } from '../lib/dom.js';
import { clock } from '../lib/format.js';
import { cluster, nodeOf, on } from '../lib/live.js';
import { healthy, originOf } from '../lib/nodes.js';
import { drawer } from '../lib/screen.js';
import { log } from './shell.js';

/**
 * @typedef {{name: string, uid: ?number, state: string, trouble: boolean, runs: string, detail: string, last_success_ts: ?string,
 *   last: ?{ended_ts: string, held_ms?: number}, watch: ?{acked: ?object}}} BoardRow
 */

const JOB = { name: 'backup', seconds: 2, overdue: 25 };
const COOLDOWN_SECONDS = 10;
const SHOWN_JOBS = 30;
const SHOWN_RUNS = 8;
/** @type {Record<string, string>} */
const MARKS = { s: '✓', f: '✗', u: '?' };
/** @type {Record<string, string>} */
const RUN_TONES = { s: 'good', f: 'bad' };

const panel = find(document, '#jobs');
const unwatched = find(panel, 'input');
const board = find(panel, '.board');
const healthyNodes = () => cluster?.nodes.filter(healthy).map((node) => node.id) ?? [];

/** @param {number|undefined} node @param {string} what The words that follow "Node N" in the terminal. @param {object} [members]
 * @param {import('./shell.js').Harmless} [harmless] */
async function start(node, what, members, harmless) {
	const notice = `Node ${node} ${what}.`;
	log(panel, { ...await post('locks/take', { ...JOB, ...members }, node), notice }, node, harmless);
	await refresh();
	return notice;
}

/** Starts the job on each healthy node. Only this step passes --every, so that the cooldown does not refuse the other steps. */
async function startEverywhere() {
	const nodes = healthyNodes();
	if (!nodes.length) throw new Error('The job cannot start, because no node is healthy. Bring the nodes back first.');
	await Promise.all(nodes.map((node) => start(node, 'tried to run the job', { every: COOLDOWN_SECONDS }, { 2: 'skipped' })));
	return `Each healthy node tried to run the job. At most one may, and none within ${COOLDOWN_SECONDS} seconds of a run.`;
}

/** Posts a cluster action for `node`, and shows the equivalent curl command in the panel's terminal.
 * @param {string} action @param {number} node @param {object} body */
async function order(action, node, body) {
	const path = `cluster/${action}/${node}`;
	const origin = cluster ? originOf(cluster.nodes[cluster.node_id]) : location.origin;
	const { message } = await post(path, body);
	log(panel, { notice: message, command: `curl --json '${JSON.stringify(body)}' ${origin}/_playground/${path}` }, node);
	return message;
}

/** Waits up to ten seconds until that node runs the job. @param {number} node */
async function awaitRun(node) {
	for (let tries = 0; tries < 50; tries++) {
		/** @type {{locks: import('./locks.js').Lock[]}} */
		const { locks } = await get('/_playground/locks');
		const lock = locks.find((each) => each.name === JOB.name);
		if (lock && nodeOf(lock.holders[0]?.host) === node && !lock.waiters.length) return;
		await new Promise((resolve) => setTimeout(resolve, 200));
	}
	throw new Error(`No node was killed, because the lock ${JOB.name} is held or frozen. You can release it under Locks.`);
}

/** Starts a long run on a node other than the page's, and kills that node. */
async function crash() {
	const [node] = healthyNodes().filter((id) => id !== cluster?.node_id);
	if (healthyNodes().length < 3) throw new Error('No node was killed, because the cluster would lose its majority. Wait until all three nodes are healthy.');
	await start(node, 'asked for a long run', { seconds: 20 });
	await awaitRun(node);
	return order('kill', node, { signal: 'KILL' });
}

async function acknowledge() {
	log(panel, await post('jobs/ack', { name: JOB.name }), cluster?.node_id);
	await refresh();
}

/** Returns the text and the style of the job's STATE badge. @param {BoardRow} job @returns {[string, string]} */
function stateOf({ state, trouble, watch }) {
	const word = { untold: 'no exit code', none: '–' }[state] ?? state;
	if (trouble) return [word, 'bad'];
	return watch?.acked ? ['acknowledged', 'warn'] : [word, state === 'ok' ? 'good' : ''];
}

/** Returns the job's details. `lokt jobs` gives the start of the last run by the node's clock, such as "Fri 17:00", and this
 * gives it by the browser's, like all times on the page. @param {BoardRow} job */
function detailOf({ detail, last }) {
	if (!last) return detail;
	const began = Date.parse(last.ended_ts) - (last.held_ms ?? 0);
	const day = new Date(began).toLocaleDateString('en-GB', { weekday: 'short' });
	return detail.replace(/(?<=not started since )\w+ \d\d:\d\d/, `${day} ${clock(began)}`);
}

/** @param {HTMLElement} row @param {BoardRow} job */
function showJob(row, job) {
	show(row, '.name', job.name);
	show(row, '.badge', ...stateOf(job));
	show(row, '.runs', [...job.runs.slice(-SHOWN_RUNS)].map((run) => make('span', { 'data-tone': RUN_TONES[run] }, MARKS[run])));
	show(row, '.success', job.last_success_ts ? clock(job.last_success_ts) : 'never');
	show(row, '.detail', detailOf(job));
}

const showJobs = drawer(panel, (/** @type {{jobs: BoardRow[], current: boolean}} */ { jobs: all, current }) => {
	// Every `lokt guard` is a job, so the locks that were taken in the Locks panel would fill the table.
	const jobs = all.filter((job) => unwatched.checked || job.watch || job.name === JOB.name);
	jobs.sort((a, b) => Number(b.name === JOB.name) - Number(a.name === JOB.name));
	list(find(panel, 'tbody'), current ? jobs.slice(0, SHOWN_JOBS) : [], (job) => `${job.name} ${job.uid}`, () => stamp(panel), showJob);
	if (current) show(panel, '.empty', jobs.length ? '' : `No ${unwatched.checked ? '' : 'watched '}job has run yet. Begin with step 1.`, '');
	else show(panel, '.empty', 'This node cannot reach a majority of the cluster, so it cannot tell how the jobs are doing.', 'bad');
	show(panel, 'h2', jobs.length > SHOWN_JOBS ? `Jobs (${SHOWN_JOBS} of ${jobs.length})` : 'Jobs');
});
const refresh = poll(panel, 1000, async () => showJobs(await get('/_playground/jobs')));

unwatched.onchange = refresh;
onClick(find(panel, '.everywhere'), startEverywhere, board);
onClick(find(panel, '.fail'), () => start(cluster?.node_id, 'asked for a run that fails', { exit: 3 }), board);
onClick(find(panel, '.ack'), acknowledge, board);
onClick(find(panel, '.succeed'), () => start(cluster?.node_id, 'asked for a run that succeeds'), board);

on('status', drawer(panel, ({ nodes }) => {
	const down = nodes.find((node) => node.state !== 'running' && node.state !== 'starting');
	show(panel, '.crash', down ? `Bring node ${down.id} back` : 'Run it and kill its node');
	find(panel, '.crash').classList.toggle('danger', !down);
	onClick(find(panel, '.crash'), down ? () => order('restart', down.id, {}) : crash, board);
}));
