// Runs the browser tests ("scenes") named as arguments, or by default all except those of page-locks.sh and
// page-mishaps.sh. Each scene gets the page of node 0, and must leave all nodes working.
import assert from 'node:assert/strict';
import { actions, browser, errors, open, shoot } from './browser.js';
import faults from './faults.js';
import items from './items.js';
import jobs from './job-steps.js';
import locks from './locks.js';
import mishaps from './mishaps.js';
import panels from './panels.js';

const usual = { ...items, ...panels, ...faults };
const scenes = { ...usual, ...locks, ...jobs, ...mishaps };
const page = await open(0);
try {
	await shoot(page, 'first');
	for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(usual)) {
		const start = Date.now();
		actions.length = 0;
		await scenes[name](page);
		assert.deepEqual(errors, []);
		console.log(`ok ${name} (${Date.now() - start} ms)`);
	}
} catch (error) {
	console.log(errors, (await page.innerText('body')).replaceAll(/\s+/g, ' '));
	await shoot(page, 'failure');
	throw error;
} finally {
	await browser.close();
}
