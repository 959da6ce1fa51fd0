// Prints the longest task of the page's main thread during a benchmark, from Chromium's trace. For ../figures.
import assert from 'node:assert/strict';
import { browser, click, laptop, open, sees, shoot } from './browser.js';

const page = await open(0, laptop);
try {
	await page.fill('#benchmark [name="concurrency"]', '512');
	await page.fill('#benchmark [name="duration_secs"]', '8');
	await click(page, 'Start benchmark');
	await browser.startTracing(page, { categories: ['disabled-by-default-devtools.timeline'] });
	await new Promise((resolve) => setTimeout(resolve, 8000)); // Waiting for an element would run tasks in the page.
	const events = JSON.parse(await browser.stopTracing()).traceEvents;
	const threads = events.filter((event) => event.args?.name === 'CrRendererMain');
	const tasks = events.filter((event) => event.name === 'RunTask' && threads.some(({ pid, tid }) => pid === event.pid && tid === event.tid));
	const longest = (clock) => Math.round(Math.max(...tasks.map((task) => task[clock] ?? 0)) / 1000);
	assert.ok(tasks.length > 0, 'the trace has no tasks');
	console.log(`| longest task of the page | ${longest('dur')} ms, or ${longest('tdur')} ms in CPU time;`,
		`${tasks.filter((task) => task.dur > 50000).length} of ${tasks.length} over 50 ms |`);
	await sees(page, '#benchmark .state', 'Finished');
	await shoot(page, 'bench-peak');
} finally {
	await browser.close();
}
