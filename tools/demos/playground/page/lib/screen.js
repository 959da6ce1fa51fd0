// Limits how often the page is redrawn: a panel is drawn only while it is in view, and only a few times a second. The
// browser shares its CPUs with the cluster, and drawing is expensive without a GPU.

const FRAME_MS = 400;

/** @type {Set<Element>} */
const seen = new Set();
/** The work that waits for a frame, and its panel. @type {Map<() => void, Element>} */
const waiting = new Map();
let timer = 0;
let drawnAt = -Infinity;

/** True if a part of the element's panel is on the screen. @param {Element} element */
export function inView(element) {
	const panel = element.closest('section');
	return !document.hidden && (!panel || seen.has(panel));
}

function frame() {
	timer = 0;
	for (const [work, element] of waiting) {
		if (!inView(element)) continue;
		waiting.delete(work);
		drawnAt = performance.now();
		try {
			work();
		} catch (error) {
			reportError(error);
		}
	}
}

/** Draws all that waits at once, as after a click or a scroll. */
export function hurry() {
	clearTimeout(timer);
	timer = setTimeout(frame);
}

/** Runs `work` in the next frame in which the element is in view, once however often it is asked. @param {Element} element @param {() => void} work */
export function later(element, work) {
	waiting.set(work, element);
	if (!timer && inView(element)) timer = setTimeout(frame, drawnAt + FRAME_MS - performance.now());
}

/**
 * Returns a function that passes its newest value to `draw` in the next frame.
 * @template T @param {Element} element @param {(value: T) => void} draw @returns {(value: T) => void}
 */
export function drawer(element, draw) {
	/** @type {T} */
	let newest;
	const work = () => draw(newest);
	return (value) => {
		newest = value;
		later(element, work);
	};
}

/** Starts to watch the panels. */
export function watchPanels() {
	const observer = new IntersectionObserver((entries) => {
		for (const { target, isIntersecting } of entries) seen[isIntersecting ? 'add' : 'delete'](target);
		hurry();
	});
	for (const section of document.querySelectorAll('section')) observer.observe(section);
	document.addEventListener('visibilitychange', hurry);
}
