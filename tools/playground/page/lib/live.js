// The tab's end of the feed: the cluster's status, and subscriptions for the panels.
/** @import { Status, Topics } from './types.js' */

const bus = new EventTarget();

/** The newest status. @type {Status | undefined} */
export let cluster;

/** Calls `receive` for each message on a topic. @template {keyof Topics} T @param {T} topic @param {(data: Topics[T]) => void} receive */
export function on(topic, receive) {
	bus.addEventListener(topic, (event) => receive(/** @type {CustomEvent} */ (event).detail));
}

/** The number of the node that has a host name. @param {string} [host] */
export const nodeOf = (host) => cluster?.nodes.find((node) => node.host === host)?.id;

/** Joins the feed. A browser without shared workers runs one feed for each tab. */
export function connect() {
	const shared = 'SharedWorker' in window;
	const name = shared ? 'feed' : `feed-${Math.random()}`;
	const channel = new BroadcastChannel(name);
	channel.onmessage = ({ data: { topic, data } }) => {
		if (topic === 'status') cluster = data;
		bus.dispatchEvent(new CustomEvent(topic, { detail: data }));
	};
	new (shared ? SharedWorker : Worker)(new URL('feed.js', import.meta.url), { type: 'module', name });
	channel.postMessage({ topic: 'hello' });
}
