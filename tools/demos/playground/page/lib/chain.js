// Keeps the newest lines of the audit log, and checks that each line contains the hash of the previous line.
/** @import { Line } from './types.js' */

const KEPT = 24;

export class Chain {
	/** @type {Line[]} */
	lines = [];
	received = 0;
	/** Lines that the stream left out because this browser was too far behind. */
	skipped = 0;
	/** Lines that do not follow from the line before. */
	broken = 0;

	/** @param {Line} line */
	add(line) {
		const last = this.lines.at(-1);
		if (last && line.seq > last.seq + 1) this.skipped += line.seq - last.seq - 1;
		else if (last && line.prev !== last.h) this.broken++;
		this.received++;
		if (this.lines.push(line) > KEPT) this.lines.shift();
	}
}
