// Starts a benchmark by clicks, kills the page's own node, and compares the panel with the API.
import assert from 'node:assert/strict';
import { browser, card, click, errors, exceeds, figure, open, sees, shoot, urls } from './browser.js';
import { drawn, showsResult } from './panels.js';

/** A tab that opens now draws the run from its beginning, at the left of the graphs. */
async function visitor(id) {
	const late = await browser.contexts()[0].newPage();
	await late.goto(urls[id]);
	for (const [graph, colour] of [['rates', 'good'], ['tails', 'warn']]) await drawn(late, `#benchmark .${graph} canvas`, colour, 0.2);
	await late.close();
}

const samples = async () => (await (await fetch(`${urls[1]}/_playground/benchmark/status?from=0`)).json()).samples;
const page = await open(0);
const plan = { concurrency: 9, duration_secs: 300, payload_size: 1024, rate: 200 };
try {
	await sees(page, '#benchmark .intro', 'With the default settings, expect about 9,000 writes');
	const defaults = await Promise.all(['type', 'concurrency', 'payload_size'].map((name) => page.inputValue(`#benchmark [name="${name}"]`)));
	assert.deepEqual(defaults, ['write', '100', '64'], 'the quoted rate was measured with these settings');
	await page.selectOption('#benchmark select', 'Mixed');
	for (const [name, value] of Object.entries(plan)) await page.fill(`#benchmark [name="${name}"]`, String(value));
	await Promise.all([page.waitForResponse((reply) => reply.url().includes('events/benchmark') && reply.ok()), click(page, 'Start benchmark')]);
	await exceeds(page, '#benchmark .rates b', 0);
	assert.ok(await page.isDisabled('#benchmark .start'));
	await sees(page, '#items .changes', /a benchmark item|grouped/);
	await click(page, 'Refresh');
	await sees(page, '#toast', 'up to date');
	await sees(page, '#items .total', /^0 items/);
	while ((await samples()).length < 14) await page.waitForTimeout(500);
	await visitor(1);

	await page.click(`${card(0)} .power`);
	await exceeds(page, '#benchmark .errors', 0);
	await exceeds(page, '#benchmark .done', await figure(page, '#benchmark .done') + 100);
	await click(page, 'Stop', '#benchmark');
	await sees(page, '#benchmark .state', 'Stopped');
	await page.waitForSelector('#benchmark .rates canvas[aria-description*="Node 0 killed"]');
	await visitor(2);

	const run = await (await fetch(`${urls[1]}/_playground/benchmark/status`)).json();
	assert.deepEqual(run, { ...run, ...plan, type: 'mixed' });
	assert.equal(await figure(page, '#benchmark .done'), run.reads + run.writes);
	for (const name of ['avg', 'p50', 'p95', 'p99']) {
		const [value, unit] = (await page.textContent(`#benchmark .${name}`)).split(' ');
		assert.ok(Math.abs(value - run.latency_ms[name] / (unit === 's' ? 1000 : 1)) <= 0.5, name);
	}
	assert.deepEqual(await page.$$eval('#benchmark .bars i', (bars) => bars.map((bar) => bar.offsetHeight > 0)), run.histogram.map((bar) => bar.count > 0));
	await sees(page, '#benchmark .written', `${run.write_mb_per_sec.toFixed(2)} MB/s`);
	await sees(page, '#benchmark .read', `${run.read_mb_per_sec.toFixed(2)} MB/s`);
	await sees(page, '#benchmark .method', 'planned arrival');
	await shoot(page, 'bench');
	await page.setViewportSize({ width: 375, height: 700 });
	await page.waitForFunction(() => document.documentElement.scrollWidth <= 375);
	await shoot(page, 'bench-phone');
	await page.fill('#benchmark [name="rate"]', '');
	await page.fill('#benchmark [name="concurrency"]', '200');
	await showsResult(page, 'Start benchmark', '#benchmark', '#benchmark .rates');
	await page.setViewportSize({ width: 1280, height: 3400 });
	await page.evaluate(() => scrollTo(0, 0));
	await sees(page, '#items .changes', /\d changes \(grouped\)/);
	await shoot(page, 'bench-summed');
	await click(page, 'Stop', '#benchmark');
	await sees(page, '#benchmark .state', 'Stopped');
	assert.deepEqual(errors, []);
} catch (error) {
	console.log(errors, (await page.innerText('#benchmark')).replaceAll(/\s+/g, ' '));
	throw error;
} finally {
	await browser.close();
}
