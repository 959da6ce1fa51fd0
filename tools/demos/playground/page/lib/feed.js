// Runs as a web worker that receives the cluster's events for all tabs of one origin, and sends the tabs a few
// summaries a second. If the node that it listens to fails, it switches to another. Tabs cannot have event streams of
// their own, because a browser opens only six connections to a server.
/** @import { Change, Status, Topics } from './types.js' */
import { Chain } from './chain.js';
import { answers, healthy, originOf } from './nodes.js';

const PROBE_MS = 400;
const PATIENCE_MS = 1500;
const BATCH_MS = 400;
const CHANGES_KEPT = 40;

const tabs = new BroadcastChannel(self.name);
/** @type {Map<string, EventSource>} */
const streams = new Map();
/** When each origin last failed to answer. @type {Map<string, number>} */
const failed = new Map();
let origins = [location.origin];
let origin = location.origin;
let failures = 0;
let chain = new Chain();
let reported = -1;
/** @type {Change[]} */
let changes = [];
let serial = Date.now();
let reportedSerial = 0;
/** When the stream of the status last showed that its node is alive. */
let heardAt = 0;

/** @template {keyof Topics} T @param {T} topic @param {Topics[T]} data */
function publish(topic, data) {
	tabs.postMessage({ topic, data });
}

/** Opens a stream unless it is open. @param {string} name @param {(data: any, text: string) => void} receive @param {number} [after] */
function follow(name, receive, after) {
	if (streams.has(name)) return;
	const stream = new EventSource(`${origin}/_playground/events/${name}${after ? `?last_event_id=${after}` : ''}`, { withCredentials: true });
	stream.onmessage = (event) => receive(JSON.parse(event.data), event.data);
	if (name === 'replication') stream.onopen = () => onChange({ event: 'reconnect' }); // Changes of items are not resumed.
	stream.onerror = () => {
		stream.close();
		streams.delete(name);
	};
	streams.set(name, stream);
}

/** @param {string} next */
function moveTo(next) {
	for (const stream of streams.values()) stream.close();
	streams.clear();
	origin = next;
	heardAt = 0;
}

/** Publishes a status, and moves if a better node exists. The page's own node is the best. @param {Status} status */
function onStatus(status) {
	origins = status.nodes.map(originOf);
	publish('status', status);
	const usable = status.nodes.filter((node) => answers(node) && Date.now() - (failed.get(originOf(node)) ?? 0) > 2 * PATIENCE_MS);
	const running = usable.filter((node) => node.state === 'running').map(originOf);
	const best = usable.filter(healthy).map(originOf);
	let next = origin;
	if (best.includes(location.origin)) next = location.origin;
	else if (!running.includes(origin)) next = best[0] ?? running[0] ?? origin;
	else if (status.nodes[status.node_id].health === 'unhealthy') next = best[0] ?? origin;
	if (next !== origin) moveTo(next);
}

/** @param {any} event */
function onChange(event) {
	changes = [...changes.slice(1 - CHANGES_KEPT), { ...event, serial: ++serial, time: Date.now() }];
}

/** @param {any} event @param {string} text */
function onReplication(event, text) {
	if (event.event === 'stats') publish('stats', event);
	else if (event.seq) chain.add({ ...event, text });
	else if (event.event === 'item' || event.event === 'items') onChange(event);
}

function openStreams() {
	follow('replication', onReplication, chain.lines.at(-1)?.seq);
	// The feeds of all three origins may meet on one node. Guests rely on the probe, which leaves connections for clicks.
	if (origin === location.origin) {
		let received = 0;
		follow('cluster', (status) => {
			if (received++ === 0) return; // The first may be older than the probe's, and would move the feed back.
			heardAt = Date.now();
			onStatus(status);
		});
	}
}

/** Asks for the status, unless it has just come. The streams of a paused node stay open, so only a request shows that it hangs. */
async function probe() {
	const asked = origin;
	if (streams.size === 2 && Date.now() - heardAt < PROBE_MS) {
		setTimeout(probe, PROBE_MS);
		return;
	}
	try {
		const response = await fetch(`${asked}/_playground/cluster/status`, { credentials: 'include', signal: AbortSignal.timeout(PATIENCE_MS) });
		const status = await response.json();
		if ([401, 403, 429].includes(response.status)) { // The node is alive, and the others have the same rules.
			publish('refused', status.error);
			setTimeout(probe, PROBE_MS);
			return;
		}
		if (!response.ok) throw new Error(status.error);
		failures = 0;
		if (asked === origin) onStatus(status);
		openStreams();
	} catch {
		failed.set(asked, Date.now());
		if (asked === origin) moveTo(origins[(origins.indexOf(asked) + 1) % origins.length]);
		if (++failures >= origins.length) {
			chain = new Chain(); // The next playground on these ports may have another log.
			publish('offline', null);
		}
	}
	setTimeout(probe, failures === 1 ? 0 : PROBE_MS);
}

// A new tab says hello, and gets the audit lines and the changes with the next batch.
tabs.onmessage = () => (reported = reportedSerial = -1);
setInterval(() => {
	if (reported !== chain.received) publish('audit', chain);
	if (reportedSerial !== serial) publish('changes', changes);
	reported = chain.received;
	reportedSerial = serial;
}, BATCH_MS);
probe();
