// Live locks with their holders and queues: take, freeze, thaw and break.
import { act, onClick } from '../lib/action.js';
import { get, poll, post } from '../lib/api.js';
import { find, list, show, stamp, tinted } from '../lib/dom.js';
import { number } from '../lib/format.js';
import { nodeOf, on } from '../lib/live.js';

/**
 * @typedef {{name: string, remaining_ms: number, reason?: string}} Freeze
 * @typedef {{name: string, holders: {host: string, token: number, age_ms: number}[], waiters: {host: string}[], freeze: ?Freeze}} Lock
 */

const SHOWN_LOCKS = 30;
const SHOWN_PROCESSES = 3;

const panel = find(document, '#locks');
const form = find(panel, 'form');
const nameField = find(form, 'input[name=lock]');
const secondsField = find(form, 'input[name=seconds]');

/** @param {string} action @param {object} body @param {string} message @param {number} [node] */
async function change(action, body, message, node) {
	await post(`locks/${action}`, body, node);
	await refresh();
	return message;
}

/** @param {string} name */
function freeze(name) {
	const seconds = secondsField.valueAsNumber;
	return change('freeze', { name, seconds, reason: 'from the playground' }, `Froze ${name}: no new holders for ${seconds} s`);
}

/** A host, as its node. @param {string} host @param {string} [prefix] */
function place(host, prefix = '') {
	const id = nodeOf(host);
	return tinted(id, prefix + (id === undefined ? host : `node ${id}`));
}

/** @param {unknown[]} processes */
const more = (processes) => (processes.length > SHOWN_PROCESSES ? `and ${number(processes.length - SHOWN_PROCESSES)} more` : '');

/** @param {HTMLElement} row @param {Lock} lock */
function showLock(row, { name, holders, waiters, freeze: frozen }) {
	show(row, '.name', name);
	find(row, '.holders').replaceChildren(...holders.slice(0, SHOWN_PROCESSES).flatMap((holder) =>
		['Held by ', place(holder.host), `, taken ${number(holder.age_ms / 1000)} s ago, token ${holder.token}. `]), more(holders));
	find(row, '.queue').replaceChildren(waiters.length ? 'Queue: ' : 'No waiters',
		...waiters.slice(0, SHOWN_PROCESSES).map((waiter, index) => place(waiter.host, `${index + 1}. `)), more(waiters));
	show(row, '.frozen', frozen ? `Frozen for ${number(frozen.remaining_ms / 1000)} s${frozen.reason ? ` (${frozen.reason})` : ''}` : '');
	show(row, '.toggle', frozen ? 'Thaw' : 'Freeze');
	onClick(find(row, '.toggle'), () => (frozen ? change('thaw', { name: frozen.name }, `Thawed ${frozen.name}`) : freeze(name)));
	find(row, 'button.break').disabled = !holders.length;
	onClick(find(row, '.break'), () => change('break', { name, token: holders[0].token }, `Broke the hold on ${name}`));
}

const refresh = poll(panel, 500, async () => {
	/** @type {{locks: Lock[], freezes: Freeze[]}} */
	const { locks, freezes } = await get('/_playground/locks');
	const all = freezes.find((each) => each.name === '@all');
	if (all) locks.push({ name: all.name, holders: [], waiters: [], freeze: all });
	locks.sort((a, b) => a.name.localeCompare(b.name));
	list(find(panel, 'ul'), locks.slice(0, SHOWN_LOCKS), (lock) => lock.name, () => stamp(panel), showLock);
	show(panel, 'h2', locks.length > SHOWN_LOCKS ? `Locks (${SHOWN_LOCKS} of ${number(locks.length)})` : 'Locks');
});

form.onsubmit = (event) => {
	event.preventDefault();
	const button = /** @type {HTMLButtonElement} */ (event.submitter);
	const body = { name: nameField.value, seconds: secondsField.valueAsNumber };
	act(button, () => change('take', body, `Node ${button.value} asked for ${body.name}`, Number(button.value)));
};
onClick(find(form, '.freeze'), async () => (form.reportValidity() ? freeze(nameField.value) : undefined));

on('status', ({ nodes }) => {
	for (const node of nodes) find(form, `button[value="${node.id}"]`).disabled = node.state !== 'running';
});
