// Gives feedback for a click: marks the button as busy at once, and later shows a message with the result.
import { show } from './dom.js';
import { capital } from './format.js';
import { hurry } from './screen.js';

let timer = 0;

/** @param {string} text @param {'good'|'bad'} tone */
function toast(text, tone) {
	show(document, '#toast', capital(text), tone);
	clearTimeout(timer);
	timer = setTimeout(() => show(document, '#toast', ''), tone === 'bad' ? 10000 : 3000);
}

/** Runs `work` unless the button is busy, and shows its message or error. @param {HTMLElement} button @param {() => Promise<string|void>} work */
export async function act(button, work) {
	if (button.ariaBusy === 'true') return;
	button.ariaBusy = 'true';
	try {
		const message = await work();
		if (message) toast(message, 'good');
	} catch (error) {
		toast(/** @type {Error} */ (error).message, 'bad');
	}
	button.ariaBusy = null;
	hurry();
}

/** Makes `work` the button's only action. @param {HTMLElement} button @param {() => Promise<string|void>} work */
export function onClick(button, work) {
	button.onclick = () => act(button, work);
}
