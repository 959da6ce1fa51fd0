// Says in one sentence what an entry of the audit log means. lokt-formats(5) describes the entries.
/** @import { Line } from './types.js' */

/** @type {Record<string, string>} */
const REFUSALS = {
	held: 'it is in use', timeout: 'the wait timed out', frozen: 'it is frozen', deadlock: 'waiting would deadlock',
	limit: 'a limit was reached', permission: 'permission was denied', cancelled: 'the wait was cancelled',
	superseded: 'a newer request replaced this one', declared: 'this user may not take it', slots: 'it has a different number of slots',
};
/** @type {Record<string, string>} */
const FILE_VERBS = { create: 'created', write: 'wrote to', remove: 'removed', rename: 'renamed', link: 'linked', change: 'changed the attributes of' };

/** True if a holder exited without closing its lock, which is normal. @param {Line} line */
export const exited = ({ event, reason }) => event === 'auto-prune' && (reason === 'exited' || reason === 'unknown');

/** @param {Line} line @param {string} node */
function fileWords({ event, path }, node) {
	// A write is logged up to a second late, and a file has no path once it is removed.
	if (!path) return `${node} ${FILE_VERBS[event]} a file that has since been removed`;
	// The leader usually writes the item changes of all nodes, so `node` may not be the one that got the user's request.
	if (path.startsWith('files/items/') && event === 'write') return `Item changes were saved (${node} wrote them for the cluster)`;
	if (path.startsWith('files/items/')) return `${node} ${FILE_VERBS[event]} a file of the item database`;
	if (path.startsWith('files/sessions/') && event === 'create') return `Someone logged in on ${node}`;
	if (path.startsWith('files/sessions/') && event === 'remove') return 'A login session ended';
	return `${node} ${FILE_VERBS[event]} ${path}`;
}

/** @param {Line} line @param {string} node The name of the entry's host. */
export function auditWords(line, node) {
	const { event, reason = '', detail } = line;
	const name = line.name ?? line.names?.join('+') ?? line.path ?? '';
	const end = line.exit ? `, and its command exited with ${line.exit}` : '';
	if (event in FILE_VERBS) return fileWords(line, node);
	switch (exited(line) ? 'release' : event) {
	case 'acquire': return `${node} took the lock ${name}`;
	case 'release': return `${node} released the lock ${name}${end}`;
	case 'renew': return `${node} renewed the lock ${name}`;
	case 'outcome': return `${node} reported the result of ${name}${end}`;
	case 'deny': return `${node} did not get the lock ${name}, because ${line.cooldown ? 'the job ran recently' : REFUSALS[reason] ?? reason}`;
	case 'force-break': return `${node} lost the lock ${name}, because it was released by force`;
	case 'stale-break': return `${node} lost the lock ${name}, because it expired`;
	case 'auto-prune': return `${node} lost the lock ${name}, because ${reason === 'gone' ? 'the session that held it ended' : 'its process ended'}`;
	case 'freeze': return `The lock ${name} was frozen${detail ? ` (${detail})` : ''}`;
	case 'unfreeze': return `The lock ${name} was unfrozen`;
	case 'thaw': return `The freeze on ${name} expired`;
	case 'cooldown-end': case 'cooldown-break': return `Scheduled runs of ${name} are no longer skipped`;
	case 'watch': return `Lokt now expects ${name} to succeed regularly`;
	case 'ack': return `The alert for ${name} was acknowledged`;
	case 'join': return `${node} joined the cluster`;
	// Unless the node left by itself, it may be healthy by now, and have a new session.
	case 'gone': return detail === 'left' ? `${node} left the cluster` : `An old session of ${node} ${detail === 'silent' ? 'timed out' : 'ended'}`;
	case 'forget': return 'The space of a removed file was freed';
	case 'settings': return 'The cluster’s settings were recorded';
	default: return [`${node} logged ${event}`, name, reason, detail].filter(Boolean).join(' · ');
	}
}
