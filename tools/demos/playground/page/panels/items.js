// Draws the data explorer: a searchable, paged table of the database's items, and a list of the newest changes.
/** @import { Change, Item } from '../lib/types.js' */
import { enable, onClick } from '../lib/action.js';
import { get, poll } from '../lib/api.js';
import { find, list, make, show, stamp } from '../lib/dom.js';
import { capital, clock, count, number, versionOf } from '../lib/format.js';
import { on } from '../lib/live.js';
import { inView, later } from '../lib/screen.js';
import { edit } from './editor.js';

const PAGE = 8;
const SHOWN_CHANGES = 4;
/** A part of the id of each item of the benchmark. */
const BENCHMARK = 'be0c400-0000-4000-8000';

const panel = find(document, '#items');
const search = find(panel, 'input');
const filter = find(panel, 'select');
let offset = 0;
/** @type {Item[]} */
let shown = [];
/** The names of the items that the table has shown, by id. @type {Map<string|undefined, string>} */
const names = new Map();
/** @type {Change[]} */
let changes = [];
/** The table may lack a change. */
let outdated = true;

/** @param {Item} item */
const isReplicated = (item) => item.replicated || changes.some((change) => change.id === item.id && change.version === item.version && change.replicated);

/** @param {HTMLElement} row @param {boolean} [replicated] */
function showBadge(row, replicated) {
	show(row, '.badge', replicated ? 'replicated' : 'committed', replicated ? 'good' : 'warn');
	find(row, '.badge').title = replicated ? 'All three nodes have this version' : 'Two nodes have saved this version, but the third has not confirmed it yet';
}

/** @param {HTMLElement} row @param {Change} change */
function showChange(row, { op, id, version, count: total, replicated }) {
	const name = names.get(id) ?? (id?.includes(BENCHMARK) ? 'a benchmark item' : `item ${id?.slice(0, 8)}`);
	show(row, '.grow', op ? `${capital(op)}d ${name}${op === 'update' ? `, v${version}` : ''}` : `${count(total ?? 0, 'change')} (grouped)`);
	showBadge(row, replicated || shown.some((item) => item.id === id && item.version === version && item.replicated));
}

/** @param {HTMLElement} row @param {Item} item */
function showItem(row, item) {
	show(row, '.id', item.id.slice(0, 8));
	show(row, '.link', item.name);
	show(row, '.status', item.status);
	show(row, '.version', versionOf(item));
	showBadge(row, isReplicated(item));
	find(row, '.link').onclick = () => edit(item, refresh);
}

function render() {
	list(find(panel, 'tbody'), shown, (item) => item.id, () => stamp(panel), showItem);
	list(find(panel, '.changes'), changes.filter((change) => change.event !== 'reconnect').slice(-SHOWN_CHANGES).reverse(), (change) => `${change.serial}`,
		(change) => make('li', { class: 'row' }, make('time', {}, clock(change.time)), make('span', { class: 'grow' }), make('span', { class: 'badge' })), showChange);
}

/** @returns {Promise<void>} */
async function load() {
	const query = new URLSearchParams({ limit: `${PAGE}`, offset: `${offset}`, without: BENCHMARK });
	if (search.value) query.set('q', search.value);
	if (filter.value) query.set('status', filter.value);
	let none = search.value || filter.value ? 'No item matches.' : 'There are no items yet. Create one, and all three nodes store it.';
	/** @type {{items: Item[], total: number}} */
	const { items, total } = await get(`/api/items?${query}`).catch((error) => {
		if (error.status !== 400) throw error;
		none = capital(error.message);
		return { items: [], total: 0 };
	});
	if (offset && offset >= total) {
		offset = Math.max(0, Math.ceil(total / PAGE) - 1) * PAGE;
		return load();
	}
	shown = items;
	for (const item of items) names.set(item.id, item.name);
	render();
	show(panel, '.empty', total ? '' : none);
	show(panel, '.total', (total > PAGE ? `${number(offset + 1)} to ${number(offset + items.length)} of ` : '') + count(total, 'item'));
	enable(find(panel, '.previous'), offset > 0);
	enable(find(panel, '.next'), offset + PAGE < total);
}

// No event comes when a node confirms a change later, so a table with an unconfirmed item is loaded again.
const check = poll(panel, 1000, async () => {
	if (!outdated && shown.every(isReplicated)) return;
	outdated = false;
	await load().catch((error) => {
		outdated = true;
		throw error;
	});
});

function refresh() {
	outdated = true;
	return check();
}

on('offline', () => (outdated = true));
on('changes', (newest) => {
	const last = changes.at(-1)?.serial ?? 0;
	const fresh = newest.filter((change) => change.serial > last);
	changes = newest;
	outdated ||= fresh[0]?.serial > last + 1 || fresh.some((change) => !change.id?.includes(BENCHMARK));
	if (inView(panel) && fresh.some((change) => change.event === 'item')) check();
	later(panel, render);
});

/** @param {number} first */
function turnTo(first) {
	offset = Math.max(0, first);
	return refresh();
}

search.oninput = filter.onchange = () => turnTo(0);
onClick(find(panel, '.previous'), () => turnTo(offset - PAGE));
onClick(find(panel, '.next'), () => turnTo(offset + PAGE));
onClick(find(panel, '.refresh'), async () => {
	await load();
	return 'The items are up to date.';
});
find(panel, '.new').onclick = () => edit(null, () => {
	search.value = filter.value = '';
	turnTo(0);
});
