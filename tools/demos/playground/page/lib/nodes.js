// Provides helpers that tell a node's URL and health. Both the page and the worker in feed.js use them.
/** @import { Member } from './types.js' */

/** The node's origin, under the host name by which the page was opened. @param {Member} node */
export function originOf(node) {
	const url = new URL(node.url);
	url.hostname = location.hostname;
	return url.origin;
}

/** True if the node's web server should answer. @param {Member} node */
export const answers = (node) => node.state === 'running' || node.state === 'partitioned';

/** True if the node takes part in the cluster and is up to date. @param {Member} node */
export const healthy = (node) => node.state === 'running' && node.health === 'healthy';
