// The benchmark: its settings, live graphs and results.
import { act, onClick } from '../lib/action.js';
import { get, poll, post } from '../lib/api.js';
import { find, list, show, stamp } from '../lib/dom.js';
import { capital, count, duration, number } from '../lib/format.js';
import { Graph } from '../lib/graph.js';
import { cluster } from '../lib/live.js';
import { originOf } from '../lib/nodes.js';

/**
 * @typedef {{ops_per_sec: number, write_mb_per_sec: number, read_mb_per_sec: number, latency_ms: ?Record<string, number>}} Tally
 * @typedef {{up_to_ms: ?number, count: number}} Bar
 * @typedef {Tally & {state: string, active: boolean, run: number, elapsed_secs: number, duration_secs: number, reads: number, writes: number,
 *   errors: number, unsent: number, recent?: Tally, histogram: Bar[], trouble: string, method: string}} Run
 */

const panel = find(document, '#benchmark');
const form = find(panel, 'form');
const start = find(panel, 'button.start');
const stop = find(panel, 'button.stop');
const rates = new Graph(find(find(panel, '.rates'), 'canvas'), ['good']);
const tails = new Graph(find(find(panel, '.tails'), 'canvas'), ['warn']);
/** @type {Run | undefined} */
let shown;
/** @type {EventSource | undefined} */
let stream;

/** @param {Tally} tally @param {string} name */
const latency = (tally, name) => (tally.latency_ms ? duration(tally.latency_ms[name]) : '–');

/** @param {Bar[]} bars */
function showHistogram(bars) {
	const most = Math.max(1, ...bars.map((bar) => bar.count));
	list(find(panel, '.bars'), bars, (bar) => String(bar.up_to_ms), () => stamp(panel), (child, bar) => {
		show(child, 'span', String(bar.up_to_ms ?? 'more'));
		child.title = count(bar.count, 'request');
		find(child, 'i').style.height = `${bar.count && Math.max(2, 100 * bar.count / most)}px`;
	});
}

/** @param {Run} run */
function showFigures(run) {
	show(panel, '.rates b', number((run.recent ?? run).ops_per_sec));
	show(panel, '.tails b', latency(run.recent ?? run, 'p99'));
	show(panel, '.done', number(run.reads + run.writes));
	for (const name of ['avg', 'p50', 'p95', 'p99']) show(panel, `.${name}`, latency(run, name));
	show(panel, '.written', `${run.write_mb_per_sec.toFixed(2)} MB/s`);
	show(panel, '.read', `${run.read_mb_per_sec.toFixed(2)} MB/s`);
	show(panel, '.errors', number(run.errors) + (run.unsent ? ` (${number(run.unsent)} unsent)` : ''));
	show(panel, '.error', capital(run.trouble));
	show(panel, '.method', `Method: ${run.method}`);
	showHistogram(run.histogram);
}

/** A browser has few connections to a server, so the stream is open only while a visible tab shows a run. */
function follow() {
	const url = shown?.active && cluster && !document.hidden ? `${originOf(cluster.nodes[cluster.node_id])}/_playground/events/benchmark` : undefined;
	if (url === stream?.url) return;
	stream?.close();
	stream = url ? new EventSource(url, { withCredentials: true }) : undefined;
	stream?.addEventListener('message', (event) => {
		const run = JSON.parse(event.data);
		if (run.run === shown?.run) receive(run);
	});
}

/** Shows a status, unless a newer one has overtaken it. @param {Run} run */
function receive(run) {
	if (run.run !== shown?.run) for (const graph of [rates, tails]) graph.samples = [];
	else if (shown && (!shown.active || run.elapsed_secs < shown.elapsed_secs)) return;
	if (run.recent && run.elapsed_secs !== shown?.elapsed_secs) {
		rates.add([run.recent.ops_per_sec]);
		tails.add([run.recent.latency_ms?.p99 ?? null]);
	}
	shown = run;
	start.disabled = Boolean(run.active);
	stop.disabled = !run.active;
	show(panel, '.state', capital(run.state), run.active ? 'warn' : { finished: 'good', failed: 'bad' }[run.state] ?? '');
	find(panel, 'progress').value = run.elapsed_secs / run.duration_secs || 0;
	if (run.state !== 'idle') showFigures(run);
	follow();
}

const refresh = poll(panel, 1500, async () => receive(await get('/_playground/benchmark/status')));
document.addEventListener('visibilitychange', follow);

form.onsubmit = (event) => {
	event.preventDefault();
	const plan = Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, name === 'type' ? value : Number(value)]));
	act(start, () => post('benchmark/start', plan).then(refresh));
};
onClick(stop, () => post('benchmark/stop').then(refresh));
