// The browser test of the Jobs panel on the playground's page.
import assert from 'node:assert/strict';
import { rm, writeFile } from 'node:fs/promises';
import { agreed, browser, click, open, sees, shootWidths, urls } from './browser.js';

const row = '#jobs tr[data-key^="backup "]';
const lines = '#jobs .terminal li';

/** Plays the panel's four steps. On a slow machine the job may be overdue at any time, so most checks read its runs. */
async function jobs(page) {
	await click(page, 'Start on all nodes');
	await sees(page, `${row} .runs`, /^✓$/);
	await page.waitForSelector(`${lines} .badge[data-tone="warn"]`, { state: 'detached' });
	assert.deepEqual((await page.locator(`${lines} .badge`).allTextContents()).sort(), ['exit 0', 'skipped', 'skipped']);
	assert.equal(await page.locator(`${lines} [data-tone="bad"]`).count(), 0);
	await sees(page, lines, 'guard backup --try --every');

	await click(page, 'Make the job fail');
	await sees(page, `${row} .runs`, /^✓✗$/);
	assert.deepEqual(await page.$$eval(`${row} .runs span`, (runs) => runs.map((run) => run.dataset.tone)), ['good', 'bad']);
	await page.click(`${lines} code`);
	assert.equal(await page.evaluate(() => getSelection().toString()), await page.getAttribute(`${lines} code`, 'title'));
	await sees(page, `${row} [data-tone="bad"]`, /failed|overdue/);
	await page.fill('[name=lock]', 'backup');
	await click(page, 'Explain', '#locks form');
	await sees(page, '#shell samp', 'backup');
	assert.doesNotMatch(await page.textContent('#shell samp'), /HOME|output/);

	const other = await open(2);
	await click(page, 'Run it and kill its node');
	await sees(page, lines, 'cluster/kill/1');
	for (const tab of [page, other]) await sees(tab, row, /✓✗✗.*its host was lost/);
	await other.close();
	await shootWidths(page, 'jobs');

	await sees(page, `${row} [data-tone="bad"]`, 'overdue');
	await click(page, 'Acknowledge');
	await sees(page, `${row} .badge`, 'acknowledged');
	await sees(page, lines, 'jobs --ack backup');
	await click(page, 'Let it succeed');
	await sees(page, `${row} [data-tone="good"]`, 'ok');
	await click(page, 'Bring node 1 back');
	await agreed(page);
}

/** A job on a frozen lock waits until the freeze ends. */
async function frozenJob(page) {
	const freeze = `${process.env.MOUNT}/freezes/backup`;
	await writeFile(freeze, '10m\n');
	await click(page, 'Let it succeed');
	await sees(page, `${lines}:first-child .row`, /asked for a run that succeeds\.waiting$/);
	await rm(freeze);
	await sees(page, `${lines}:first-child .badge`, 'exit 0');
}

/** A lock that was taken as in the Locks panel is listed only on request. */
async function unwatched(page) {
	await page.request.post(`${urls[0]}/_playground/locks/take`, { data: { name: 'unwatched', seconds: 0.01 }, failOnStatusCode: true });
	await page.getByLabel('Show unwatched jobs').check();
	await sees(page, '#jobs tr', 'unwatched');
	await page.getByLabel('Show unwatched jobs').uncheck();
	await page.waitForSelector('#jobs tr[data-key^="unwatched "]', { state: 'detached' });
}

/** A browser in another time zone than the nodes' shows both times of a row by its own clock. */
async function timeZone() {
	const timeZone = 'Pacific/Chatham';
	const page = await browser.newPage({ timezoneId: timeZone, viewport: { width: 1280, height: 4000 } });
	const data = { name: 'zoned', seconds: 0.01, overdue: 1 };
	await page.request.post(`${urls[0]}/_playground/locks/take`, { data, failOnStatusCode: true });
	await page.goto(urls[0]);
	await sees(page, '#jobs tr[data-key^="zoned "]', 'not started since');
	const { last } = (await (await page.request.get(`${urls[0]}/_playground/jobs`)).json()).jobs.find((job) => job.name === data.name);
	const [ended, began] = [0, last.held_ms].map((ms) => new Date(Date.parse(last.ended_ts) - ms).toLocaleTimeString('en-GB', { timeZone }));
	const day = new Date(Date.parse(last.ended_ts) - last.held_ms).toLocaleDateString('en-GB', { timeZone, weekday: 'short' });
	assert.deepEqual(await page.locator('#jobs tr[data-key^="zoned "] :is(.success, .detail)').allTextContents(), [ended, `not started since ${day} ${began}`]);
	await page.close();
}

export default { jobs, frozenJob, unwatched, timeZone };
