// The data explorer: a searchable table of items, a page at a time.
/** @import { Item } from '../lib/types.js' */
import { onClick } from '../lib/action.js';
import { get, poll } from '../lib/api.js';
import { find, list, show, stamp } from '../lib/dom.js';
import { count, number } from '../lib/format.js';
import { edit } from './editor.js';

const PAGE = 8;

const panel = find(document, '#items');
const search = find(panel, 'input');
const filter = find(panel, 'select');
let offset = 0;

/** @param {HTMLElement} row @param {Item} item */
function showItem(row, item) {
	show(row, '.id', item.id.slice(0, 8));
	show(row, '.link', item.name);
	show(row, '.status', item.status);
	show(row, '.version', `v${item.version}`);
	show(row, '.badge', item.replicated ? 'replicated' : 'committed', item.replicated ? 'good' : 'warn');
	find(row, '.badge').title = item.replicated ? 'All three nodes have this version' : 'Safe on a majority; one node has not confirmed this version';
	find(row, '.link').onclick = () => edit(item, refresh);
}

/** @returns {Promise<void>} */
async function load() {
	const query = new URLSearchParams({ limit: `${PAGE}`, offset: `${offset}` });
	if (search.value) query.set('q', search.value);
	if (filter.value) query.set('status', filter.value);
	/** @type {{items: Item[], total: number}} */
	const { items, total } = await get(`/api/items?${query}`);
	if (offset && offset >= total) {
		offset = Math.max(0, Math.ceil(total / PAGE) - 1) * PAGE;
		return load();
	}
	list(find(panel, 'tbody'), items, (item) => item.id, () => stamp(panel), showItem);
	const none = search.value || filter.value ? 'No item matches.' : 'No items yet. Create one: it is stored on all three nodes.';
	show(panel, '.empty', total ? '' : none);
	show(panel, '.total', (total > PAGE ? `${number(offset + 1)} to ${number(offset + items.length)} of ` : '') + count(total, 'item'));
	find(panel, 'button.previous').disabled = offset === 0;
	find(panel, 'button.next').disabled = offset + PAGE >= total;
}

const refresh = poll(panel, 1000, load);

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
	return 'The items are up to date';
});
find(panel, '.new').onclick = () => edit(null, () => {
	search.value = filter.value = '';
	turnTo(0);
});
