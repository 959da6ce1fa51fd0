// Draws a line graph on a canvas. The graph covers either the last 30 seconds or a whole benchmark run.
import { number } from './format.js';
import { later } from './screen.js';

const SPAN_MS = 30000;
const LABEL_PX = 16;

/** The value of a colour variable of style.css. @param {string} name */
export const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);

export class Graph {
	/** @type {{time: number, values: (?number)[]}[]} */
	samples = [];
	/** The value at the upper edge. */
	top = 1;
	/** The times at the left and right edges, in ms, and their label. */
	span = { from: 0, to: 1, label: '' };

	/** @param {HTMLCanvasElement} canvas @param {string[]} colours A variable's name for each line. */
	constructor(canvas, colours) {
		this.canvas = canvas;
		this.pen = /** @type {CanvasRenderingContext2D} */ (canvas.getContext('2d'));
		this.colours = colours.map(colour);
		this.grid = colour('line');
		this.label = colour('dim');
		new ResizeObserver(() => {
			canvas.width = canvas.clientWidth * devicePixelRatio;
			canvas.height = canvas.clientHeight * devicePixelRatio;
			this.draw();
		}).observe(canvas);
	}

	/** Adds a value to each line. Null leaves a gap. @param {(?number)[]} values */
	add(values) {
		const time = performance.now();
		const samples = [...this.samples.filter((sample) => time - sample.time < SPAN_MS), { time, values }];
		this.set(samples, { from: time - SPAN_MS, to: time, label: 'last 30 s' });
	}

	/** Replaces all samples. @param {Graph['samples']} samples @param {Graph['span']} span */
	set(samples, span) {
		const peak = Math.max(5, ...samples.flatMap((sample) => sample.values.map(Number)));
		const step = 10 ** Math.floor(Math.log10(peak));
		Object.assign(this, { samples, span, top: Math.ceil(peak / step) * step });
		later(this.canvas, this.draw);
	}

	draw = () => {
		const { pen, span } = this;
		const width = this.canvas.width / devicePixelRatio;
		const height = this.canvas.height / devicePixelRatio - LABEL_PX - 2;
		pen.reset();
		pen.scale(devicePixelRatio, devicePixelRatio);
		pen.translate(0, LABEL_PX);
		pen.fillStyle = this.grid;
		for (const y of [0, height / 2, height]) pen.fillRect(0, y, width, 1);
		pen.fillStyle = this.label;
		pen.fillText(number(this.top), 0, -4);
		pen.textAlign = 'right';
		pen.fillText(span.label, width, -4);
		pen.lineWidth = 2;
		pen.lineJoin = 'round';
		this.colours.forEach((stroke, line) => {
			let joined = false;
			pen.beginPath();
			for (const { time, values: { [line]: value } } of this.samples) {
				if (value !== null) pen[joined ? 'lineTo' : 'moveTo'](width * (time - span.from) / (span.to - span.from), height * (1 - value / this.top));
				joined = value !== null;
			}
			pen.strokeStyle = stroke;
			pen.stroke();
		});
	};
}
