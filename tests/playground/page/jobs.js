// Checks in a browser the pages of lokt jobs --html that jobs-page.sh has written to the current folder.
import assert from 'node:assert/strict';
import { pathToFileURL } from 'node:url';
import { browser, shoot } from './browser.js';

const MINUTE_MS = 60000;
const hostile = process.env.HOSTILE;
const faults = [];

async function open(file, options, prepare) {
	const page = await browser.newPage(options);
	const url = pathToFileURL(file).href;
	page.setDefaultTimeout(120000);
	page.on('pageerror', (error) => faults.push(error.stack));
	page.on('console', (message) => faults.push(message.text()));
	page.on('request', (request) => request.url() === url || faults.push(request.url()));
	await prepare?.(page);
	await page.goto(url);
	return page;
}

const card = (page, name) => page.locator('article', { has: page.getByRole('heading', { name, exact: true }) });
const row = (page, name) => page.locator('.rows > div', { has: page.getByText(name, { exact: true }) });

async function boardWithoutScript() {
	const page = await open('jobs.html', { javaScriptEnabled: false });
	assert.match(await page.title(), /^4 jobs in trouble/);
	assert.deepEqual(await page.locator('h3').allTextContents(), ['stopped', 'billing', 'described', 'late']);
	assert.match(await card(page, 'stopped').innerText(), /overdue .*not started since .*lokt why stopped/s);
	assert.match(await card(page, 'late').innerText(), /holder\s+ci-40 .*queue 1\s+ci-43 /s);
	assert.equal(await card(page, 'late').locator('q').textContent(), hostile);
	assert.match(await row(page, 'job-1').innerText(), /^job-1\s+ok\s+\w+ ago\s*$/);
	assert.match(await row(page, 'deploy').innerText(), /ci-41/);
	assert.ok((await row(page, 'release').textContent()).includes(hostile.slice(0, 20)));
	assert.ok((await card(page, 'described').locator('.about').textContent()).startsWith(`${hostile}??000`));
	assert.equal(await page.locator('img, body script').count(), 0);
	assert.equal(await page.locator('.rows > div').count(), 25);
	for (const [name, mark] of [['billing', 'failed'], ['stopped', 'ok'], ['release', 'frozen'], ['deploy', 'held'], ['deploy', 'refused']])
		assert.equal(await row(page, name).locator(`path.${mark}`).count(), 1, `${name} has the mark ${mark}`);
	await page.close();
}

/** No name is cut, and the axis and the legend show while the table fills the window. */
async function tableFits(page, width) {
	await page.setViewportSize({ width, height: 300 });
	const seen = await page.evaluate(() => {
		document.querySelectorAll('.rows > div')[12].scrollIntoView({ block: 'center' });
		const boxes = ['.axis', '.legend'].map((part) => document.querySelector(part).getBoundingClientRect());
		return {
			cut: [...document.querySelectorAll('.rows a')].filter((name) => name.scrollWidth > name.clientWidth).length,
			inSight: boxes.map((box) => box.top >= 0 && box.bottom <= innerHeight + 1),
		};
	});
	assert.deepEqual(seen, { cut: 0, inSight: [true, true] });
}

async function screens() {
	const page = await open('jobs.html');
	for (const [colorScheme, background] of [['light', 'rgb(243, 245, 249)'], ['dark', 'rgb(11, 15, 23)']]) {
		for (const width of [1280, 360]) {
			await page.emulateMedia({ colorScheme });
			await page.setViewportSize({ width, height: 720 });
			const seen = await page.evaluate(() => [getComputedStyle(document.body).backgroundColor, document.documentElement.scrollWidth]);
			assert.deepEqual(seen, [background, width]);
			await shoot(page, `jobs-${colorScheme}-${width}`);
			await tableFits(page, width);
		}
	}
	await page.close();
}

async function ageing() {
	const page = await open('jobs.html', {}, (tab) => tab.clock.install());
	const made = Date.parse(await page.getAttribute('#made', 'datetime'));
	for (const [minutes, filter] of [[5, 'none'], [20, 'grayscale(1)']]) {
		await page.clock.setSystemTime(made + minutes * MINUTE_MS);
		await Promise.all([page.waitForEvent('load'), page.clock.runFor(MINUTE_MS)]);
		assert.equal(await page.locator('main').evaluate((main) => getComputedStyle(main).filter), filter);
	}
	assert.match(await page.getByRole('alert').innerText(), /out of date\. It was made 2\d minutes ago/);
	await shoot(page, 'jobs-old', false);
	await page.close();
}

async function otherPages() {
	for (const [name, text] of [['empty', /lokt guard hello -- echo hello/], ['down', /The mount is down.*\/none/s]]) {
		const page = await open(`${name}.html`);
		assert.match(await page.innerText('main'), text);
		await shoot(page, `jobs-${name}`, false);
		await page.close();
	}
}

/** The policy stops a script that got into the page. */
async function policy() {
	const page = await open('jobs.html');
	await page.evaluate(() => document.body.append(Object.assign(document.createElement('script'), { text: 'document.title = "ran"' })));
	assert.notEqual(await page.title(), 'ran');
}

try {
	for (const scene of [boardWithoutScript, screens, ageing, otherPages]) await scene();
	assert.deepEqual(faults, []);
	await policy();
} finally {
	await browser.close();
}
