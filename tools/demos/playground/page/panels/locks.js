// Shows the current locks with their holders and waiters, and the buttons that take, explain, freeze and break a lock.
/** @import { ApiError } from '../lib/api.js' */
/** @import { Job } from './shell.js' */
import { act, enable, onClick, reveal } from '../lib/action.js';
import { get, poll, post } from '../lib/api.js';
import { find, list, show, stamp, tinted } from '../lib/dom.js';
import { capital, number } from '../lib/format.js';
import { cluster, nodeOf, on } from '../lib/live.js';
import { healthy } from '../lib/nodes.js';
import { drawer } from '../lib/screen.js';
import { log, mountOf } from './shell.js';

/**
 * @typedef {{name: string, remaining_ms: number, reason?: string}} Freeze
 * @typedef {{host: string, pid: number, token: number, age_ms: number, kind: string, mode: string, remaining_ms: ?number, slots?: number, names?: string[]}} Holder
 * @typedef {{name: string, holders: Holder[], waiters: {host: string, pid: number}[], freeze: ?Freeze, cooldown?: ?{remaining_ms: number}}} Lock
 */

const SHOWN_LOCKS = 30;
const SHOWN_PROCESSES = 3;
/** Matches the advice of `lokt why` on finding a failed run's output. It is removed, since the playground keeps no output. */
const ADVICE_ON_OUTPUT = /^ {2}output .*\n( {10}.*\n)*/gm;
/** The explanation of each kind of hold, and its members of the request. @type {Record<string, [string, (name: string) => object]>} */
const KINDS = {
	exclusive: ['Only one holder can have this lock. Take it on two nodes, and the second waits for the first.', () => ({})],
	ttl: ['The holder must renew this lock every 3 seconds, so a holder that hangs cannot block the others.', () => ({ ttl: 3 })],
	shared: ['Any number of readers can hold this lock together. An exclusive request waits until all are done.', () => ({ shared: true })],
	slots: ['Two holders can have this lock at once, like two jobs on two GPUs. A third one waits.', () => ({ slots: 2 })],
	group: ['This takes your lock and the lock "database" together or not at all, so it cannot deadlock.', (name) => ({ name: `${name}+database` })],
	lease: ['A lease is a lock that needs no process. It stays until it expires, even if you kill its node.', () => ({ lease: true })],
};

const panel = find(document, '#locks');
const form = find(panel, 'form');
const nameField = find(form, 'input[name=lock]');
const secondsField = find(form, 'input[name=seconds]');
const kindField = find(form, 'select');
const held = find(panel, '.held');
const shell = find(panel, '#shell');

/** Throws a request's error. If the lock's name is invalid, only the error's advice is kept. @param {ApiError} error @returns {never} */
function adviseOnName(error) {
	throw error.status === 400 && error.field === 'name' ? new Error(`That is not a valid lock name. ${capital(error.message.split('; ')[1])}.`) : error;
}

/** @param {string} action @param {object} body @param {number} [node] @param {(job: Job) => void} [onEnd] */
async function change(action, body, node = cluster?.node_id, onEnd) {
	const answer = await post(`locks/${action}`, body, node).catch(adviseOnName);
	log(panel, answer, node).then(onEnd);
	await refresh();
	return answer.notice;
}

/** @param {string} name */
const freeze = (name) => change('freeze', { name, seconds: secondsField.valueAsNumber, reason: 'from the playground' });

/** @param {string} name */
const explain = (name) => get(`/_playground/locks/why?${new URLSearchParams({ name })}`);

/** lokt why exits with 2 if the lock cannot be taken now. @param {string} name */
async function why(name) {
	const job = await explain(name).catch(adviseOnName);
	job.output = job.output.replace(ADVICE_ON_OUTPUT, '');
	log(panel, { ...job, notice: `Asked whether ${name} can be taken.` }, cluster?.node_id, { 0: 'answered', 2: 'answered' });
}

/** The node whose mount the terminal's `cd` line shows. @type {number|undefined} */
let entered;

/** Updates the `cd` line when the page moves to another node. It sends a read-only `why` request to learn the mount's path. */
async function showMount() {
	const node = cluster?.node_id;
	if (node === entered) return;
	show(panel, '.cd code', `cd ${mountOf((await explain(nameField.defaultValue)).command)}`);
	entered = node;
}

/** Two nodes take one lock each, and then ask for the other's. The text beside the button says how that ends. */
async function deadlock() {
	const nodes = cluster?.nodes.filter(healthy) ?? [];
	if (nodes.length < 2) throw new Error('A deadlock needs two healthy nodes. Bring a node back first.');
	const sides = ['left', 'right'].map((name, index) => ({ name, id: nodes[index].id }));
	let text = `Node ${sides[0].id} takes the lock “left”, and node ${sides[1].id} takes “right”. After 2 seconds, each asks for the other’s lock…`;
	let unrefused = 0;
	await Promise.all(sides.map((own, index) => {
		const other = sides[1 - index];
		return change('take', { name: own.name, then: other.name, seconds: 3 }, own.id, ({ output, exit }) => {
			if (output?.includes('would deadlock')) {
				text = `Node ${other.id} held “${other.name}” and waited for node ${own.id}, which held “${own.name}” and waited for node ${other.id}. `
					+ `Lokt refused node ${own.id}, so its job exited with 2, and node ${other.id} got both locks.`;
			} else if (exit === null) {
				text = `Node ${own.id} stopped answering before its job ended. Bring it back, and try again.`;
			} else if (++unrefused === sides.length) {
				text = 'Both jobs ended without a deadlock, because they never waited for each other.';
			}
			show(panel, '.outcome', text);
		});
	}));
	show(panel, '.outcome', text);
}

/** A host, as its node. @param {string} host @param {string} [prefix] */
function place(host, prefix = '') {
	const id = nodeOf(host);
	return tinted(id, prefix + (id === undefined ? host : `node ${id}`));
}

/** @param {unknown[]} processes */
const more = (processes) => (processes.length > SHOWN_PROCESSES ? `and ${number(processes.length - SHOWN_PROCESSES)} more` : '');

/** @param {Holder} holder */
const describe = (holder) => [holder.kind === 'lease' ? 'Leased to ' : holder.mode === 'shared' && !holder.slots ? 'Shared by ' : 'Held by ', place(holder.host),
	holder.names ? ` as ${holder.names.join('+')}` : '', `, taken ${number(holder.age_ms / 1000)} s ago, token ${holder.token}`,
	holder.remaining_ms === null ? '' : `, expires in ${number(holder.remaining_ms / 1000)} s`, '\n'];

/** @param {HTMLElement} row @param {Lock} lock */
function showLock(row, { name, holders, waiters, freeze: frozen, cooldown }) {
	show(row, '.name', holders[0]?.slots ? `${name} (${holders.length} of ${holders[0].slots} slots)` : name);
	show(row, '.holders', [...holders.slice(0, SHOWN_PROCESSES).flatMap(describe), more(holders)]);
	show(row, '.queue', [waiters.length ? 'Queue: ' : '',
		...waiters.slice(0, SHOWN_PROCESSES).map((waiter, index) => place(waiter.host, `${index + 1}. `)), more(waiters)]);
	show(row, '.frozen', frozen ? `Frozen, ${number(frozen.remaining_ms / 1000)} s left${frozen.reason ? ` (${frozen.reason})` : ''}` : '');
	show(row, '.cooldown', cooldown ? `This job ran recently, so scheduled runs are skipped for ${number(Math.ceil(cooldown.remaining_ms / 1000))} s more.` : '');
	show(row, '.toggle', frozen ? 'Unfreeze' : 'Freeze');
	onClick(find(row, '.toggle'), () => (frozen ? change('thaw', { name: frozen.name }) : freeze(name)));
	enable(find(row, '.why'), name !== '@all');
	onClick(find(row, '.why'), () => why(name), shell);
	enable(find(row, '.break'), holders.length);
	onClick(find(row, '.break'), () => change('break', { name, token: holders[0].token }));
}

const showLocks = drawer(panel, (/** @type {{locks: Lock[], freezes: Freeze[], stale?: boolean}} */ { locks, freezes, stale }) => {
	const all = freezes.find((each) => each.name === '@all');
	if (all) locks.push({ name: all.name, holders: [], waiters: [], freeze: all });
	locks.sort((a, b) => a.name.localeCompare(b.name));
	list(find(panel, 'ul'), locks.slice(0, SHOWN_LOCKS), (lock) => lock.name, () => stamp(panel), showLock);
	show(panel, '.empty', stale ? 'This node cannot reach a majority of the cluster. Its processes have lost their locks, and it cannot tell who holds any now.'
		: locks.length ? '' : 'No lock is held. Take one on any node, and it appears here.', stale ? 'bad' : '');
	show(panel, 'h2', locks.length > SHOWN_LOCKS ? `Locks (${SHOWN_LOCKS} of ${number(locks.length)})` : 'Locks');
});
const refresh = poll(panel, () => (find(panel, 'ul').firstChild ? 500 : 1000), async () => {
	const answer = await get('/_playground/locks');
	showLocks(answer);
	if (!answer.stale) await showMount();
});

form.onsubmit = (event) => {
	event.preventDefault();
	const button = /** @type {HTMLButtonElement} */ (event.submitter);
	const body = { name: nameField.value, seconds: secondsField.valueAsNumber, ...KINDS[kindField.value][1](nameField.value) };
	act(button, () => change('take', body, Number(button.value)), held);
};
const showKind = () => show(form, '.hint', KINDS[kindField.value][0]);
kindField.onchange = showKind;
showKind();
find(form, '.freeze').onclick = () => form.reportValidity() && act(find(form, '.freeze'), () => freeze(nameField.value), held);
find(form, '.why').onclick = () => form.reportValidity() && act(find(form, '.why'), () => why(nameField.value), shell);
onClick(find(panel, '.deadlock'), deadlock, find(panel, '.outcome'));
find(panel, 'input[name=files]').onchange = () => reveal(shell);

on('status', drawer(panel, ({ nodes }) => {
	for (const node of nodes) enable(find(form, `button[value="${node.id}"]`), node.state === 'running');
}));
