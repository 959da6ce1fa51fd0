// Shows the newest lines of the audit log.
/** @import { Line } from '../lib/types.js' */
import { find, list, make, show, tinted } from '../lib/dom.js';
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

/** A holder that exits without closing its lock is pruned too, which is normal. @param {Line} line */
function toneOf({ event, reason }) {
	return event === 'auto-prune' && (reason === 'exited' || reason === 'unknown') ? undefined : TONES[event];
}

/** JavaScript rounds integers above 2^53, such as times in ns. So they pass as strings that begin with NUL. @param {string} text */
function indented(text) {
	const quoted = text.replace(/([{,]"\w+":)(\d{16,})/g, '$1"\\u0000$2"');
	return JSON.stringify(JSON.parse(quoted), null, 1).replace(/"\\u0000(\d+)"/g, '$1');
}

/** @param {Line} line */
function row(line) {
	const id = nodeOf(line.host);
	const subject = [line.name ?? line.names?.join('+') ?? line.to ?? line.path, line.reason, line.detail].filter(Boolean).join(' · ');
	return make('li', { title: indented(line.text) },
		make('span', {}, `${line.seq}`),
		tinted(id, id === undefined ? line.host ?? '' : `node ${id}`),
		make('b', { 'data-tone': toneOf(line) }, line.event),
		make('span', {}, subject));
}

function render() {
	if (!held) list(find(panel, 'ol'), newest, (line) => line.h, row);
}

on('audit', ({ lines }) => {
	newest = lines.toReversed();
	later(panel, render);
});

find(panel, '.hold').onclick = () => {
	held = !held;
	show(panel, '.hold', held ? 'Follow' : 'Hold still');
	render();
};
