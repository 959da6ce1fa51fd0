// A line graph of the last 30 seconds on a canvas.
import { number } from './format.js';

const SPAN_MS = 30000;
const LABEL_PX = 16;

/** The value of a colour variable of style.css. @param {string} name */
export const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);

export class Graph {
	/** @type {{time: number, values: (?number)[]}[]} */
	samples = [];
	/** The value at the upper edge. */
	top = 1;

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
		this.samples = [...this.samples.filter((sample) => time - sample.time < SPAN_MS), { time, values }];
		const peak = Math.max(5, ...this.samples.flatMap((sample) => sample.values.map(Number)));
		const step = 10 ** Math.floor(Math.log10(peak));
		this.top = Math.ceil(peak / step) * step;
		if (!document.hidden) this.draw();
	}

	draw() {
		const { pen } = this;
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
		pen.fillText('last 30 s', width, -4);
		pen.lineWidth = 2;
		pen.lineJoin = 'round';
		const now = performance.now();
		this.colours.forEach((stroke, line) => {
			let joined = false;
			pen.beginPath();
			for (const { time, values: { [line]: value } } of this.samples) {
				if (value !== null) pen[joined ? 'lineTo' : 'moveTo'](width * (1 - (now - time) / SPAN_MS), height * (1 - value / this.top));
				joined = value !== null;
			}
			pen.strokeStyle = stroke;
			pen.stroke();
		});
	}
}
