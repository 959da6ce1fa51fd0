// Draws the replication panel, which shows the cluster's rates, each node's lag, one node's disk use, and etcd's snapshots.
import { onClick } from '../lib/action.js';
import { get, poll, post } from '../lib/api.js';
import { find, make, show } from '../lib/dom.js';
import { bytes, clock, count, duration, number } from '../lib/format.js';
import { Graph } from '../lib/graph.js';
import { cluster, on } from '../lib/live.js';
import { drawer } from '../lib/screen.js';

const panel = find(document, '#replication');

/** Returns a function that shows a value as text, bar and graph. @param {HTMLElement} figure @param {string} unit @param {(value: number) => string} format */
function gauge(figure, unit, format) {
	const graph = new Graph(find(figure, 'canvas'), unit, ['good']);
	const showValue = drawer(panel, (/** @type {?number} */ value) => {
		show(figure, 'b', value === null ? '–' : format(value));
		find(figure, 'progress').value = (value ?? 0) / graph.top;
	});
	return (/** @type {?number} */ value = null) => {
		graph.add([value]);
		showValue(value);
	};
}

const showOps = gauge(find(panel, '.ops'), 'ops/s', number);
const showLatency = gauge(find(panel, '.latency'), 'ms', duration);
const lag = new Graph(find(find(panel, '.lag'), 'canvas'), 'commits', ['node-0', 'node-1', 'node-2']);

on('stats', (stats) => {
	showOps(stats.ops_per_sec);
	showLatency(stats.latency_ms);
});

on('status', (status) => lag.add(status.nodes.map((node) => node.lag ?? null)));
on('status', drawer(panel, (status) => {
	show(panel, '.lag b', status.nodes.map((node) => make('span', { 'data-node': node.id }, `Node ${node.id}: `, make('span', {}, number(node.lag)))));
	show(panel, '.term', number(status.term));
	show(panel, '.commit', number(status.commit_index));
}));

const refresh = poll(panel, 3000, async () => {
	const { nodes, snapshots } = await get('/_playground/cluster/wal-stats');
	const node = nodes[cluster?.node_id ?? 0];
	const last = snapshots.at(-1);
	show(panel, '.wal', `${bytes(node.wal_bytes)} in ${count(node.wal_files, 'file')}`);
	show(panel, '.db', bytes(node.db_bytes));
	show(panel, '.snapshots', last
		? `${count(snapshots.length, 'snapshot')}. The newest was taken at ${clock(last.ts)}, at revision ${number(last.revision)}. It has ${bytes(last.bytes)}, and took ${duration(last.took_ms)}.`
		: 'No snapshot yet. A snapshot saves all of the cluster’s data in one file.');
});

onClick(find(panel, '.snapshot'), async () => {
	const { message } = await post('cluster/snapshot');
	await refresh();
	return message;
});
