// Draws the benchmark panel, with its settings, live graphs and results.
import { act, enable, onClick } from '../lib/action.js';
import { get, poll, post } from '../lib/api.js';
import { find, list, show, stamp } from '../lib/dom.js';
import { capital, count, duration, number } from '../lib/format.js';
import { Graph } from '../lib/graph.js';
import { cluster } from '../lib/live.js';
import { originOf } from '../lib/nodes.js';
import { drawer, inView } from '../lib/screen.js';

/**
 * @typedef {{ops_per_sec: number, write_mb_per_sec: number, read_mb_per_sec: number, latency_ms: ?Record<string, number>}} Tally
 * @typedef {{up_to_ms: ?number, count: number}} Bar
 * @typedef {Tally & {state: string, active: boolean, run: number, elapsed_secs: number, duration_secs: number, reads: number, writes: number,
 *   errors: number, unsent: number, recent?: Tally, histogram: Bar[], trouble: string, method: string, samples?: [number, number, ?number][]}} Run
 */

const panel = find(document, '#benchmark');
const form = find(panel, 'form');
const start = find(panel, 'button.start');
const stop = find(panel, 'button.stop');
const rates = new Graph(find(find(panel, '.rates'), 'canvas'), 'ops/s', ['good']);
const tails = new Graph(find(find(panel, '.tails'), 'canvas'), 'ms', ['warn']);
/** @type {Run | undefined} */
let shown;
/** @type {EventSource | undefined} */
let stream;
/** The rate and the P99 latency at each elapsed second, and how many of the server's samples are among them. @type {Map<number, (?number)[]>} */
const samples = new Map();
let fetched = 0;
/** When the run began, by performance.now(). It is unknown if this tab did not see the run in progress. @type {number | undefined} */
let began;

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

/** A browser has few connections to a server, so the stream is open only while a run is in view. */
function follow() {
	const url = shown?.active && cluster && inView(panel) ? `${originOf(cluster.nodes[cluster.node_id])}/_playground/events/benchmark` : undefined;
	if (url === stream?.url) return;
	stream?.close();
	stream = url ? new EventSource(url, { withCredentials: true }) : undefined;
	stream?.addEventListener('message', (event) => {
		const run = JSON.parse(event.data);
		if (run.run === shown?.run) receive(run);
	});
}

const showRun = drawer(panel, (/** @type {Run} */ run) => {
	enable(start, !run.active);
	enable(stop, run.active);
	show(panel, '.state', capital(run.state), run.active ? 'warn' : { finished: 'good', failed: 'bad' }[run.state] ?? '');
	find(panel, 'progress').value = run.elapsed_secs / run.duration_secs || 0;
	if (run.state === 'idle') return;
	showFigures(run);
	const sorted = [...samples].sort(([a], [b]) => a - b);
	const secs = run.active ? Math.min(run.duration_secs, Math.max(30, run.elapsed_secs)) : run.elapsed_secs;
	const from = began ?? -secs * 1000; // If the start is unknown, use negative times, so that no fault's mark shows.
	[rates, tails].forEach((graph, line) => graph.set(sorted.map(([time, values]) => ({ time: from + time * 1000, values: [values[line]] })),
		{ from, to: from + secs * 1000, labels: ['0 s', `${number(secs)} s`] }));
});

/** Shows a status, unless a newer one has overtaken it. @param {Run} run */
function receive(run) {
	const known = samples.size;
	for (const [time, ...values] of run.samples ?? []) samples.set(time, values);
	if (run.recent) samples.set(run.elapsed_secs, [run.recent.ops_per_sec, run.recent.latency_ms?.p99 ?? null]);
	const news = !shown || run.run !== shown.run || (shown.active && run.elapsed_secs >= shown.elapsed_secs);
	if (news) shown = run;
	// Each status arrives with some delay, so the earliest estimate of the start is the most accurate.
	if (run.active && run.elapsed_secs) began = Math.min(began ?? Infinity, performance.now() - run.elapsed_secs * 1000);
	if (shown && (news || samples.size > known)) showRun(shown);
	follow();
}

/** Asks for the samples that this tab may lack, so a late visitor sees the whole run. @returns {Promise<void>} */
async function load() {
	const run = await get(`/_playground/benchmark/status?from=${fetched}`);
	if (run.run !== shown?.run) {
		samples.clear();
		began = undefined;
		if (fetched) {
			fetched = 0;
			return load();
		}
	}
	fetched += run.samples.length;
	receive(run);
}

const refresh = poll(panel, 1500, load);
document.addEventListener('visibilitychange', follow);

form.onsubmit = (event) => {
	event.preventDefault();
	const plan = Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, name === 'type' ? value : Number(value)]));
	act(start, () => post('benchmark/start', plan).then(refresh), find(panel, '.rates'));
};
onClick(stop, () => post('benchmark/stop').then(refresh).then(() => 'Stopping the benchmark.'));
