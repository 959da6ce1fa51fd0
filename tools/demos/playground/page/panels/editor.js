// Runs the dialog that creates, changes and deletes a database item. It also shows the item's history, and its copy on
// each node.
/** @import { Item } from '../lib/types.js' */
import { act, onClick } from '../lib/action.js';
import { get, request } from '../lib/api.js';
import { find, make, show, tinted } from '../lib/dom.js';
import { capital, clock, versionOf } from '../lib/format.js';

const DELETED = 'Someone has deleted this item.';

const dialog = find(document, 'dialog#editor');
const name = find(dialog, 'input');
const description = find(dialog, 'textarea[name=description]');
const status = find(dialog, 'select');
const metadata = find(dialog, 'textarea[name=metadata]');
const fields = [name, description, status, metadata];
/** The version that the visitor edits, or null for a new item. @type {?Item} */
let current = null;
/** What the fields held before the visitor changed them. @type {string[]} */
let original = [];
/** One opening of the dialog. A reply may come after the next opening, and must leave that alone. A new item gets its `id` here,
 * so that saving it again after a lost reply makes no second item. */
let opening = { id: '', changed: () => {} };
let deleting = false;

/** Shows or clears a field's error. Returns true if there is none. @param {HTMLInputElement|HTMLTextAreaElement} field @param {string} error */
function mark(field, error) {
	field.ariaInvalid = error ? 'true' : null;
	show(dialog, `#${field.name}-error`, error);
	return !error;
}

const checkName = () => mark(name, name.value.trim() ? '' : 'The name is empty. Type at least one character.');
const typed = () => fields.map((field) => field.value);
/** Keeps the text of a number that overflows, so that the node refuses it. JSON.stringify() would send null.
 * @param {string} _key @param {unknown} value @param {any} [context] */
const keepOverflow = (_key, value, context) => (value === Infinity || value === -Infinity ? JSON.rawJSON(context.source) : value);
const readMetadata = () => JSON.parse(metadata.value.trim() || '{}', keepOverflow);

function checkMetadata() {
	try {
		readMetadata();
		return mark(metadata, '');
	} catch {
		return mark(metadata, 'The metadata is not JSON. Write it like {"colour": "red"}.');
	}
}

/** Turns the dialog of a deleted item into that of a new one, with the same text in all fields. */
function offerNew() {
	opening.id = newId();
	original = [];
	fill(null);
	show(dialog, '.refusal', `${DELETED} You can save these fields as a new item.`);
	show(dialog, '.save', 'Save as a new item');
}

/** Shows a failed request inside the dialog, which keeps what was typed. @param {typeof opening} asker @param {any} error */
function refuse(asker, error) {
	if (asker !== opening || !dialog.open) throw error.status === 404 ? new Error(DELETED) : error;
	if (error.status === 404) return offerNew();
	show(dialog, '.refusal', error.status === 412 ? 'Nothing was changed, because someone has saved a newer version. Load it, which keeps your changes, then try again.' : capital(error.message));
	find(dialog, '.reload').hidden = error.status !== 412;
}

/** Deletes the open item. It is no failure if somebody else has done that already. */
const remove = () => request('DELETE', `/api/items/${opening.id}`, { version: current?.version }).catch((error) => {
	if (error.status !== 404) throw error;
});

/** Fills a list from the item's `part` of the API. @param {Item} item @param {string} part @param {string} selector @param {(answer: any) => Node[]} render */
async function showPart(item, part, selector, render) {
	show(dialog, selector, 'Loading…');
	const children = await get(`/api/items/${item.id}/${part}`).then(render, (error) => [error.status === 404 ? DELETED : capital(error.message)]);
	if (item === current) find(dialog, selector).replaceChildren(...children);
}

/** @param {{nodes: {id: number, version: ?number}[]}} answer @param {Item} item */
const copies = ({ nodes }, item) => nodes.map(({ id, version }) => {
	if (!version) return tinted(id, `Node ${id}: no copy, or no answer`);
	return tinted(id, `Node ${id}: ${version === item.version ? versionOf(item) : `v${version}`}`);
});

/** @param {{versions: Item[]}} answer */
const history = ({ versions }) => versions.toSorted((a, b) => b.version - a.version).map((item) =>
	make('li', {}, [versionOf(item), clock(item.updated_at), item.name, item.status, item.description, JSON.stringify(item.metadata)].filter(Boolean).join(' · ')));

/** @param {?Pick<Item, 'name'|'description'|'status'|'metadata'>} item */
const textsOf = (item) => (item ? [item.name, item.description, item.status, JSON.stringify(item.metadata)] : ['', '', 'Draft', '{}']);

/** Shows a version of the item. The fields that the visitor has changed keep their text. @param {?Item} item */
function fill(item) {
	current = item;
	deleting = false;
	textsOf(item).forEach((text, index) => {
		const field = fields[index];
		const kept = field.value === original[index] ? undefined : field.value;
		field.value = text;
		original[index] = field.value; // A field may change line breaks.
		field.value = kept ?? text;
		show(dialog, `#${field.name}-clash`, '');
	});
	mark(name, '');
	mark(metadata, '');
	show(dialog, 'h2', item ? `Item ${item.id.slice(0, 8)}, version: ${versionOf(item)}` : 'New item');
	show(dialog, '.refusal', '');
	show(dialog, '.save', 'Save');
	show(dialog, '.delete', 'Delete');
	find(dialog, '.reload').hidden = true;
	find(dialog, '.stored').hidden = find(dialog, '.delete').hidden = !item;
	if (!item) return;
	showPart(item, 'replication', '.copies', (answer) => copies(answer, item));
	showPart(item, 'history', '.history', history);
}

/** Creates an item. If an earlier attempt has done so unnoticed, it updates that one.
 * @param {typeof opening} asker @param {Pick<Item, 'name'|'description'|'status'|'metadata'>} body @returns {Promise<Item>} */
async function create(asker, body) {
	try {
		return await request('POST', '/api/items', { body: { ...body, id: asker.id } });
	} catch (error) {
		if (/** @type {any} */ (error).status !== 409) throw error;
	}
	const [first] = (await get(`/api/items/${asker.id}/history`)).versions;
	if (textsOf(first).every((text, index) => text === textsOf(body)[index])) return first;
	return request('PUT', `/api/items/${asker.id}`, { body, version: first.version });
}

/** Awaits a change, and closes the dialog, unless the visitor has typed on since.
 * @param {Promise<Item>} change @param {string} message @param {boolean} [deletes] */
function finish(change, message, deletes) {
	const asker = opening;
	const sent = typed();
	return change.then((item) => {
		if (asker === opening && !deletes && typed().some((text, index) => text !== sent[index])) {
			original = sent;
			fill(item);
		} else if (asker === opening) {
			dialog.close();
		}
		asker.changed();
		return message;
	}, (error) => refuse(asker, error));
}

async function save() {
	if (!checkName()) return name.focus();
	if (!checkMetadata()) return metadata.focus();
	const body = { name: name.value, description: description.value, status: status.value, metadata: readMetadata() };
	return finish(current ? request('PUT', `/api/items/${current.id}`, { body, version: current.version }) : create(opening, body), `Saved ${body.name}`);
}

/** Loads the newer version. Below each field that both have changed, it shows what the other visitor has saved. */
function reload() {
	const asker = opening;
	return get(`/api/items/${asker.id}`).then((item) => {
		if (asker !== opening) return;
		const older = [...original];
		const marked = fields.map((field) => find(dialog, `#${field.name}-clash`).textContent);
		fill(item);
		const clashes = fields.filter((field, index) => (marked[index] || original[index] !== older[index]) && original[index] !== field.value);
		for (const field of clashes) {
			show(dialog, `#${field.name}-clash`, ['Someone else changed this too. Saving replaces their value: ', make('q', {}, original[fields.indexOf(field)])]);
		}
		(clashes[0] ?? name).focus();
	}, (error) => refuse(asker, error));
}

/** Browsers offer crypto.randomUUID() only on localhost or with TLS. */
const newId = () => [...crypto.getRandomValues(new Uint8Array(16))].map((byte) => byte.toString(16).padStart(2, '0')).join('');

/** Opens the dialog. @param {?Item} item Null for a new one. @param {() => void} changed Runs after a save or a delete. */
export function edit(item, changed) {
	opening = { id: item?.id ?? newId(), changed };
	original = typed();
	fill(item);
	for (const button of dialog.querySelectorAll('button')) button.ariaBusy = null;
	dialog.showModal();
}

name.oninput = checkName;
metadata.oninput = checkMetadata;
find(dialog, 'form').onsubmit = (event) => {
	event.preventDefault();
	act(find(dialog, '.save'), save);
};
find(dialog, '.cancel').onclick = () => dialog.close();
onClick(find(dialog, '.reload'), reload);
onClick(find(dialog, '.delete'), async () => {
	if (deleting) return finish(remove(), `Deleted ${current?.name}`, true);
	deleting = true;
	show(dialog, '.delete', 'Delete permanently');
});
