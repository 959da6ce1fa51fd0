// Sends API requests. By default they go to the node from which the worker in feed.js currently receives events.
import { cluster, on } from './live.js';
import { originOf } from './nodes.js';
import { inView, later } from './screen.js';

const READ_MS = 4000;
const CHANGE_MS = 20000;

/** A request failed. `status` is 0 if no answer came. */
export class ApiError extends Error {
	/** @param {string} message @param {number} status @param {string} [field] The member of the request that is at fault. */
	constructor(message, status, field) {
		super(message);
		this.status = status;
		this.field = field;
	}
}

/** Ends the reads that still wait for a node which the feed has left, unless they are meant for one node. */
let reads = new AbortController();
let followed = -1;
on('status', (status) => {
	if (status.node_id === followed) return;
	followed = status.node_id;
	reads.abort();
	reads = new AbortController();
});

/**
 * Returns the JSON of the answer, or throws an ApiError. It never resends a change, which may have happened.
 * @param {string} method
 * @param {string} path
 * @param {{body?: unknown, node?: number, version?: number}} [options] `version` becomes If-Match.
 * @returns {Promise<any>}
 */
export async function request(method, path, { body, node, version } = {}) {
	const origin = cluster ? originOf(cluster.nodes[node ?? cluster.node_id]) : location.origin;
	const moved = method === 'GET' && node === undefined ? reads.signal : undefined;
	const timeout = AbortSignal.timeout(method === 'GET' ? READ_MS : CHANGE_MS);
	const signal = moved ? AbortSignal.any([moved, timeout]) : timeout;
	const headers = new Headers(body ? { 'Content-Type': 'application/json' } : {});
	if (version) headers.set('If-Match', `"${version}"`);
	let response, answer;
	try {
		response = await fetch(origin + path, { method, headers, signal, credentials: 'include', cache: 'no-store', body: JSON.stringify(body) });
		answer = JSON.parse(await response.text() || '{}');
	} catch {
		if (moved?.aborted) return request(method, path);
		throw new ApiError(`The node at ${origin} did not answer. The request may still have taken effect, so check before you try again.`, 0);
	}
	if (!response.ok) throw new ApiError(answer.error ?? response.statusText, response.status, answer.field);
	return answer;
}

/** @param {string} path */
export const get = (path) => request('GET', path);

/** Runs an action of the playground. @param {string} action @param {object} [body] @param {number} [node] */
export const post = (action, body = {}, node) => request('POST', `/_playground/${action}`, { body, node });

/**
 * Keeps a panel fresh while it is in view, by one `load` at a time. Marks the panel as stale while loads fail.
 * Returns a function that loads at once.
 * @param {HTMLElement} panel @param {number|(() => number)} ms The pause between loads. @param {() => Promise<void>} load
 */
export function poll(panel, ms, load) {
	let failures = 0;
	let last = Promise.resolve();
	let queued = false;
	async function run() {
		queued = false;
		try {
			await load();
			failures = 0;
		} catch (error) {
			if (!(error instanceof ApiError)) reportError(error);
			failures++;
		}
		panel.toggleAttribute('data-stale', failures > 2);
	}
	function refresh() {
		if (!queued) last = last.then(run);
		queued = true;
		return last;
	}
	async function repeat() {
		await refresh();
		setTimeout(() => (inView(panel) ? repeat() : later(panel, repeat)), typeof ms === 'number' ? ms : ms());
	}
	repeat();
	return refresh;
}
