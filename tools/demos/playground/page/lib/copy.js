// Lets the visitor copy a command, with the mouse or the keyboard.
import { act } from './action.js';

/** Makes a click, Enter or Space select the element's text and copy it. Browsers offer the clipboard only on localhost or with
 * TLS, so elsewhere the text is only selected. @template {HTMLElement} T @param {T} command */
export function copyable(command) {
	command.tabIndex = 0;
	command.role = 'button';
	command.onclick = () => {
		getSelection()?.selectAllChildren(command);
		if (!navigator.clipboard) return;
		act(command, () => navigator.clipboard.writeText(command.textContent ?? '').then(() => 'Copied the command.', () => {
			throw new Error('The browser refused to copy the command. It is selected, so copy it with Ctrl-C.');
		}));
	};
	command.onkeydown = (event) => {
		if (event.key !== 'Enter' && event.key !== ' ') return;
		event.preventDefault();
		command.click();
	};
	return command;
}
