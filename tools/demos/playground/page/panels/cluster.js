// Draws the cluster panel. It shows whether the nodes' audit logs agree, and a card for each node with buttons that inject
// faults. While the cards are out of view, a dock at the bottom of the window has the same buttons.
/** @import { Member, Status, Topics } from '../lib/types.js' */
import { enable, onClick } from '../lib/action.js';
import { post } from '../lib/api.js';
import { Comparison } from '../lib/comparison.js';
import { copyable } from '../lib/copy.js';
import { find, list, make, show, stamp } from '../lib/dom.js';
import { capital, count, number } from '../lib/format.js';
import { cluster, on } from '../lib/live.js';
import { answers, healthy, originOf } from '../lib/nodes.js';
import { drawer, later } from '../lib/screen.js';

const STATES = { starting: 'Starting', killed: 'Killed', paused: 'Paused', partitioned: 'Cut off' };
const TONES = { healthy: 'good', desynced: 'warn', unhealthy: 'bad' };
/** @type {Record<string, string>} */
const CURES = { killed: 'Restart', paused: 'Resume', partitioned: 'Rejoin' };
/** The dock is hidden while at least this share of the cards is in view. */
const CARDS_IN_VIEW = 0.95;

const panel = find(document, '#cluster');
const dock = find(document, '#dock');
let comparison = new Comparison();
/** @type {Topics['audit']} */
let audit = { lines: [], received: 0, skipped: 0, broken: 0 };

/** The tone, headline and explanation for a status. @param {Status} status */
function verdict(status) {
	const running = status.nodes.filter((node) => node.state === 'running');
	const missing = status.nodes.filter((node) => !healthy(node));
	if (running.length < 2) {
		return ['bad', 'No majority, so changes stop', 'A node on its own cannot know what the others did, so it grants no locks. All committed changes are safe on disk. Bring a node back to continue.'];
	}
	if (!status.quorum || status.leader === null) {
		return ['warn', 'Electing a leader…', 'Only a node that has every committed change can win the vote. New changes wait until there is a leader.'];
	}
	if (!status.agree || comparison.differs || missing.length > 1) {
		return ['warn', 'The nodes are comparing logs…', 'A node that is behind fetches the missing changes from the leader.'];
	}
	if (missing.length) {
		return ['warn', 'Two nodes agree. Nothing is lost.', `A change is committed once two nodes have saved it, so none was lost with node ${missing[0].id}. The other two are a majority, and keep working.`];
	}
	return ['good', 'All three nodes agree', 'Lokt’s locks are files, and each node has a copy of them all. A change is committed once two nodes have saved it. Kill any node, even the one that served this page.'];
}

/** @param {?Status} status Null if no node answers. */
function showVerdict(status) {
	const [tone, headline, explanation] = status ? verdict(status) : ['bad', 'No node answers', 'Start the playground again, and this page will reconnect.'];
	show(panel, '.verdict strong', headline, tone);
	show(panel, '.verdict p', [explanation, !status && cluster ? copyable(make('code', {}, cluster.start_command)) : '']);
}

/** Sends the action through another node, which survives to answer. @param {string} action @param {Member} node @param {Status} status */
async function control(action, node, status) {
	const other = status.nodes.find((each) => each.id !== node.id && answers(each));
	return (await post(`cluster/${action}/${node.id}`, {}, other?.id)).message;
}

/** @param {HTMLElement} card @param {Member} node @param {Status} status */
function showButtons(card, node, status) {
	const cure = CURES[node.state];
	const power = find(card, '.power');
	show(card, '.power', `${cure ?? 'Kill'} node ${node.id}`);
	power.className = `power ${cure ? 'primary' : 'danger'}`;
	onClick(power, () => control(cure ? 'restart' : 'kill', node, status));
	// While a node is paused, Kill takes the place of Cut off. In the place of Pause, a second click would kill the node.
	const paused = node.state === 'paused';
	const cut = find(card, 'button.partition');
	show(card, '.partition', paused ? 'Kill' : 'Cut off');
	cut.classList.toggle('danger', paused);
	cut.title = paused ? 'End the node’s processes' : 'Cut the network between this node and the others';
	for (const [button, action] of /** @type {const} */ ([[find(card, 'button.pause'), 'pause'], [cut, paused ? 'kill' : 'partition']])) {
		enable(button, node.state === 'running' || action === 'kill');
		button.ariaLabel = `${button.textContent} node ${node.id}`;
		onClick(button, () => control(action, node, status));
	}
}

/** @param {HTMLElement} card @param {Member} node @param {Status} status */
function showCard(card, node, status) {
	Object.assign(card.dataset, { node: node.id, role: node.role });
	card.classList.toggle('out', node.state in CURES);
	find(card, 'a').href = originOf(node);
	show(card, 'a', `Node ${node.id}`);
	show(card, '.role', capital(node.role));
	show(card, '.health', node.state === 'running' ? capital(node.health) : `${STATES[node.state]}, ${node.health}`, TONES[node.health]);
	find(card, '.health').title = node.trouble ?? '';
	show(card, '.commit', number(node.commit_index || null));
	show(card, '.entry', comparison.seq ? `Hash of entry ${number(comparison.seq)}` : 'Log hash');
	show(card, '.hash', comparison.hashes[node.id]?.slice(0, 8) || '–', comparison.differs ? 'bad' : healthy(node) ? 'good' : '');
	find(card, 'progress').value = node.sync_percent ?? 0;
	show(card, '.sync span', healthy(node) ? 'In sync' : [node.role === 'down' && 'Down', node.lag && `${number(node.lag)} behind`].filter(Boolean).join(', ') || 'Waiting');
	showButtons(card, node, status);
}

/** @param {HTMLElement} item @param {Member} node @param {Status} status */
function showDocked(item, node, status) {
	item.dataset.node = `${node.id}`;
	show(item, 'b', `Node ${node.id}`);
	show(item, '.standing', node.state === 'running' ? capital(node.role) : STATES[node.state], node.state in CURES ? 'bad' : node.role === 'leader' ? 'good' : '');
	showButtons(item, node, status);
}

const showDock = drawer(dock, (/** @type {Status} */ status) => {
	const [tone, headline] = verdict(status);
	show(dock, 'strong', headline, tone);
	list(find(dock, 'ul'), status.nodes, (node) => `${node.id}`, () => stamp(dock), (item, node) => showDocked(item, node, status));
});

/** Shows how many log entries this browser has checked. Entries arrive before the nodes report them, so those that are newer
 * than the entry on the cards are not counted yet. */
function showProof() {
	const { lines, received, skipped, broken } = audit;
	const checked = Math.max(0, received - Math.max(0, (lines.at(-1)?.seq ?? 0) - comparison.seq));
	const seen = `This browser has checked ${count(checked, 'log entry', 'log entries')}`;
	if (broken) show(panel, '.proof', `${seen}. The hash chain is broken in ${count(broken, 'place')}. Run "lokt audit verify" to find out where.`, 'bad');
	else if (skipped) show(panel, '.proof', `${seen}, and skipped ${number(skipped)} to keep up.`, '');
	else if (checked) show(panel, '.proof', `✓ ${seen}: none missing, none twice.`, 'good');
	else show(panel, '.proof', 'This browser checks that each new log entry follows the one before.', '');
}

const showCluster = drawer(panel, (/** @type {?Status} */ status) => {
	showVerdict(status);
	if (status) list(find(panel, '.nodes'), status.nodes, (node) => `${node.id}`, () => stamp(panel), (card, node) => showCard(card, node, status));
	showProof();
});

on('status', (status) => {
	const serving = status.nodes[status.node_id];
	const moved = originOf(serving) !== location.origin;
	show(document, '#serving', `${moved ? 'Moved to node' : 'Node'} ${serving.id} · ${capital(serving.role)}`, moved ? 'warn' : 'good');
	document.body.classList.remove('offline');
	comparison.add(status);
	showCluster(status);
	showDock(status);
});

on('offline', () => {
	show(document, '#serving', 'Offline', 'bad');
	document.body.classList.add('offline');
	comparison = new Comparison();
	showCluster(null);
});

on('audit', (newest) => {
	audit = newest;
	later(panel, showProof);
});

for (const parent of [panel, dock]) onClick(find(parent, '.election'), async () => (await post('cluster/force-election')).message);

// The margin leaves out the part of the window that the top bar covers.
new IntersectionObserver((entries) => {
	for (const { intersectionRatio } of entries) dock.hidden = intersectionRatio >= CARDS_IN_VIEW;
}, { rootMargin: '-56px 0px 0px', threshold: CARDS_IN_VIEW }).observe(find(panel, '.nodes'));
