// Gives feedback for a click: marks the button as busy at once, and later shows a message and scrolls to the result.
import { show } from './dom.js';
import { capital } from './format.js';
import { hurry, inView } from './screen.js';

let timer = 0;

/** @param {string} text @param {'good'|'bad'} tone */
function toast(text, tone) {
	show(document, '#toast', capital(text), tone);
	clearTimeout(timer);
	timer = setTimeout(() => show(document, '#toast', ''), tone === 'bad' ? 10000 : 3000);
}

/** Scrolls just far enough to show the element, unless the visitor has left its panel. The timer lets a frame that hurry() has
 * asked for come first. @param {Element} element */
export function reveal(element) {
	setTimeout(() => inView(element) && element.scrollIntoView({ block: 'nearest' }));
}

/** Runs `work` unless the button is busy, and shows its message or error in place of the last action's.
 * @param {HTMLElement} button @param {() => Promise<string|void>} work @param {Element} [result] Where its success shows. */
export async function act(button, work, result) {
	if (button.ariaBusy === 'true') return;
	button.ariaBusy = 'true';
	show(document, '#toast', '');
	try {
		const message = await work();
		if (message) toast(message, 'good');
		hurry();
		if (result) reveal(result);
	} catch (error) {
		toast(/** @type {Error} */ (error).message, 'bad');
	}
	button.ariaBusy = null;
}

/** Makes `work` the button's only action. @param {HTMLElement} button @param {() => Promise<string|void>} work @param {Element} [result] */
export function onClick(button, work, result) {
	button.onclick = () => act(button, work, result);
}

/** Turns a button on or off. Unlike `disabled`, this leaves it the focus, which would otherwise pass to the next button.
 * @param {HTMLElement} button @param {unknown} enabled */
export function enable(button, enabled) {
	button.ariaDisabled = enabled ? null : 'true';
}

// The first click may give a button another meaning, or put another button in its place. So a double click or a held key acts
// only once, except on the buttons that turn pages. Each click on Take asks for one more hold.
for (const type of /** @type {const} */ (['click', 'keydown'])) {
	document.addEventListener(type, (event) => {
		const button = /** @type {Element} */ (event.target).closest('button');
		const repeated = event instanceof KeyboardEvent ? event.repeat && event.key === 'Enter' : event.detail > 1 && !button?.matches('.takers [value]');
		if (!button || !(repeated && !button.matches('.previous, .next') || type === 'click' && button.ariaDisabled)) return;
		event.preventDefault();
		event.stopPropagation();
	}, { capture: true });
}
