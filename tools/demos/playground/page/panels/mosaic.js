// Draws the picture of the mosaic demo on a canvas, with one pixel for each tile.
import { onClick } from '../lib/action.js';
import { get, poll, post } from '../lib/api.js';
import { find, show, tinted } from '../lib/dom.js';
import { capital, number } from '../lib/format.js';
import { colour } from '../lib/graph.js';
import { cluster } from '../lib/live.js';

/**
 * @typedef {{x: number, y: number, node: number, rgb: string}} Tile
 * @typedef {{run: unknown, state: keyof typeof STATES, verdict: ?string, columns: number, rows: number, painted: number,
 *   total: number, by_node: number[], next: number, tiles: Tile[]}} Mosaic
 */

const STATES = {
	idle: ['Not started', ''], painting: ['Painting', 'warn'], verified: ['Verified', 'good'],
	failed: ['Failed', 'bad'], stopped: ['Stopped', ''],
};
const STALL_MS = 1500;
/** The picture that the page asks for. It fills the panel. */
const SIZE = { columns: 32, rows: 26 };

const panel = find(document, '#mosaic');
const canvas = find(panel, 'canvas');
const pen = /** @type {CanvasRenderingContext2D} */ (canvas.getContext('2d'));
const byNode = find(panel, 'input');
const nodeColours = ['node-0', 'node-1', 'node-2'].map(colour);
/** @type {Tile[]} */
let tiles = [];
/** @type {Mosaic | undefined} */
let shown;
let advancedAt = 0;

/** @param {Tile} tile */
function paint(tile) {
	pen.fillStyle = byNode.checked ? nodeColours[tile.node] : `rgb(${[...atob(tile.rgb.slice(0, 4))].map((byte) => byte.charCodeAt(0))})`;
	pen.fillRect(tile.x, tile.y, 1, 1);
}

/** Draws an empty chequered board. @param {Mosaic} mosaic */
function clear(mosaic) {
	tiles = [];
	const { columns, rows } = mosaic.state === 'idle' ? SIZE : mosaic;
	canvas.width = columns;
	canvas.height = rows;
	pen.fillStyle = colour('page');
	pen.fillRect(0, 0, columns, rows);
	pen.fillStyle = colour('panel');
	for (let y = 0; y < canvas.height; y++) {
		for (let x = y % 2; x < canvas.width; x += 2) pen.fillRect(x, y, 1, 1);
	}
}

/** Says what a run in progress is waiting for, or returns ''. @param {Mosaic} mosaic */
function obstacle(mosaic) {
	const nodes = cluster?.nodes ?? [];
	const majority = nodes.filter((node) => node.state === 'running').length >= 2;
	const complete = mosaic.painted === mosaic.total;
	// The check waits for every worker, but a node that was paused before the run began has none.
	const paused = nodes.filter(({ id, state }) => state === 'paused' && (mosaic.by_node[id] || complete || !majority)).map(({ id }) => id);
	if (paused.length > 1) return `Nodes ${paused.join(' and ')} are paused. The picture is verified once you resume them.`;
	// Without a majority, killing the node would not let the painting go on.
	if (paused.length) return `Node ${paused[0]} is paused. The picture is verified once you ${majority ? 'resume or kill' : 'resume'} it.`;
	if (Date.now() - advancedAt <= STALL_MS) return '';
	if (complete) return 'All tiles are painted. The picture is verified once the last worker has ended.';
	if (!majority) return 'The workers are waiting, because a node on its own grants no locks. Bring a node back to continue.';
	return 'The workers are waiting. Either the lock is frozen, or a failed node holds it for about 3 seconds more.';
}

/** @param {Mosaic} mosaic */
function showProgress(mosaic) {
	const painting = mosaic.state === 'painting';
	if (!painting || mosaic.tiles.length || !mosaic.painted) advancedAt = Date.now();
	const [state, tone] = STATES[mosaic.state];
	show(panel, '.state', state, tone);
	show(panel, '.paint', painting ? 'Stop painting' : 'Paint the mosaic');
	find(panel, '.paint').classList.toggle('primary', !painting);
	find(panel, 'progress').value = mosaic.painted / mosaic.total || 0;
	show(panel, '.count', mosaic.state !== 'idle' ? `${number(mosaic.painted)} of ${number(mosaic.total)} tiles` : '');
	show(panel, '.painters', mosaic.by_node.map((painted, id) => tinted(id, `Node ${id}: ${number(painted)}`)));
	show(panel, '.result', painting ? obstacle(mosaic) : capital(mosaic.verdict ?? ''), painting ? 'warn' : '');
}

const refresh = poll(panel, () => (shown?.state === 'painting' ? 250 : 1500), async () => {
	/** @type {Mosaic} */
	let mosaic = await get(`/_playground/mosaic?from=${shown?.next ?? 0}`);
	if (!shown || mosaic.run !== shown.run || mosaic.columns !== shown.columns) {
		if (shown?.next) mosaic = await get('/_playground/mosaic?from=0');
		clear(mosaic);
	}
	shown = mosaic;
	tiles.push(...mosaic.tiles);
	mosaic.tiles.forEach(paint);
	showProgress(mosaic);
});

byNode.onchange = () => tiles.forEach(paint);
onClick(find(panel, '.paint'), async () => {
	const stopping = shown?.state === 'painting';
	const { message } = await (stopping ? post('mosaic/stop') : post('mosaic/start', SIZE));
	await refresh();
	return stopping ? message : '';
}, find(panel, '.result'));
