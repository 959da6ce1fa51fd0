// Browser tests in which nodes fail while the playground's page is in use.
import assert from 'node:assert/strict';
import { rm, writeFile } from 'node:fs/promises';
import { agreed, card, click, exceeds, laptop, leader, open, sees, shoot, urls } from './browser.js';
import { create } from './items.js';
import { drawn, inWindow } from './panels.js';

const picture = (page) => page.$eval('#mosaic canvas', (canvas) => canvas.toDataURL());

/** The page moves away from its failed node and saves an item, which that node has after the `cure`. */
async function survives(page, id, cure) {
	await sees(page, '#serving', 'Moved to node');
	await sees(page, '.verdict', 'Two nodes agree');
	await create(page, `before ${cure}`);
	await sees(page, '#items tr', new RegExp(`before ${cure}.*committed`));
	await shoot(page, cure);
	await click(page, `${cure} node ${id}`);
	await agreed(page);
	await sees(page, '#serving', new RegExp(`^Node ${id}`));
	await sees(page, '#items tr', new RegExp(`before ${cure}.*replicated`));
	await sees(page, '.proof', 'none missing, none twice');
}

/** The leader, which also served the page, is killed while a small mosaic is painted. */
async function kill(first) {
	const id = await leader(first);
	const page = await open(id);
	await page.request.post(`${urls[id]}/_playground/mosaic/start`, { data: { columns: 18, rows: 14 }, failOnStatusCode: true });
	await sees(page, '#mosaic .state', 'Painting');
	await sees(page, '.painters', /0: [1-9].*1: [1-9].*2: [1-9]/);
	await click(page, `Kill node ${id}`);
	await sees(page, card(id), 'Killed, unhealthy');
	await page.waitForSelector(`${card(id)} progress[value="0"]`);
	await sees(page, '#story', new RegExp(`Node [^${id}] was elected leader`));
	await survives(page, id, 'Restart');
	await sees(page, '#story', `Node ${id} is back`);
	console.log(await page.innerText('#story'));
	await page.close();
}

async function pause(page) {
	await click(page, 'Pause node 0');
	await sees(page, card(0), 'Paused');
	await survives(page, 0, 'Resume');
}

async function partition(page) {
	await click(page, 'Cut off node 0');
	await sees(page, `${card(0)} .health`, 'Cut off');
	await exceeds(page, '.lag [data-node="0"] span', 0);
	await sees(page, `${card(0)} .sync`, 'behind');
	await survives(page, 0, 'Rejoin');
}

/** The picture that `kill` began is whole, and equals the one that a fresh page draws. */
async function mosaic(page) {
	await sees(page, '#mosaic .state', 'Verified');
	await sees(page, '#mosaic .count', /^([\d,]+) of \1 tiles/);
	await shoot(page, 'desktop');
	const watched = await picture(page);
	await page.reload();
	await sees(page, '#mosaic .state', 'Verified');
	assert.equal(await picture(page), watched);
	await page.getByLabel('Colour by node').check();
	for (const id of [0, 1, 2]) await drawn(page, '#mosaic canvas', `node-${id}`);
}

/** Paints by a click, and pauses these nodes once all have painted. A freeze keeps the run from ending before that. */
async function pauseWhilePainting(page, ...ids) {
	const freeze = `${process.env.MOUNT}/freezes/@all`;
	await click(page, 'Paint the mosaic');
	await sees(page, '#mosaic .state', 'Painting');
	await sees(page, '.painters', /0: [1-9].*1: [1-9].*2: [1-9]/);
	await writeFile(freeze, '10m\n');
	await sees(page, '#mosaic .result', 'the lock is frozen');
	await click(page, `Pause node ${ids[0]}`);
	await sees(page, '.verdict', 'Two nodes agree');
	for (const id of ids.slice(1)) {
		await click(page, `Pause node ${id}`);
		await sees(page, '#mosaic .result', `Nodes ${ids.toSorted().join(' and ')} are paused. The picture is verified once you resume them.`);
		await click(page, `Resume node ${id}`);
		await sees(page, `${card(id)} .health`, /^Healthy/);
	}
	await sees(page, `${card(0)} .health`, /^Healthy/);
	await rm(freeze);
	await sees(page, '#mosaic .count', '832 of 832');
	await sees(page, '#mosaic .result', `Node ${ids[0]} is paused. The picture is verified once you resume or kill it.`);
	assert.equal(await page.textContent('#mosaic .state'), 'Painting');
}

/** The mosaic says that its check waits for a paused node, and both of the remedies that it names work. */
async function waiting(page) {
	await pauseWhilePainting(page, 1);
	await shoot(page, 'waiting');
	assert.ok(await page.isDisabled(`${card(1)} .pause`), 'a second click on Pause would act');
	await click(page, 'Resume node 1');
	await sees(page, '#mosaic .state', 'Verified');
	await sees(page, '#mosaic .result', '832 tiles, each once');
	await agreed(page);

	await pauseWhilePainting(page, 2, 1);
	await click(page, 'Kill node 2');
	await sees(page, '#mosaic .state', 'Verified');
	await click(page, 'Restart node 2');
	await agreed(page);
}

/** The text of the deadlock comes to an end if one of its nodes is killed. A freeze keeps the jobs from ending before that. */
async function unfinished(page) {
	const freeze = `${process.env.MOUNT}/freezes/@all`;
	await writeFile(freeze, '10m\n');
	await click(page, 'Make a deadlock');
	await sees(page, '.outcome', 'After 2 seconds');
	await click(page, 'Kill node 1');
	await page.locator('#shell').scrollIntoViewIfNeeded();
	await sees(page, '.outcome', 'Node 1 stopped answering');
	await click(page, 'Restart node 1');
	await agreed(page);
	await rm(freeze);
}

/** A node is killed and restarted from the dock, without scrolling back to its card. The graphs mark what happened. */
async function dock() {
	const page = await open(0, laptop);
	await page.waitForSelector('#dock', { state: 'hidden' });
	await page.click('nav a[href="#replication"]');
	const id = await leader(page);
	await inWindow(page, page.locator('#dock').getByRole('button', { name: `Kill node ${id}` }));
	await click(page, `Kill node ${id}`, '#dock');
	await sees(page, `#dock [data-node="${id}"]`, 'Killed');
	await sees(page, '#dock', 'Two nodes agree');
	for (const [graph, unit] of [['ops', 'ops/s'], ['latency', 'ms'], ['lag', 'commits']]) {
		await page.waitForSelector(`.${graph} canvas[aria-description*=" ${unit},"][aria-description*="Node ${id} killed"][aria-description*="elected"]`);
		await drawn(page, `.${graph} canvas`, 'bad');
	}
	await sees(page, '.lag .legend', /Node 0: \d.*Node 1: \d.*Node 2: \d/);
	await shoot(page, 'dock', false);
	await click(page, `Restart node ${id}`, '#dock');
	await sees(page, '#dock', 'All three nodes agree');
	await page.close();
}

async function minority(page) {
	await page.request.post(`${urls[2]}/_playground/locks/take`, { data: { name: 'lost', seconds: 600 }, failOnStatusCode: true });
	await sees(page, '.held li[data-key="lost"]', 'Held by node 2');
	for (const id of [0, 1]) {
		await click(page, `Kill node ${id}`);
		await sees(page, card(id), 'Killed');
	}
	await sees(page, '.verdict', 'No majority');
	await sees(page, '#serving', 'Moved to node 2'); // or the request may go to node 1 while it ends
	await click(page, 'Kill node 2');
	await sees(page, '#toast[data-tone="bad"]', 'last');
	await sees(page, '.held', 'have lost their locks');
	assert.equal(await page.locator('.held li').count(), 0);
	await shoot(page, 'minority');
	for (const id of [0, 1]) await click(page, `Restart node ${id}`);
	await agreed(page);
}

/** Ends the playground, so it is the last scene. */
async function offline(page) {
	process.kill(Number(process.env.SUPERVISOR));
	await sees(page, '.verdict', 'No node answers');
	await page.waitForSelector('#locks[data-stale]');
}

export default { kill, pause, partition, mosaic, waiting, unfinished, dock, minority, offline };
