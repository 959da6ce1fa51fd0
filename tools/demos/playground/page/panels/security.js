// Draws the security panel. It shows each protection, such as the rate limit, with its counters and a test, and lists what
// each login role may do.
import { onClick, reveal } from '../lib/action.js';
import { get, poll, post, request } from '../lib/api.js';
import { find, make, show } from '../lib/dom.js';
import { capital, count, duration, number } from '../lib/format.js';
import { cluster } from '../lib/live.js';
import { healthy } from '../lib/nodes.js';
import { askLogin, ROLES, session } from './login.js';
import { editor, showSettings } from './rules.js';

/** @type {Record<string, string>} */
const TONES = { closed: 'good', 'half-open': 'warn', open: 'bad', down: '' };

/** @param {string} name @param {string} title @param {string} about @param {string} test @param {HTMLElement[]} more */
const guard = (name, title, about, test, ...more) => make('article', { id: `guard-${name}` },
	make('header', {}, make('h3', {}, title), make('span', { class: 'refused badge' })),
	make('strong', {}, '–'), ...more, make('p', { class: 'hint', role: 'status' }, about), make('button', {}, test));

/** @param {string} name @param {string} title */
const figure = (name, title) => make('div', {}, make('dt', {}, title), make('dd', { class: name }, '–'));

const guards = {
	rate: guard('rate', 'Rate limit', 'The test sends more requests than the limit allows, from an unused loopback address.', 'Test rate limit', make('p', { class: 'scope' })),
	firewall: guard('firewall', 'Firewall', 'The test sends one request from this address.', 'Test firewall',
		make('input', { 'aria-label': 'Address to test', value: '127.0.0.66' })),
	connections: guard('connections', 'Anti-DDoS', 'The test opens ten more connections than the limit allows.', 'Test connection limit', make('p', { class: 'scope' })),
	circuit: guard('circuit', 'Circuit breaker', 'Closed is normal. The test makes a node’s mount hang, so after 2 s its circuit opens and it refuses requests at once. That node loses its locks.', 'Test circuit breaker',
		make('div', { class: 'row' }, ...[0, 1, 2].map((id) => make('span', { class: `badge circuit-${id}` })))),
};
const toggle = make('button', { 'aria-expanded': false }, 'View rules');
const permissions = Object.entries(ROLES).map(([role, may]) => {
	const login = make('button', { class: 'link' }, `Log in as ${role}`);
	login.onclick = () => askLogin(role);
	return make('li', { class: 'row' }, make('span', { class: 'badge' }), make('span', {}, may), login);
});
const access = make('article', { id: 'guard-login' },
	make('header', {}, make('h3', { class: 'standing' }), make('span', { class: 'refused badge' })),
	make('ul', { class: 'permissions' }, ...permissions),
	make('p', { class: 'hint' }, 'A request is refused if it lacks the login or the role that it needs. A page that waits for a login keeps asking, so it adds a few each second.'));
const panel = make('section', { id: 'security' },
	make('header', {}, make('h2', {}, 'Security'), toggle),
	make('dl', { class: 'figures' }, figure('allowed', 'Requests allowed'), figure('blocked', 'Requests blocked'),
		figure('addresses', 'Recently blocked IPs'), figure('open', 'Open connections')),
	editor,
	make('div', { class: 'guards' }, ...Object.values(guards)),
	access);
find(document, 'main').append(panel);

/** @param {HTMLElement} card @param {number} refused */
const showRefused = (card, refused) => show(card, '.refused', `${number(refused)} refused`, refused ? 'warn' : '');

function showPermissions() {
	if (!session) return;
	const rank = Object.keys(ROLES).indexOf(session.role);
	show(panel, '.standing', `Your permissions as ${session.role}, from ${session.address}`);
	permissions.forEach((row, needed) => {
		show(row, '.badge', rank < needed ? 'Forbidden' : 'Allowed', rank < needed ? 'bad' : 'good');
		find(row, 'button').hidden = rank === needed;
	});
}

/** @param {{id: number, circuit: string, connections: number}[]} nodes */
function showNodes(nodes) {
	const worst = ['open', 'half-open'].find((state) => nodes.some((node) => node.circuit === state)) ?? 'closed';
	show(guards.circuit, 'strong', capital(worst), TONES[worst]);
	for (const { id, circuit } of nodes) show(panel, `.circuit-${id}`, `Node ${id} ${circuit}`, TONES[circuit]);
	show(panel, '.open', number(nodes.reduce((sum, node) => sum + node.connections, 0)));
}

/** The node whose circuit is being tested. @type {number | undefined} */
let hung;

const refresh = poll(panel, () => (hung === undefined ? 1000 : 500), async () => {
	const { allowed, blocked, blocked_by: by, blocked_ips: addresses, burst_seconds: burst, nodes, settings } = await get('/_playground/security/stats');
	show(panel, '.allowed', number(allowed));
	show(panel, '.blocked', number(blocked));
	show(panel, '.addresses', number(addresses.length));
	find(panel, '.addresses').dataset.list = addresses.join(', ');
	for (const [name, card] of Object.entries(guards)) showRefused(card, by[name]);
	showRefused(access, by.login + by.role);
	show(guards.rate, 'strong', `${number(settings.rate)} per second`);
	show(guards.firewall, 'strong', count(settings.rules.length, 'rule'));
	show(guards.connections, 'strong', count(settings.connections, 'connection'));
	show(guards.rate, '.scope', `per address, after a burst of ${number(settings.rate * burst)}. 127.0.0.1 may send ${number(settings.local_rate)} per second.`);
	show(guards.connections, '.scope', `per address. 127.0.0.1 may have ${number(settings.local_connections)}.`);
	showNodes(nodes);
	showSettings(settings);
	showPermissions();
	if (hung !== undefined && nodes[hung].circuit === 'open') tryHung();
});

/** Sends a request into the open circuit, and shows the answer. */
function tryHung() {
	request('GET', '/_playground/locks', { node: hung }).catch((error) => show(guards.circuit, '.hint', `While the circuit was open, the node replied: “${error.message}”`));
	hung = undefined;
}

/** @param {HTMLElement} card @param {() => Promise<string>} run */
function onTest(card, run) {
	onClick(find(card, 'button'), async () => {
		show(card, '.hint', await run(), 'warn');
		await refresh();
	}, card);
}

/** @param {string} noun @param {{address: string, sent: number, allowed: number, limited: number, denied: number, took_ms: number}} trial
 * @param {string} [remark] */
const outcome = (noun, { address, sent, allowed, limited, denied, took_ms: ms }, remark = '') => (denied ? `The test sends from ${address}, but an IP rule denies that address.`
	: `${count(sent, noun)} from ${address} in ${duration(ms)}: ${number(allowed)} allowed, ${number(limited)} refused (HTTP 429).${remark}`);

onTest(guards.rate, async () => outcome('request', await post('security/test-rate-limit'), ' The allowed ones include the burst.'));
onTest(guards.connections, async () => outcome('connection', await post('security/test-connections')));
onTest(guards.firewall, async () => {
	const { address, allowed, limited, denied } = await post('security/test-firewall', { address: find(guards.firewall, 'input').value.trim() });
	if (denied) return `The request from ${address} was refused (HTTP 403).`;
	return `The request from ${address} ${allowed || limited ? 'passed the firewall' : 'got no answer'}.`;
});
onTest(guards.circuit, async () => {
	const id = cluster?.nodes.find((node) => healthy(node) && node.id !== cluster?.node_id)?.id ?? cluster?.node_id;
	const { message } = await post('security/test-circuit', {}, id);
	hung = id;
	return `${capital(message)}.`;
});
toggle.onclick = () => {
	editor.hidden = !editor.hidden;
	toggle.ariaExpanded = String(!editor.hidden);
	toggle.textContent = editor.hidden ? 'View rules' : 'Hide rules';
	if (!editor.hidden) reveal(find(editor, 'form'));
};
