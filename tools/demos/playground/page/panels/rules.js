// Lets the user edit the IP rules and limits, in the security panel.
import { act, onClick } from '../lib/action.js';
import { post, request } from '../lib/api.js';
import { find, list, make } from '../lib/dom.js';

/**
 * @typedef {{action: string, network: string}} Rule
 * @typedef {{rules: Rule[]} & Record<string, number>} Settings
 */

const LIMITS = { rate: 'Requests per second', connections: 'Connections', local_rate: 'Requests per second from 127.0.0.1', local_connections: 'Connections from 127.0.0.1' };

const rules = make('form', {},
	make('h3', {}, 'IP rules'),
	make('p', { class: 'hint' }, 'The first rule that matches an address decides. If none matches, the address is allowed. Only an admin can change the rules.'),
	make('ol', { 'data-empty': 'There are no rules.' }),
	make('div', { class: 'row' },
		make('select', { 'aria-label': 'Action' }, make('option', {}, 'deny'), make('option', {}, 'allow')),
		make('input', { class: 'grow', 'aria-label': 'Address or network', placeholder: '127.0.0.9 or 10.0.0.0/8', required: '' }),
		make('button', { class: 'add' }, 'Add rule')));
const limits = make('form', {},
	make('h3', {}, 'Limits per address, on each node'),
	make('div', { class: 'limits' }, ...Object.entries(LIMITS).map(([name, text]) => make('label', {}, text, make('input', { name, type: 'number', required: '' })))),
	make('button', {}, 'Apply limits'));

/** The editor's element. */
export const editor = make('div', { class: 'settings', hidden: '' }, rules, limits);

/** @param {Settings} settings */
function saved(settings) {
	showSettings(settings);
	return 'Saved the change on all nodes.';
}

/** @param {Rule} rule */
function ruleRow({ action, network }) {
	const remove = make('button', { type: 'button', 'aria-label': `Remove ${network}` }, 'Remove');
	onClick(remove, () => post('security/remove-rule', { action, network }).then(saved));
	return make('li', { class: 'row' }, make('span', { class: 'badge', 'data-tone': action === 'deny' ? 'bad' : 'good' }, action), make('code', { class: 'grow' }, network), remove);
}

/** A field keeps what the user has typed until its limit changes. @param {Settings} settings */
export function showSettings(settings) {
	list(find(rules, 'ol'), settings.rules, (rule) => `${rule.action} ${rule.network}`, ruleRow);
	for (const input of limits.querySelectorAll('input')) {
		const value = String(settings[input.name]);
		if (input.defaultValue !== value) input.value = input.defaultValue = value;
	}
}

rules.onsubmit = (event) => {
	const network = find(rules, 'input').value.trim();
	event.preventDefault();
	act(find(rules, '.add'), () => post('security/add-rule', { action: find(rules, 'select').value, network }).then(saved));
};
limits.onsubmit = (event) => {
	event.preventDefault();
	// Another admin may just have changed one of the other limits.
	const edited = [...limits.querySelectorAll('input')].filter((input) => input.value !== input.defaultValue);
	const body = Object.fromEntries(edited.map((input) => [input.name, input.valueAsNumber]));
	act(find(limits, 'button'), () => request('PUT', '/_playground/security/settings', { body }).then(saved));
};
