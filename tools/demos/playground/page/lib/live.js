// Connects this browser tab to the worker in feed.js. It keeps the cluster's latest status, and lets the panels subscribe
// to updates.
/** @import { Status, Topics } from './types.js' */

const bus = new EventTarget();
/** The newest message of each topic that is not shown yet. A tab that is short of CPU time skips the others. @type {Map<string, any>} */
const pending = new Map();

/** The newest status. @type {Status | undefined} */
export let cluster;

/** Calls `receive` for each message on a topic. @template {keyof Topics} T @param {T} topic @param {(data: Topics[T]) => void} receive */
export function on(topic, receive) {
	bus.addEventListener(topic, (event) => receive(/** @type {CustomEvent} */ (event).detail));
}

/** The number of the node that has a host name. @param {string} [host] */
export const nodeOf = (host) => cluster?.nodes.find((node) => node.host === host)?.id;

function deliver() {
	for (const [topic, data] of pending) {
		if (topic === 'status') cluster = data;
		bus.dispatchEvent(new CustomEvent(topic, { detail: data }));
	}
	pending.clear();
}

/** Joins the feed. A browser without shared workers runs one feed for each tab. */
export function connect() {
	const shared = 'SharedWorker' in window;
	const name = shared ? 'feed' : `feed-${Math.random()}`;
	const channel = new BroadcastChannel(name);
	channel.onmessage = ({ data: { topic, data } }) => {
		if (pending.size === 0) setTimeout(deliver);
		pending.delete(topic); // Topics are delivered in the order of their newest messages.
		pending.set(topic, data);
	};
	new (shared ? SharedWorker : Worker)(new URL('feed.js', import.meta.url), { type: 'module', name });
	channel.postMessage({ topic: 'hello' });
}
