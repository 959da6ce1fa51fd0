// Lists the changes in the cluster's state, one sentence for each, newest first. It also marks the faults and
// elections in the graphs.
/** @import { Status } from '../lib/types.js' */
import { find, make } from '../lib/dom.js';
import { clock, count, duration } from '../lib/format.js';
import { markGraphs } from '../lib/graph.js';
import { on } from '../lib/live.js';
import { healthy, originOf } from '../lib/nodes.js';

const KEPT = 30;
/** @type {Record<string, string>} */
const FAULTS = { killed: 'killed', paused: 'paused', partitioned: 'cut off' };

const story = find(document, '#story');
/** The length of each absent node's log when it left. @type {Map<number, number>} */
const absent = new Map();
/** @type {Status | undefined} */
let before;
/** The term of the last leader, and the latest time at which its successor's election had not begun. */
let term = 0;
let ledAt = 0;
/** Where the story has last said that the page gets its data. */
let source = location.origin;
/** True from when no node answers until the cluster works again. The page cannot know what happened in between. */
let away = false;

/** @param {string} tone @param {string} text */
function tell(tone, text) {
	story.prepend(make('li', { 'data-tone': tone }, make('time', {}, clock(Date.now())), text));
	story.children[KEPT]?.remove();
}

/** Begins the story with the faults that the page has not seen happen, and so cannot date. @param {Status} status */
function tellEarlier(status) {
	absent.clear();
	for (const node of status.nodes.filter(({ state }) => state in FAULTS)) {
		absent.set(node.id, node.seq);
		tell('bad', `Node ${node.id} was already ${node.state === 'killed' ? 'down' : FAULTS[node.state]} when this page connected.`);
	}
}

/** @param {Status} old @param {Status} status */
function tellNodes(old, status) {
	for (const node of status.nodes) {
		const left = absent.get(node.id);
		if (node.state in FAULTS && node.state !== old.nodes[node.id].state) {
			const locks = left === undefined ? ' Its locks, except for leases, are released within about 3 seconds.' : '';
			absent.set(node.id, left ?? old.nodes[node.id].seq);
			tell('bad', `Node ${node.id}${old.leader === node.id ? ', the leader,' : ''} was ${FAULTS[node.state]}.${locks}`);
			markGraphs(`Node ${node.id} ${FAULTS[node.state]}`, 'bad');
		} else if (left !== undefined && healthy(node) && status.agree) {
			absent.delete(node.id);
			tell('good', `Node ${node.id} is back${left && node.seq > left ? ` and caught up on ${count(node.seq - left, 'log entry', 'log entries')}` : ''}. Its log matches the others.`);
			markGraphs(`Node ${node.id} back`, 'dim');
		}
	}
}

/** While the page's own node is healthy, the feed only passes through the others. @param {Status} status */
function tellSource({ nodes, node_id: id }) {
	const origin = originOf(nodes[id]);
	if (origin === source || nodes.some((node) => node.id !== id && originOf(node) === location.origin && healthy(node))) return;
	source = origin;
	tell('warn', `This page now gets its data from node ${id}. If you need to reload it, open ${nodes[id].url}.`);
}

/** @param {Status} status */
function tellLeader(status) {
	if (status.nodes.filter((node) => !(node.state in FAULTS)).length < 2) ledAt = Date.now(); // An election needs a majority.
	if (status.leader === null || status.nodes[status.leader].state !== 'running') return;
	if (term && status.term > term) {
		tell('good', `Node ${status.leader} was elected leader for term ${status.term} within ${duration(Date.now() - ledAt)}.`);
		markGraphs(`Node ${status.leader} elected`, 'text');
	}
	term = status.term;
	ledAt = Date.now();
}

/** Takes up the story again, once no node is starting any more. @param {Status} status */
function tellReturn(status) {
	if (!status.quorum || !status.nodes.every((node) => healthy(node) || node.state in FAULTS)) return;
	away = false;
	term = 0;
	before = undefined;
	tell('good', `The playground answers again, and node ${status.leader} is the leader.`);
}

on('offline', () => {
	if (!away) tell('bad', 'No node answers.');
	away = true;
});

on('status', (status) => {
	if (away) tellReturn(status);
	if (away) return;
	if (before) tellNodes(before, status);
	else tellEarlier(status);
	tellSource(status);
	tellLeader(status);
	before = status;
});
