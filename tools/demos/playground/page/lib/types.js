// Declares the JSDoc types that several modules share.

/**
 * @typedef {object} Member One node of the cluster.
 * @property {number} id
 * @property {string} url
 * @property {string} host Its name in locks and in the audit log.
 * @property {'leader'|'follower'|'candidate'|'down'} role
 * @property {'healthy'|'unhealthy'|'desynced'} health
 * @property {'running'|'starting'|'killed'|'paused'|'partitioned'} state
 * @property {number} commit_index
 * @property {number} lag
 * @property {number} sync_percent
 * @property {number} seq The number of its newest audit line.
 * @property {?string} hash The hash of that line.
 * @property {string} [trouble]
 */

/**
 * @typedef {object} Status The cluster, as node `node_id` sees it.
 * @property {number} node_id
 * @property {?number} leader
 * @property {number} term
 * @property {number} commit_index
 * @property {boolean} quorum
 * @property {boolean} agree
 * @property {Member[]} nodes
 * @property {string} start_command
 */

/**
 * @typedef {{seq: number, ts: string, event: string, prev: string, h: string, host?: string, name?: string, names?: string[],
 *   path?: string, to?: string, reason?: string, detail?: string, exit?: number, cooldown?: number, text: string}} Line
 *   One entry of the audit log. `text` is its original JSON.
 * @typedef {{id: string, name: string, description: string, status: string, metadata: unknown, version: number,
 *   created_at: string, updated_at: string, replicated?: boolean}} Item
 * @typedef {{event: 'item'|'items'|'reconnect', serial: number, time: number, op?: string, id?: string, version?: number, count?: number,
 *   replicated?: boolean}} Change A change of an item, a sum of many, or a gap in the stream. `serial` counts them.
 */

/**
 * @typedef {object} Topics The messages that the feed sends to the tabs.
 * @property {Status} status
 * @property {null} offline No node answers.
 * @property {string} refused Why the node refuses this browser.
 * @property {{ops_per_sec: number, latency_ms: ?number}} stats
 * @property {Change[]} changes The newest, oldest first.
 * @property {{lines: Line[], received: number, skipped: number, broken: number}} audit The newest lines, and totals.
 */

export {};
