// Logs in with each role, and operates each protection in the security panel. The playground runs with --auth.
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { browser, errors, exceeds, sees, shoot, urls } from './browser.js';

const started = readFileSync(process.env.STARTED, 'utf8');
const page = await browser.contexts()[0].newPage();
page.on('pageerror', (error) => errors.push(error.stack));

/** Presses a button by the keyboard, which is faster than the mouse because it waits for no frame. */
const press = (name) => page.locator(`button:is(:text-is("${name}"), [aria-label="${name}"]):visible:not([aria-busy])`).press('Enter');

async function login(password) {
	await page.getByLabel('Password').fill(password);
	await page.keyboard.press('Enter');
}

async function become(role) {
	await login(started.match(`  ${role} +(\\w+)`)[1]);
	await sees(page, '#account', role);
	assert.equal(await page.textContent('#toast'), '', 'the advice to log in is gone');
}

async function viewer() {
	await sees(page, '#login', 'needs a login');
	assert.match(await page.innerText('#login .hint'), /directory as DIR:\s*lokt demo playground passwords --dir DIR$/);
	await page.selectOption('#login select', 'viewer');
	await login('wrong');
	await sees(page, '#login .error', 'password is wrong');
	await shoot(page, 'login');
	await become('viewer');
	await press('Kill node 1');
	await sees(page, '#toast', 'not allowed to do this as viewer; log in as operator');
	await sees(page, '.permissions', /Allowed.*Forbidden.*Forbidden/);
	await exceeds(page, '#security .blocked', 0);
	const [total, ...cards] = await page.$$eval('#security :is(.blocked, .refused)', (all) => all.map((each) => Number(each.textContent.replaceAll(/\D/g, ''))));
	assert.equal(cards.reduce((sum, each) => sum + each), total, 'the cards add up to the blocked requests');
}

async function deny(network) {
	await page.getByLabel('Address or network').fill(network);
	await page.keyboard.press('Enter');
}

async function operator() {
	await press('Log in as operator');
	await become('operator');
	await press('Test rate limit');
	await sees(page, '#guard-rate', /[1-9]\d* allowed, [1-9]\d* refused/);
	await sees(page, '#guard-rate .scope', 'after a burst of 90');
	await exceeds(page, '#guard-rate .refused', 0);
	await press('Test connection limit');
	await sees(page, '#guard-connections', '64 allowed, 10 refused');
	await press('View rules');
	await deny('127.0.0.9');
	await sees(page, '#toast', 'not allowed to do this as operator; log in as admin');
}

/** Makes the hang last until the page has met it, however slow the page is. */
async function prolong(url) {
	for (let turn = 0; turn < 60 && !(await page.textContent('#guard-circuit')).includes('request refused'); turn++) {
		await page.request.post(url, { data: {}, failOnStatusCode: true });
		await page.waitForTimeout(500);
	}
}

/** The states are short, so the page records them. */
async function circuit(meanwhile) {
	await page.$eval('#guard-circuit strong', (state) => {
		new MutationObserver(() => (state.title += `${state.textContent},`)).observe(state, { childList: true });
	});
	const [reply] = await Promise.all([page.waitForResponse((each) => each.url().endsWith('test-circuit') && each.status() === 202),
		press('Test circuit breaker')]);
	await Promise.all([prolong(reply.url()), meanwhile()]);
	await page.waitForSelector('#guard-circuit [title^="Open,"][title$="Closed,"]');
	await sees(page, '#guard-circuit', /request refused: the mount of node \d hangs/);
}

async function admin() {
	await deny('127.0.0.0/8');
	await sees(page, '#toast', 'would lock you out');
	await deny('127.0.0.9');
	await sees(page, '#guard-firewall', '2 rules');
	await page.getByLabel('Address to test').fill('127.0.0.9');
	await press('Test firewall');
	await sees(page, '#guard-firewall', '127.0.0.9 was refused');
	await press('Remove 127.0.0.9');
	await sees(page, '#guard-firewall', '1 rule');
	await press('Test firewall');
	await sees(page, '#guard-firewall', '127.0.0.9 passed');
	await page.fill('#security [name=connections]', '20');
	await page.keyboard.press('Enter');
	await sees(page, '#guard-connections strong', '20 connections');
	await press('Test connection limit');
	await sees(page, '#guard-connections', '20 allowed, 10 refused');
}

/** The session moves with the page to another node. */
async function failover() {
	await press('Kill node 0');
	await sees(page, '.circuit-0', 'down');
	await sees(page, '.verdict', 'Two nodes agree');
	await page.click('#account');
	await press('Log out');
	await sees(page, '#login', 'needs a login');
}

/** The dialog's command makes new passwords, in whichever directory it is pasted. */
async function passwords() {
	await page.waitForSelector('#login .unknown', { state: 'hidden' });
	assert.match(execSync(await page.textContent('#login code'), { cwd: '/', encoding: 'utf8' }), / {2}admin +\w+/);
}

try {
	await page.goto(urls[0]);
	await viewer();
	await operator();
	await press('Log in as admin');
	await become('admin');
	await circuit(admin);
	await shoot(page, 'security');
	await failover();
	await passwords();
	assert.deepEqual(errors, []);
} catch (error) {
	console.log(errors, (await page.innerText('body')).replaceAll(/\s+/g, ' '));
	throw error;
} finally {
	await browser.close();
}
