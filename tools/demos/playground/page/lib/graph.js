// Draws a line graph on a canvas. The graph covers either the last 30 seconds or a whole benchmark run. Dashed lines mark
// the faults and elections in that time.
import { number } from './format.js';
import { later } from './screen.js';

const SPAN_MS = 30000;
/** The height of a row of labels. There is one above the graph and one below. */
const LABEL_PX = 16;
/** The width of the scale's labels, which a mark's label keeps clear of. */
const SCALE_PX = 80;
const MARKS_KEPT = 100;

/** The value of a colour variable of style.css. @param {string} name */
export const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue(`--${name}`);

/** @type {{time: number, label: string, stroke: string}[]} */
const marks = [];

/** Marks this moment in all graphs. @param {string} label @param {string} name The CSS variable of the mark's colour. */
export function markGraphs(label, name) {
	if (marks.push({ time: performance.now(), label, stroke: colour(name) }) > MARKS_KEPT) marks.shift();
}

export class Graph {
	/** @type {{time: number, values: (?number)[]}[]} */
	samples = [];
	/** The value at the upper edge. */
	top = 10;
	/** The times at the left and right edges, by performance.now(), and their labels. */
	span = { from: 0, to: 1, labels: ['', ''] };

	/** @param {HTMLCanvasElement} canvas @param {string} unit @param {string[]} colours A variable's name for each line. */
	constructor(canvas, unit, colours) {
		this.canvas = canvas;
		this.unit = unit;
		this.pen = /** @type {CanvasRenderingContext2D} */ (canvas.getContext('2d'));
		this.colours = colours.map(colour);
		this.grid = colour('line');
		this.label = colour('dim');
		this.ground = colour('raised');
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
		this.set(samples, { from: time - SPAN_MS, to: time, labels: ['30 s ago', 'now'] });
	}

	/** Replaces all samples. @param {Graph['samples']} samples @param {Graph['span']} span */
	set(samples, span) {
		const peak = Math.max(10, ...samples.flatMap((sample) => sample.values.map(Number)));
		const step = 10 ** Math.floor(Math.log10(peak));
		Object.assign(this, { samples, span, top: Math.ceil(peak / step) * step });
		later(this.canvas, this.draw);
	}

	draw = () => {
		const { pen, span } = this;
		const width = this.canvas.width / devicePixelRatio;
		const height = this.canvas.height / devicePixelRatio - 2 * LABEL_PX;
		const xOf = (/** @type {number} */ time) => width * (time - span.from) / (span.to - span.from);
		pen.reset();
		pen.scale(devicePixelRatio, devicePixelRatio);
		pen.translate(0, LABEL_PX);
		pen.font = '11px sans-serif';
		pen.fillStyle = this.grid;
		for (const y of [0, height / 2, height]) pen.fillRect(0, y, width, 1);
		this.drawLines(xOf, height);
		const scale = [this.top, this.top / 2].map((value) => `${number(value)} ${this.unit}`);
		this.write(scale[0], 0, -4, 'left', this.label);
		this.write(scale[1], 0, height / 2 - 4, 'left', this.label);
		this.write(span.labels[0], 0, height + LABEL_PX - 2, 'left', this.label);
		this.write(span.labels[1], width, height + LABEL_PX - 2, 'right', this.label);
		const shown = marks.filter(({ time }) => time >= span.from && time <= span.to);
		this.drawMarks(shown, xOf, width, height);
		this.canvas.ariaDescription = [`0 to ${scale[0]}`, ...shown.map((mark) => mark.label)].join(', ');
	};

	/** @param {(time: number) => number} xOf @param {number} height */
	drawLines(xOf, height) {
		const { pen } = this;
		pen.lineWidth = 2;
		pen.lineJoin = 'round';
		this.colours.forEach((stroke, line) => {
			let joined = false;
			pen.beginPath();
			for (const { time, values: { [line]: value } } of this.samples) {
				if (value !== null) pen[joined ? 'lineTo' : 'moveTo'](xOf(time), height * (1 - value / this.top));
				joined = value !== null;
			}
			pen.strokeStyle = stroke;
			pen.stroke();
		});
	}

	/** The labels rotate through three rows, or they would overlap: an election follows a kill within a few pixels.
	 * @param {typeof marks} shown @param {(time: number) => number} xOf @param {number} width @param {number} height */
	drawMarks(shown, xOf, width, height) {
		for (const { time, stroke } of shown) {
			this.pen.fillStyle = stroke;
			for (let y = 0; y < height; y += 6) this.pen.fillRect(Math.min(width - 1, Math.round(xOf(time))), y, 1, 3);
		}
		for (const mark of shown) {
			const x = xOf(mark.time);
			const y = 12 * (1 + marks.indexOf(mark) % 3);
			if (x > width / 2) this.write(mark.label, x - 4, y, 'right', mark.stroke);
			else this.write(mark.label, Math.max(SCALE_PX, x + 4), y, 'left', mark.stroke);
		}
	}

	/** Writes text with an outline, so that it stays legible on a line.
	 * @param {string} text @param {number} x @param {number} y @param {CanvasTextAlign} textAlign @param {string} fillStyle */
	write(text, x, y, textAlign, fillStyle) {
		Object.assign(this.pen, { textAlign, fillStyle, strokeStyle: this.ground, lineWidth: 3 });
		this.pen.strokeText(text, x, y);
		this.pen.fillText(text, x, y);
	}
}
