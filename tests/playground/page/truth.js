// Compares what the page reports with what happened. It runs the scenes named as arguments, or all, as admin.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { agreed, browser, card, click, errors, leader, open, sees, urls } from './browser.js';

const { DIR, PLAYGROUND, STARTED } = process.env;
const client = browser.contexts()[0].request;

/** Sends a request with the browser's login, and returns the reply. */
async function api(method, path, data, node = 0) {
	return (await client.fetch(`${urls[node]}/_playground/${path}`, { method, data, failOnStatusCode: true })).json();
}

const settings = async () => (await api('GET', 'security/stats')).settings;
const stored = async () => (await settings()).rules.map(({ action, network }) => `${action} ${network}`);

/** Replaces the rules, and opens their editor. */
async function editor(node, ...lines) {
	await api('PUT', 'security/settings', { rules: lines.map((line) => line.split(' ')).map(([action, network]) => ({ action, network })) });
	const page = await open(node);
	await click(page, 'View rules');
	await sees(page, '#guard-firewall', `${lines.length} rule`);
	return page;
}

/** Clicks a button, and returns the message that results. A message fades, so the page records it. */
async function outcome(page, name, within) {
	const told = await page.evaluateHandle(() => {
		const toast = document.querySelector('#toast');
		toast.textContent = '';
		return { text: new Promise((resolve) => new MutationObserver(() => toast.textContent && resolve(toast.textContent)).observe(toast, { childList: true })) };
	});
	await click(page, name, within);
	return told.evaluate(({ text }) => text);
}

async function add(page, line) {
	const [action, network] = line.split(' ');
	await page.selectOption('#security select', action);
	await page.getByLabel('Address or network').fill(network);
	return outcome(page, 'Add rule');
}

/** Holds back the tabs' changes until each tab has sent one, so that none knows of another's. */
async function collide(...pages) {
	const { promise, resolve } = Promise.withResolvers();
	let missing = pages.length;
	for (const page of pages) {
		await page.route('**/_playground/security/**', async (route) => {
			if (route.request().method() !== 'GET') {
				if (--missing === 0) resolve();
				await promise;
			}
			await route.continue();
		});
	}
}

async function repeatedDeny() {
	const page = await editor(0);
	const lines = ['deny 127.0.1.9', 'allow 127.0.1.0/24'];
	for (const line of lines) assert.match(await add(page, line), /^Saved/);
	const answer = await add(page, lines[0]);
	assert.deepEqual(await stored(), lines);
	assert.match(answer, /no effect.*deny 127\.0\.1\.9/);
	assert.equal((await api('POST', 'security/test-firewall', { address: '127.0.1.9' })).denied, 1);
}

async function coveredRule() {
	const lines = ['deny 127.0.1.9', 'deny 127.0.2.0/25', 'deny 127.0.2.128/25'];
	const page = await editor(0, ...lines);
	for (const [line, cover] of [['allow 127.0.2.200', 2], ['allow 127.0.1.9/32', 0], ['deny 127.0.1.9/32', 0], ['allow 127.0.2.0/24', 1]]) {
		assert.match(await add(page, line), new RegExp(`no effect.*${lines[cover]}`));
	}
	assert.match(await add(page, 'deny 127.0.1'), /not valid/);
	assert.deepEqual(await stored(), lines);
	assert.match(await add(page, 'allow 127.0.2.0/23'), /^Saved/);
}

/** A list that was saved whole may have two rules for one address. */
async function removeOne() {
	const page = await editor(0, 'deny 127.0.1.9', 'allow 127.0.1.9/32');
	assert.match(await outcome(page, 'Remove 127.0.1.9', '#security li:has-text("allow")'), /^Saved/);
	assert.deepEqual(await stored(), ['deny 127.0.1.9']);
}

async function twoAdmins() {
	const pages = [await editor(0), await editor(1)];
	const lines = ['deny 127.0.1.1', 'deny 127.0.1.2'];
	await collide(...pages);
	for (const answer of await Promise.all(pages.map((page, id) => add(page, lines[id])))) assert.match(answer, /^Saved/);
	assert.deepEqual((await stored()).sort(), lines);

	await collide(...pages);
	await pages[0].fill('#security [name=rate]', '101');
	await pages[1].fill('#security [name=connections]', '65');
	await Promise.all(pages.map((page) => outcome(page, 'Apply limits')));
	const { rate, connections } = await settings();
	assert.deepEqual([rate, connections], [101, 65]);
}

/** Kills the leader and another node, runs `meanwhile` on the page of the third, and restarts the two. Returns that page. */
async function withoutMajority(meanwhile) {
	const first = await open(0);
	const id = await leader(first);
	await first.close();
	const [other, last] = [(id + 1) % 3, (id + 2) % 3];
	const page = await open(last);
	try {
		for (const node of [other, id]) await api('POST', `cluster/kill/${node}`, { signal: 'KILL' }, last);
		for (const node of [other, id]) await sees(page, card(node), 'Killed');
		await meanwhile(page);
	} finally {
		for (const node of [other, id]) await api('POST', `cluster/restart/${node}`, {}, last);
		await agreed(page);
	}
	return page;
}

/** The generator is suspended until the click, so that it cannot give up first on a slow machine. */
const stopBenchmark = () => withoutMajority(async (page) => {
	await Promise.all([page.waitForResponse('**/benchmark/start'), click(page, 'Start benchmark')]);
	const generator = Number(execFileSync('pgrep', ['-f', `^lokt-playground bench --detach --dir ${DIR}`], { encoding: 'utf8' }));
	let answer;
	process.kill(generator, 'SIGSTOP');
	try {
		await sees(page, '#benchmark .state', 'Preparing');
		answer = await outcome(page, 'Stop', '#benchmark');
	} finally {
		process.kill(generator, 'SIGCONT');
	}
	await sees(page, '#benchmark .state', /Stopped|Failed/);
	assert.equal(await page.textContent('#benchmark .state'), 'Stopped');
	assert.doesNotMatch(await page.textContent('#benchmark'), /NaN|Cannot create/);
	assert.match(answer, /^Stopping/);
});

/** The page's clock jumps by a day while no election is possible. */
async function longMinority() {
	const page = await withoutMajority((tab) => tab.evaluate(async () => {
		const { now } = Date;
		Date.now = () => now() + 86400000;
		const { on } = await import('/lib/live.js');
		await new Promise((resolve) => on('status', resolve));
	}));
	await sees(page, '#story', /elected leader|answers again/);
	assert.doesNotMatch(await page.textContent('#story'), /within \d{5}/);
}

/** The story tells the kill of a paused node, and a page that is opened later does not date it. */
async function earlierFault() {
	const page = await open(0);
	try {
		await click(page, 'Pause node 2');
		await sees(page, '#story', /Node 2.* was paused/);
		await click(page, 'Kill node 2');
		await sees(page, '#story li', /Node 2.* was killed\.$/);
		await page.reload();
		await sees(page, '#story', 'Node 2 was already down');
		assert.doesNotMatch(await page.textContent('#story'), /killed/);
	} finally {
		await api('POST', 'cluster/restart/2', {});
		await agreed(page);
	}
	await sees(page, '#story', 'Node 2 is back');
}

/** The page of each node watches, because the feed returns to whichever node answers first. */
async function downtime() {
	const pages = [await open(0), await open(1), await open(2)];
	const playground = (...words) => execFileSync(PLAYGROUND, [...words, '--dir', DIR]);
	await api('POST', 'locks/take', { name: 'lasting', seconds: 600 }); // Its session outlasts the stop, and ends after the start.
	await sees(pages[0], '.held li[data-key="lasting"]', 'Held by node 0');
	for (const page of pages) await page.$eval('#story', (story) => story.replaceChildren());
	playground('stop');
	for (const page of pages) {
		await sees(page, '.verdict', 'No node answers');
		// A slow machine may have real faults after the start, which the story is right to tell.
		await page.evaluate(async () => {
			const { on } = await import('/lib/live.js');
			let first;
			on('status', ({ nodes, term }) => {
				const whole = nodes.every((node) => node.state === 'running' && node.health === 'healthy');
				if (whole) first ??= term;
				if (first && (!whole || term !== first)) document.body.dataset.faults = 'real';
			});
			document.querySelector('#story').prepend(document.createElement('hr'));
		});
	}
	playground('start', '--auth', '--port', new URL(urls[0]).port);
	for (const [id, page] of pages.entries()) {
		await agreed(page);
		await sees(page, '#serving', new RegExp(`^Node ${id}`));
		const [after, before, faults] = await page.$eval('#story', (story) => [...story.innerHTML.split('<hr>'), document.body.dataset.faults]);
		if (!faults) assert.doesNotMatch(after, /elected|gets its data|is back/);
		assert.doesNotMatch(after + before, /killed/);
		assert.match(before, /No node answers/);
		assert.match(after, /answers again/);
	}
	await sees(pages[0], '#audit', /(lost|released) the lock lasting/);
	assert.doesNotMatch(await pages[0].textContent('#audit'), /dropped|because the node left/);
}

const scenes = { repeatedDeny, coveredRule, removeOne, twoAdmins, stopBenchmark, longMinority, earlierFault, downtime };
await api('POST', 'security/login', { role: 'admin', password: readFileSync(STARTED, 'utf8').match(/ {2}admin +(\w+)/)[1] });
for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(scenes)) {
	try {
		await scenes[name]();
		assert.deepEqual(errors.splice(0), []);
		console.log(`ok ${name}`);
	} catch (error) {
		console.log(`not ok ${name}`, error);
		process.exitCode = 1;
	}
	for (const page of browser.contexts()[0].pages()) await page.close();
}
await browser.close();
