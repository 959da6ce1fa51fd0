// Shows the newest entries of the audit log. Each is shown as a sentence, and a click on it reveals its JSON.
/** @import { Line } from '../lib/types.js' */
import { reveal } from '../lib/action.js';
import { auditWords, exited } from '../lib/audit-words.js';
import { find, list, make, show, tinted } from '../lib/dom.js';
import { capital, clock, number } from '../lib/format.js';
import { nodeOf, on } from '../lib/live.js';
import { later } from '../lib/screen.js';

/** @type {Record<string, string>} */
const TONES = {
	'acquire': 'good', 'join': 'good', 'freeze': 'warn', 'unfreeze': 'warn', 'thaw': 'warn',
	'deny': 'bad', 'gone': 'bad', 'force-break': 'bad', 'stale-break': 'bad', 'auto-prune': 'bad',
};

const panel = find(document, '#audit');
/** @type {Line[]} */
let newest = [];
let held = false;

/** Indents a JSON text. JSON.parse() would round integers above 2^53, such as times in ns. So long integers are first turned
 * into strings that begin with NUL, and turned back afterwards. @param {string} text */
function indented(text) {
	const quoted = text.replace(/([{,]"\w+":)(\d{16,})/g, '$1"\\u0000$2"');
	return JSON.stringify(JSON.parse(quoted), null, 1).replace(/"\\u0000(\d+)"/g, '$1');
}

/** @param {Line} line */
function row(line) {
	const id = nodeOf(line.host);
	const words = capital(auditWords(line, id === undefined ? line.host ?? 'Lokt' : `node ${id}`));
	const summary = make('summary', {},
		...words.split(/(^Node \d)/).map((part, index) => (index % 2 ? tinted(id, part) : part)),
		make('small', {},
			make('span', {}, `#${number(line.seq)}`),
			make('time', {}, clock(line.ts)),
			make('b', { 'data-tone': exited(line) ? undefined : TONES[line.event] }, line.event),
			make('span', {}, `hash ${line.h.slice(0, 8)}`)));
	const entry = make('li', {}, make('details', {}, summary, make('pre', {}, indented(line.text))));
	summary.onclick = () => {
		hold(true); // New entries would push this one away.
		reveal(entry);
	};
	return entry;
}

function render() {
	if (!held) list(find(panel, 'ol'), newest, (line) => line.h, row);
}

on('audit', ({ lines }) => {
	newest = lines.toReversed();
	later(panel, render);
});

/** @param {boolean} wanted */
function hold(wanted) {
	held = wanted;
	show(panel, '.hold', held ? 'Resume' : 'Pause');
	find(panel, '.hold').classList.toggle('primary', held);
	render();
}

find(panel, '.hold').onclick = () => hold(!held);
