// Formats numbers and times for display.

const whole = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });

/** @param {?number} value */
export const number = (value) => (typeof value === 'number' ? whole.format(value) : '–');

/** @param {number} value @param {string} noun @param {string} [plural] */
export const count = (value, noun, plural = `${noun}s`) => `${number(value)} ${value === 1 ? noun : plural}`;

/** @param {number} value */
export const bytes = (value) => (value < 1e6 ? `${number(value / 1e3)} kB` : `${(value / 1e6).toFixed(1)} MB`);

/** @param {number} ms */
export const duration = (ms) => (ms < 1000 ? `${ms.toFixed(ms < 10 ? 1 : 0)} ms` : `${(ms / 1000).toFixed(1)} s`);

/** The local time of day. @param {string|number} time */
export const clock = (time) => new Date(time).toTimeString().slice(0, 8);

/** Names an item's version. The first has no number, because an item whose id the page chose starts above all deleted versions.
 * @param {import('./types.js').Item} item */
export const versionOf = (item) => (item.updated_at === item.created_at ? 'first' : `v${item.version}`);

/** @param {string} text */
export const capital = (text) => text.charAt(0).toUpperCase() + text.slice(1);
