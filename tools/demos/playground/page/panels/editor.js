// Runs the dialog that creates, changes and deletes a database item. It also shows the item's history, and its copy on
// each node.
/** @import { Item } from '../lib/types.js' */
import { act, onClick } from '../lib/action.js';
import { get, request } from '../lib/api.js';
import { find, make, show, tinted } from '../lib/dom.js';
import { capital, clock } from '../lib/format.js';

const dialog = find(document, 'dialog#editor');
const name = find(dialog, 'input');
const description = find(dialog, 'textarea[name=description]');
const status = find(dialog, 'select');
const metadata = find(dialog, 'textarea[name=metadata]');
/** @type {?Item} */
let current = null;
let changed = () => {};
let deleting = false;

/** Shows or clears a field's error. Returns true if there is none. @param {HTMLInputElement|HTMLTextAreaElement} field @param {string} error */
function mark(field, error) {
	field.ariaInvalid = error ? 'true' : null;
	show(dialog, `#${field.name}-error`, error);
	return !error;
}

const checkName = () => mark(name, name.value.trim() ? '' : 'The name is empty. Type at least one character.');
const readMetadata = () => JSON.parse(metadata.value.trim() || '{}');

function checkMetadata() {
	try {
		readMetadata();
		return mark(metadata, '');
	} catch {
		return mark(metadata, 'The metadata is not JSON. Write it like {"colour": "red"}.');
	}
}

/** Shows a failed request inside the dialog, which keeps what was typed. @param {any} error */
function refuse(error) {
	if (!dialog.open) throw error;
	show(dialog, '.refusal', error.status === 412 ? 'Nothing was changed, because someone has saved a newer version. Load it, then try again.' : capital(error.message));
	find(dialog, '.reload').hidden = error.status !== 412;
}

/** Fills a list from the item's `part` of the API. @param {Item} item @param {string} part @param {string} selector @param {(answer: any) => Node[]} render */
async function showPart(item, part, selector, render) {
	show(dialog, selector, 'Loading…');
	const children = await get(`/api/items/${item.id}/${part}`).then(render, (error) => [capital(error.message)]);
	if (item === current) find(dialog, selector).replaceChildren(...children);
}

/** @param {{nodes: {id: number, version: ?number}[]}} answer */
const copies = ({ nodes }) => nodes.map(({ id, version }) => tinted(id, `Node ${id}: ${version ? `v${version}` : 'no copy, or no answer'}`));

/** @param {{versions: Item[]}} answer */
const history = ({ versions }) => versions.toSorted((a, b) => b.version - a.version).map((item) =>
	make('li', {}, [`v${item.version}`, clock(item.updated_at), item.name, item.status, item.description].filter(Boolean).join(' · ')));

/** @param {?Item} item */
function fill(item) {
	current = item;
	deleting = false;
	name.value = item?.name ?? '';
	description.value = item?.description ?? '';
	status.value = item?.status ?? 'Draft';
	metadata.value = item ? JSON.stringify(item.metadata) : '{}';
	mark(name, '');
	mark(metadata, '');
	show(dialog, 'h2', item ? `Item ${item.id.slice(0, 8)}, version ${item.version}` : 'New item');
	show(dialog, '.refusal', '');
	show(dialog, '.delete', 'Delete');
	find(dialog, '.reload').hidden = true;
	find(dialog, '.stored').hidden = find(dialog, '.delete').hidden = !item;
	name.focus();
	if (!item) return;
	showPart(item, 'replication', '.copies', copies);
	showPart(item, 'history', '.history', history);
}

/** @param {string} method @param {string} message @param {object} [body] */
function send(method, message, body) {
	return request(method, current ? `/api/items/${current.id}` : '/api/items', { body, version: current?.version }).then(() => {
		dialog.close();
		changed();
		return message;
	}, refuse);
}

async function save() {
	if (!checkName()) return name.focus();
	if (!checkMetadata()) return metadata.focus();
	const body = { name: name.value, description: description.value, status: status.value, metadata: readMetadata() };
	return send(current ? 'PUT' : 'POST', `Saved ${body.name}`, body);
}

/** Opens the dialog. @param {?Item} item Null for a new one. @param {() => void} onChange Runs after a save or a delete. */
export function edit(item, onChange) {
	changed = onChange;
	fill(item);
	dialog.showModal();
}

name.oninput = checkName;
metadata.oninput = checkMetadata;
find(dialog, 'form').onsubmit = (event) => {
	event.preventDefault();
	act(find(dialog, '.save'), save);
};
find(dialog, '.cancel').onclick = () => dialog.close();
onClick(find(dialog, '.reload'), () => get(`/api/items/${current?.id}`).then(fill, refuse));
onClick(find(dialog, '.delete'), async () => {
	if (deleting) return send('DELETE', `Deleted ${current?.name}`);
	deleting = true;
	show(dialog, '.delete', 'Delete permanently');
});
