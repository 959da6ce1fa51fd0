// Lists the changes in the cluster's state, one sentence for each, newest first. It also marks the faults and
// elections in the graphs.
/** @import { Status } from '../lib/types.js' */
import { find, make } from '../lib/dom.js';
import { clock, count, duration } from '../lib/format.js';
import { markGraphs } from '../lib/graph.js';
import { on } from '../lib/live.js';
import { healthy } from '../lib/nodes.js';

const KEPT = 30;
/** @type {Record<string, string>} */
const FAULTS = { killed: 'killed', paused: 'paused', partitioned: 'cut off' };

const story = find(document, '#story');
/** The length of each absent node's log when it left. @type {Map<number, number>} */
const absent = new Map();
/** @type {Status | undefined} */
let before;
/** The term of the last leader, and when the page last saw it lead. */
let term = 0;
let ledAt = 0;

/** @param {string} tone @param {string} text */
function tell(tone, text) {
	story.prepend(make('li', { 'data-tone': tone }, make('time', {}, clock(Date.now())), text));
	story.children[KEPT]?.remove();
}

/** @param {Status} old @param {Status} status */
function tellNodes(old, status) {
	for (const node of status.nodes) {
		const left = absent.get(node.id);
		if (node.state in FAULTS && left === undefined) {
			absent.set(node.id, old.nodes[node.id].seq);
			tell('bad', `Node ${node.id}${old.leader === node.id ? ', the leader,' : ''} was ${FAULTS[node.state]}. Its locks, except for leases, are released within about 3 seconds.`);
			markGraphs(`Node ${node.id} ${FAULTS[node.state]}`, 'bad');
		} else if (left !== undefined && healthy(node) && status.agree) {
			absent.delete(node.id);
			tell('good', `Node ${node.id} is back${left && node.seq > left ? ` and caught up on ${count(node.seq - left, 'log entry', 'log entries')}` : ''}. Its log matches the others.`);
			markGraphs(`Node ${node.id} back`, 'dim');
		}
	}
	if (old.node_id !== status.node_id) tell('warn', `This page now gets its data from node ${status.node_id}. If you need to reload it, open ${status.nodes[status.node_id].url}.`);
}

/** @param {Status} status */
function tellLeader(status) {
	if (status.leader === null || status.nodes[status.leader].state !== 'running') return;
	if (term && status.term > term) {
		tell('good', `Node ${status.leader} was elected leader for term ${status.term} within ${duration(Date.now() - ledAt)}.`);
		markGraphs(`Node ${status.leader} elected`, 'text');
	}
	term = status.term;
	ledAt = Date.now();
}

on('status', (status) => {
	tellNodes(before ?? status, status);
	tellLeader(status);
	before = status;
});
