// Finds a log entry at which the nodes' hashes can be compared. Each node reports only the hash of its newest entry, and
// a busy cluster is often sampled while an entry has reached some nodes but not all. Such a sample is left out.
/** @import { Status } from './types.js' */
import { healthy } from './nodes.js';

export class Comparison {
	/** The newest entry that all healthy nodes have reported together, or 0. */
	seq = 0;
	/** Each node's own hash of that entry, or null if the node reported another entry. @type {(?string)[]} */
	hashes = [];

	/** @param {Status} status */
	add({ nodes }) {
		const [first, ...others] = nodes.filter(healthy);
		if (!first || others.some((node) => node.seq !== first.seq)) return;
		this.seq = first.seq;
		this.hashes = nodes.map((node) => (node.seq === first.seq ? node.hash : null));
	}

	/** True if two nodes have different hashes for the entry. */
	get differs() {
		return new Set(this.hashes.filter(Boolean)).size > 1;
	}
}
