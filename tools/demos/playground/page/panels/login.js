// Shows the user's role in the top bar, and runs the login dialog. The login is kept in a cookie that scripts cannot read.
import { act } from '../lib/action.js';
import { get, poll, post } from '../lib/api.js';
import { copyable } from '../lib/copy.js';
import { find, make, show } from '../lib/dom.js';
import { capital } from '../lib/format.js';
import { on } from '../lib/live.js';
import { passwordsCommand } from './shell.js';

/** What each role may do beyond the one before. */
export const ROLES = {
	viewer: 'View everything',
	operator: 'Change items and locks, kill nodes, and run tests and benchmarks',
	admin: 'Change limits and IP rules',
};

/** The server's view of this browser. @type {{role: string, logged_in: boolean, ready: boolean, address: string} | undefined} */
export let session;

const account = make('button', { id: 'account' }, 'Log in');
const dialog = /** @type {HTMLDialogElement} */ (make('dialog', { id: 'login', 'aria-label': 'Log in' }, make('form', {},
	make('h2', {}, 'Log in'),
	make('p', { class: 'standing' }),
	make('label', {}, 'Role', make('select', { name: 'role', autocomplete: 'username' },
		...Object.keys(ROLES).map((role) => make('option', { value: role }, capital(role))))),
	make('label', {}, 'Password', make('input', { type: 'password', autocomplete: 'current-password', required: '' })),
	make('p', { class: 'hint' }, 'The passwords were printed in the terminal when the playground first started. To get new ones, run this there',
		make('span', { class: 'unknown' }, ', with the playground’s directory as DIR'), ':', copyable(make('code', {}, 'lokt demo playground passwords --dir DIR'))),
	make('p', { class: 'error', role: 'alert' }),
	make('footer', { class: 'row' },
		make('button', { class: 'primary' }, 'Log in'),
		make('button', { type: 'button', class: 'dismiss' }, 'Cancel'),
		make('button', { type: 'button', class: 'logout danger', hidden: '' }, 'Log out')))));
const password = find(dialog, 'input');
const logout = find(dialog, '.logout');
find(document, '.top').append(account);
document.body.append(dialog);

/** Wraps text that is hidden on narrow screens. @param {string} text */
const wide = (text) => make('span', { class: 'wide' }, text);

/** Fills in the playground's directory, from the path of a mount. A visitor who needs a login cannot learn that path. */
async function showDirectory() {
	const { command } = await get('/_playground/locks/why?name=deploy');
	show(dialog, 'code', passwordsCommand(command));
	find(dialog, '.unknown').hidden = true;
}

/** Opens the dialog. @param {string} [role] */
export function askLogin(role = 'admin') {
	if (dialog.open) return;
	find(dialog, 'select').value = role;
	show(dialog, '.error', '');
	dialog.showModal();
	if (session?.role !== 'none') showDirectory().catch(() => {}); // The command with DIR stays.
}

const refresh = poll(dialog, () => (session && session.role !== 'none' ? 3000 : 1000), async () => {
	const next = await get('/_playground/security/session');
	const outside = next.role === 'none';
	if (outside && !next.ready) return;
	const wasOutside = session?.role === 'none';
	session = next;
	if (outside && !wasOutside) askLogin('operator');
	if (!outside && wasOutside) dialog.close();
	logout.hidden = !next.logged_in;
	document.body.classList.toggle('outside', outside);
	if (next.logged_in) show(document, '#account', [capital(next.role), wide(' · Switch or log out')]);
	else show(document, '#account', [outside ? '' : wide(`${capital(next.role)} · `), 'Log in']);
	if (outside) show(dialog, '.standing', 'This playground needs a login.');
	else show(dialog, '.standing', next.logged_in ? `You are logged in as ${next.role}.` : 'You are on the playground’s own machine, so you are an operator without logging in.');
});

/** Shows an error in the dialog, which covers the toast. @param {HTMLElement} button @param {string} action @param {object} [body] */
const send = (button, action, body) => act(button, async () => {
	try {
		await post(`security/${action}`, body);
	} catch (error) {
		return show(dialog, '.error', capital(/** @type {Error} */ (error).message));
	}
	password.value = '';
	dialog.close();
	await refresh();
});

on('refused', (why) => {
	show(document, '#serving', 'No access', 'warn');
	show(document, '.verdict strong', 'No access', 'warn');
	show(document, '.verdict p', capital(why));
});
account.onclick = () => askLogin();
logout.onclick = () => send(logout, 'logout');
find(dialog, '.dismiss').onclick = () => dialog.close();
dialog.onsubmit = (event) => {
	event.preventDefault();
	send(find(dialog, '.primary'), 'login', { role: find(dialog, 'select').value, password: password.value.trim() });
};
