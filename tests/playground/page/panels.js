// Browser tests of the playground's page while all nodes are healthy.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { Chain } from '../../../tools/demos/playground/page/lib/chain.js';
import { Comparison } from '../../../tools/demos/playground/page/lib/comparison.js';
import { agreed, card, click, exceeds, figure, leader, laptop, open, sees, shoot, urls } from './browser.js';

/** Waits until a canvas has a pixel in one of the style sheet's colours, within a share of its width from the left. */
export function drawn(page, selector, colour, share = 1) {
	return page.waitForFunction(([where, name, part]) => {
		const canvas = document.querySelector(where);
		const rgb = parseInt(getComputedStyle(canvas).getPropertyValue(name).slice(1), 16);
		const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width * part, canvas.height);
		return data.some((red, at) => at % 4 === 0 && (red << 16 | data[at + 1] << 8 | data[at + 2]) === rgb);
	}, [selector, `--${colour}`, share], { polling: 100 });
}

/** Asserts that an element is wholly in the window. */
export async function inWindow(page, element) {
	await element.waitFor();
	const { y, height } = await element.boundingBox();
	assert.ok(y >= 0 && y + height <= page.viewportSize().height, `${element} is in the window`);
}

/** Clicks a button that is at the lower edge of the window, and waits until `result` shows `text` where no bar or toast covers it. */
export async function showsResult(page, name, within, result, text = '') {
	const button = page.locator(within).getByRole('button', { name, exact: true }).first();
	await button.evaluate((element) => element.scrollIntoView({ block: 'end' }));
	await button.click();
	await sees(page, result, text);
	await page.waitForFunction((where) => {
		const box = (selector) => document.querySelector(selector)?.getBoundingClientRect();
		const covers = ['#dock:not([hidden])', '#toast:not(:empty)'].map((cover) => box(cover)?.top ?? innerHeight);
		return box(where).height > 0 && box(where).top >= box('.top').bottom && box(where).bottom <= Math.min(...covers);
	}, result, { polling: 50 });
}

async function monitor(page) {
	await sees(page, '#serving', /^Node 0 · (Leader|Follower)/);
	for (const id of [0, 1, 2]) await sees(page, card(id), /Healthy\s*Raft commit\d[^]*Hash of entry [\d,]+[0-9a-f]{8}\s*In sync/);
	await page.waitForSelector('.card progress[value="100"]');
	await sees(page, '.latency b', /\d ms/);
	await sees(page, '.wal', /[1-9].*B in \d+ file/);
	await drawn(page, '.latency canvas', 'good');
	await drawn(page, '.lag canvas', 'node-2');
	const busy = await page.$eval('.snapshot', (button) => (button.click(), button.ariaBusy));
	assert.equal(busy, 'true', 'a click shows before its answer comes');
	await sees(page, '.snapshots', /1 snapshot\..*\d\d:\d\d.*revision [1-9]/);
}

/** The page counts every line of a burst, and draws only the newest. The figures are printed, not asserted. */
async function flood(page) {
	const [lines, commit] = [await figure(page, '.proof'), await figure(page, '#replication .commit')];
	await page.evaluate(() => {
		window.slow = [];
		new PerformanceObserver((tasks) => window.slow.push(...tasks.getEntries().map((task) => task.duration))).observe({ type: 'longtask' });
	});
	const start = Date.now();
	await Promise.all([
		promisify(execFile)('bash', ['-c', 'for n in {1..50}; do for _ in {1..60}; do : >"$MOUNT/locks/flood$n"; done & done; wait']),
		exceeds(page, '.ops b', 0),
		exceeds(page, '.proof', lines + 5999),
	]);
	console.log(`6000 lines in ${Date.now() - start} ms; tasks over 50 ms:`, await page.evaluate(() => window.slow));
	await sees(page, '.proof', 'none missing, none twice');
	await exceeds(page, '#replication .commit', commit);
	await drawn(page, '.ops canvas', 'good');
	assert.equal(await page.locator('#audit li').count(), 24);
}

/** The check behind "none missing, none twice" notices a gap, a repeat and a fork. */
function chain() {
	for (const [seq, prev, expected] of [[2, 'a', [0, 0]], [4, 'c', [2, 0]], [1, '', [0, 1]], [2, 'x', [0, 1]]]) {
		const log = new Chain();
		log.add({ seq: 1, prev: '', h: 'a' });
		log.add({ seq, prev, h: 'z' });
		assert.deepEqual([log.skipped, log.broken], expected);
	}
}

/** A sample in which the nodes are at different entries is left out. Different hashes of one entry are not. */
function comparison() {
	const compared = new Comparison();
	const report = (...nodes) => compared.add({ nodes: nodes.map(([seq, hash, health = 'healthy']) => ({ seq, hash, health, state: 'running' })) });
	report([1, 'a'], [1, 'a'], [1, 'a']);
	report([2, 'b'], [3, 'c'], [2, 'b']);
	assert.deepEqual([compared.seq, compared.hashes, compared.differs], [1, ['a', 'a', 'a'], false]);
	report([4, 'd'], [4, 'd'], [2, 'b', 'unhealthy']);
	assert.deepEqual([compared.seq, compared.hashes, compared.differs], [4, ['d', 'd', null], false]);
	report([5, 'e'], [5, 'e'], [5, 'x', 'desynced']);
	assert.ok(compared.differs);
}

/** While the mosaic is painted, the verdict, the hashes and the browser's count of entries never contradict each other. */
async function hashes(page) {
	const order = (action, data) => page.request.post(`${urls[0]}/_playground/mosaic/${action}`, { data, failOnStatusCode: true });
	await order('start', { columns: 128, rows: 72 });
	await exceeds(page, '#mosaic .count', 0);
	const samples = await page.$eval('#cluster', (panel) => new Promise((resolve) => {
		const texts = (selector) => [...panel.querySelectorAll(selector)].map((each) => each.textContent);
		const taken = new Map();
		new MutationObserver(() => {
			const sample = { verdict: texts('.verdict strong')[0], hashes: texts('.hash'), entry: texts('.entry')[0], proof: texts('.proof')[0] };
			if (sample.verdict === 'All three nodes agree') taken.set(texts('.commit').join(), sample);
			if (taken.size === 40) resolve([...taken.values()]);
		}).observe(panel, { subtree: true, childList: true });
	}));
	await order('stop', {});
	const numberIn = (text) => Number(text?.replaceAll(',', '').match(/\d+/)?.[0] ?? 0);
	const different = samples.filter((sample) => new Set(sample.hashes.filter((hash) => hash !== '–')).size > 1);
	console.log(`different hashes in ${different.length} of 40 samples, at ${new Set(samples.map((sample) => sample.entry)).size} entries`);
	assert.deepEqual(different, []);
	assert.deepEqual(samples.filter((sample) => numberIn(sample.proof) > numberIn(sample.entry)), []);
	assert.notEqual(samples[0].hashes[0], samples.at(-1).hashes[0], 'the hashes follow the log');
	await sees(page, '#mosaic .state', 'Stopped');
}

/** Three tabs with two streams each would use up the six connections to node 0. All tabs see an election. */
async function tabs(page) {
	const others = await Promise.all([0, 0, 2].map((id) => open(id)));
	const [old, term] = [await leader(page), await figure(page, '.term')];
	await click(others[0], 'Force election');
	for (const tab of [page, ...others]) {
		await sees(tab, '#story', new RegExp(`Node [^${old}] was elected leader`));
		await exceeds(tab, '.term', term);
	}
	await Promise.all(others.map((tab) => tab.close()));
	await agreed(page);
}

/** A panel out of view is neither loaded nor drawn, and catches up when it comes into view. */
async function hidden(first) {
	const page = await open(2, (tab) => tab.setViewportSize({ width: 1280, height: 400 }));
	await sees(page, '#guard-rate strong', 'per second');
	const asked = [];
	page.on('request', (request) => asked.push(request.url()));
	const lines = await figure(page, '.proof');
	await promisify(execFile)('bash', ['-c', ': >"$MOUNT/locks/unseen"']);
	await sees(first, '#audit li', /took the lock unseen.*acquire/);
	await exceeds(page, '.proof', lines + 1);
	for (let turn = 0; turn < 2; turn++) await page.waitForRequest(/mosaic/);
	assert.doesNotMatch(await page.textContent('#audit'), /unseen/);
	assert.deepEqual(asked.filter((url) => /stats|items|benchmark/.test(url)), []);
	await page.click('nav a[href="#audit"]');
	await sees(page, '#audit li', /took the lock unseen.*acquire/);
	await page.close();
}

/** Some phones have no shared workers. */
async function phone() {
	const page = await open(1, async (tab) => {
		await tab.setViewportSize({ width: 360, height: 740 });
		await tab.addInitScript(() => delete window.SharedWorker);
	});
	await page.tap('#menu');
	for (const link of await page.locator('nav a').all()) {
		const { x, width } = await link.boundingBox();
		assert.ok(x >= 0 && x + width <= 360, 'the menu shows each link');
	}
	await page.tap('nav a[href="#security"]');
	await sees(page, '#guard-rate strong', 'per second');
	assert.ok((await page.locator('.top').boundingBox()).height < 60, 'the top bar has one row');
	await page.tap('#menu');
	const link = await page.locator('nav').boundingBox();
	assert.ok(link.y >= 0 && link.y < 200 && await page.evaluate(() => scrollY) > 1000, 'the navigation stays in view');
	await page.tap('nav a[href="#locks"]');
	await click(page, 'Explain', '#locks form');
	await sees(page, '#shell', 'What you can do');
	await shoot(page, 'phone-locks', false);
	await page.tap('.paint');
	await exceeds(page, '#mosaic .count', 0);
	await page.$eval('#mosaic', (panel) => panel.scrollIntoView());
	await inWindow(page, page.locator('#mosaic canvas'));
	await inWindow(page, page.locator('#dock').getByRole('button', { name: 'Kill node 2' }));
	await shoot(page, 'phone-mosaic', false);
	await page.tap('.paint:not([aria-busy])');
	await sees(page, '#mosaic .state', 'Stopped');
	await shoot(page, 'phone');
	const overflowing = await page.$$eval('html, section, .card, button:not(.link)', (all) =>
		all.filter((each) => each.scrollWidth > Math.min(360, each.clientWidth)).map((each) => each.outerHTML.slice(0, 60)));
	assert.deepEqual(overflowing, []);
	await page.close();
}

/** Returns the boxes of the lines on which a text inside an element is laid out. */
const linesOf = (element, text) => element.evaluate((parent, wanted) => {
	const walker = document.createTreeWalker(parent, NodeFilter.SHOW_TEXT);
	while (walker.nextNode() && !walker.currentNode.data.includes(wanted));
	const range = new Range();
	const start = walker.currentNode.data.indexOf(wanted);
	range.setStart(walker.currentNode, start);
	range.setEnd(walker.currentNode, start + wanted.length);
	return [...range.getClientRects()].map((box) => box.toJSON());
}, text);

/** On a phone, Explain puts the purpose of each command below it, and the label of a node's longest button stays on one line. */
async function narrow() {
	const page = await open(0, (tab) => tab.setViewportSize({ width: 360, height: 740 }));
	await click(page, 'Freeze', '#locks form');
	await sees(page, '.held', 'Frozen');
	await click(page, 'Explain', '#locks form');
	await sees(page, '#shell', 'What you can do');
	await shoot(page, 'narrow-explain', false);
	const output = page.locator('#shell samp').first();
	const purposes = [...(await output.textContent()).matchAll(/^ {2}LOKT_MOUNT=.* {2}(\S.*)$/gm)];
	const indents = new Set();
	for (const [, purpose] of purposes) for (const line of await linesOf(output, purpose)) indents.add(line.left);
	const command = await output.locator('kbd').first().boundingBox();
	await click(page, 'Unfreeze', '.held');

	await click(page, 'Kill node 1', '#dock');
	const button = page.locator('.nodes').getByRole('button', { name: 'Restart node 1' });
	await page.locator('.nodes').scrollIntoViewIfNeeded();
	await button.waitFor();
	await shoot(page, 'narrow-restart', false);
	const lines = await linesOf(button, 'Restart node 1');
	const fits = lines.length === 1 && lines[0].width <= await button.evaluate((each) => each.clientWidth);
	await button.click();
	await agreed(page);
	assert.deepEqual({ indented: indents.size === 1 && [...indents][0] > command.x, fits }, { indented: true, fits: true });
	await page.close();
}

/** On a phone, each action brings its result into the window. */
async function results() {
	const page = await open(0, (tab) => tab.setViewportSize({ width: 390, height: 844 }));
	await showsResult(page, 'Paint the mosaic', '#mosaic', '#mosaic .state', 'Painting');
	await click(page, 'Stop painting');
	await sees(page, '#toast', 'The mosaic is stopped');
	await showsResult(page, 'Make a deadlock', '#locks', '.outcome', /refused|without a deadlock/);
	await page.waitForSelector('.held li', { state: 'detached' });
	await page.fill('[name=seconds]', '600');
	await showsResult(page, 'Take on node 1', '#locks', '.held', 'Held by node 1');
	await showsResult(page, 'Explain', '#locks form', '#shell li', 'What you can do');
	await showsResult(page, 'Freeze', '#locks form', '.held', 'Frozen');
	await showsResult(page, 'Explain', '.held', '#shell li .ran code', 'why deploy');
	for (const name of ['Unfreeze', 'Break']) await click(page, name, '.held');
	await showsResult(page, 'Start on all nodes', '#jobs', '.board tbody', 'backup');
	await showsResult(page, 'Make the job fail', '#jobs', '.board tbody', '✗');
	await showsResult(page, 'Acknowledge', '#jobs', '.board tbody', 'acknowledged');
	await showsResult(page, 'View rules', '#security', '.settings form', 'IP rules');
	await page.close();
}

/** A panel is drawn only once it is in view, but its buttons need their labels before that. */
async function labels() {
	const page = await open(0, laptop);
	await shoot(page, 'labels');
	assert.deepEqual(await page.$$eval('button', (all) => all.filter((each) => !each.textContent).map((each) => each.outerHTML)), []);
	await page.close();
}

export default { labels, monitor, flood, chain, comparison, hashes, tabs, hidden, phone, narrow, results };
