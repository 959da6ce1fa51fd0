// Scenes on a healthy cluster.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { Chain } from '../../../tools/playground/page/lib/chain.js';
import { agreed, card, click, exceeds, figure, leader, open, sees, shoot } from './browser.js';

/** Waits until a canvas has a pixel in one of the style sheet's colours. */
export function drawn(page, selector, colour) {
	return page.waitForFunction(([where, name]) => {
		const canvas = document.querySelector(where);
		const rgb = parseInt(getComputedStyle(canvas).getPropertyValue(name).slice(1), 16);
		const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
		return data.some((red, at) => at % 4 === 0 && (red << 16 | data[at + 1] << 8 | data[at + 2]) === rgb);
	}, [selector, `--${colour}`], { polling: 100 });
}

async function monitor(page) {
	await sees(page, '#serving', /^Node 0 · (Leader|Follower)/);
	for (const id of [0, 1, 2]) await sees(page, card(id), /Healthy\s*Commit\d[^]*hash[0-9a-f]{8}\s*In sync/);
	await page.waitForSelector('.card progress[value="100"]');
	await sees(page, '.latency b', /\d ms/);
	await sees(page, '.wal', /[1-9].*B in \d+ file/);
	await drawn(page, '.latency canvas', 'good');
	await drawn(page, '.lag canvas', 'node-2');
	const busy = await page.$eval('.snapshot', (button) => (button.click(), button.ariaBusy));
	assert.equal(busy, 'true', 'a click shows before its answer comes');
	await sees(page, '.snapshots', /1 snapshot\..*\d\d:\d\d.*revision [1-9]/);
}

async function locks(page) {
	const row = '#locks li[data-key="deploy"]';
	await page.fill('[name=seconds]', '600');
	await click(page, 'Take on node 1');
	await sees(page, row, 'Held by node 1');
	await click(page, 'Take on node 2');
	await sees(page, row, 'Queue: 1. node 2');
	await click(page, 'Break', row);
	await sees(page, row, 'Held by node 2');
	await sees(page, '#audit li', /force-break\s*deploy/);
	await click(page, 'Hold still');
	await click(page, 'Freeze', '#locks form');
	await sees(page, row, 'Frozen for');
	await writeFile(`${process.env.MOUNT}/freezes/deploy`, '10m <i>repairs</i>\n');
	await sees(page, row, '<i>repairs</i>');
	assert.doesNotMatch(await page.textContent('#audit ol'), /freeze/);
	await click(page, 'Follow');
	await sees(page, '#audit li', '<i>repairs</i>');
	await click(page, 'Thaw', row);
	await sees(page, '#audit li', /unfreeze\s*deploy/);
	await page.fill('[name=lock]', 'no good');
	await click(page, 'Take on node 0');
	await sees(page, '#toast[data-tone="bad"]', 'name');
	await page.fill('[name=lock]', 'deploy');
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

/** Some phones have no shared workers. */
async function phone() {
	const page = await open(1, async (tab) => {
		await tab.setViewportSize({ width: 360, height: 740 });
		await tab.addInitScript(() => delete window.SharedWorker);
	});
	await page.tap('.paint');
	await exceeds(page, '#mosaic .count', 0);
	await page.tap('.paint:not([aria-busy])');
	await sees(page, '#mosaic .state', 'Stopped');
	await shoot(page, 'phone');
	const overflowing = await page.$$eval('html, section, .card, button:not(.link)', (all) =>
		all.filter((each) => each.scrollWidth > Math.min(360, each.clientWidth)).map((each) => each.outerHTML.slice(0, 60)));
	assert.deepEqual(overflowing, []);
	await page.close();
}

export default { monitor, locks, flood, chain, tabs, phone };
