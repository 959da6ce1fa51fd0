// Browser tests of what happens to ordinary visitors: a double click, a slow or lost reply, no mouse, and pasted advice.
import assert from 'node:assert/strict';
import { agreed, card, click, sees, shoot, urls } from './browser.js';
import { choose, paste } from './locks.js';

const field = (page, name) => page.locator(`#editor [name=${name}]`);
const closed = (page) => page.waitForSelector('#editor', { state: 'hidden' });
const focused = (page) => page.evaluate(() => document.activeElement.ariaLabel ?? document.activeElement.textContent.slice(0, 40));
const isItems = (url) => url.pathname.startsWith('/api/items');

/** Sends a request for items as another visitor would, to the node that the page uses, and returns the reply. */
async function visitor(page, method, path, data) {
	const [id] = (await page.textContent('#serving')).match(/\d/);
	return (await page.request.fetch(`${urls[id]}/api/items${path}`, { method, data, failOnStatusCode: true })).json();
}

/** Runs `steps`, and returns the changes that the page has requested meanwhile. The icon's request comes after all of them. */
async function changesOf(page, steps) {
	const sent = [];
	const note = (request) => request.method() !== 'GET' && sent.push(`${request.method()} ${new URL(request.url()).pathname}`);
	page.on('request', note);
	await steps();
	await Promise.all([page.waitForRequest('**/icon.svg?last'), page.evaluate(() => void fetch('/icon.svg?last').catch(() => {}))]);
	page.off('request', note);
	return sent;
}

/** Double-clicks a button. The second click comes once the first has changed its label, as it does on a fast machine. */
async function twice(page, selector, label) {
	await page.click(selector);
	await page.locator(`${selector}:not([aria-busy])`, { hasText: label }).hover();
	await page.mouse.down({ clickCount: 2 });
	await page.mouse.up({ clickCount: 2 });
}

/** Keeps the page's next request of that method from being sent, until the returned function is called. */
async function delay(page, method) {
	const { promise, resolve } = Promise.withResolvers();
	let delayed = false;
	await page.route(isItems, async (route) => {
		if (route.request().method() === method && !delayed) {
			delayed = true;
			await promise;
		}
		await route.fallback();
	});
	return resolve;
}

async function doubleClick(page) {
	await visitor(page, 'POST', '', { name: 'kept' });
	await click(page, 'kept');
	assert.deepEqual(await changesOf(page, () => twice(page, '#editor .delete', 'Delete permanently')), []);
	await click(page, 'Cancel', '#editor');

	await click(page, 'kept');
	await page.focus('#editor .delete');
	assert.deepEqual(await changesOf(page, async () => {
		await page.keyboard.down('Enter');
		await sees(page, '#editor .delete:not([aria-busy])', 'Delete permanently');
		await page.keyboard.down('Enter'); // The key is still down, so it repeats.
		await page.keyboard.up('Enter');
	}), []);
	await click(page, 'Cancel', '#editor');

	const power = `${card(1)} .power`;
	assert.deepEqual(await changesOf(page, () => twice(page, power, 'Restart node 1')), ['POST /_playground/cluster/kill/1']);
	assert.deepEqual(await changesOf(page, () => twice(page, power, 'Kill node 1')), ['POST /_playground/cluster/restart/1']);
	await agreed(page);
}

/** Each click on Take asks for one more hold, however soon it follows the last. */
async function quickTakes(page) {
	await choose(page, 'quick', 'shared');
	await page.fill('[name=seconds]', '1');
	assert.deepEqual(await changesOf(page, () => twice(page, '.takers [value="1"]', 'Take')), Array(2).fill('POST /_playground/locks/take'));
	await page.waitForSelector('[aria-busy]', { state: 'detached' });
}

/** The newer version fills only the fields that the visitor has not changed. */
async function newerVersion(page) {
	const { id } = await visitor(page, 'POST', '', { name: 'disputed' });
	await click(page, 'disputed');
	await field(page, 'description').fill('mine');
	await field(page, 'metadata').fill('{"by": "me"}');
	await visitor(page, 'PUT', `/${id}`, { description: 'theirs', status: 'Active' });
	await click(page, 'Save');
	await click(page, 'Load the newer version');
	await sees(page, '.history', 'theirs');
	assert.equal(await field(page, 'description').inputValue(), 'mine');
	await click(page, 'Save');
	await closed(page);
	const { description, status, metadata } = await visitor(page, 'GET', `/${id}`);
	assert.deepEqual([description, status, metadata], ['mine', 'Active', { by: 'me' }]);
}

/** Where both have changed a field to different values, the dialog shows the other's value, as text. */
async function clash(page) {
	const { id } = await visitor(page, 'POST', '', { name: 'clashing' });
	await click(page, 'clashing');
	await field(page, 'name').fill('renamed by me');
	await field(page, 'description').fill('mine');
	await field(page, 'status').selectOption('Active');
	await field(page, 'metadata').fill('{"by": "me"}');
	await visitor(page, 'PUT', `/${id}`, { description: '<i>theirs</i>', status: 'Active', metadata: { by: 'them' } });
	await click(page, 'Save');
	await click(page, 'Load the newer version');
	await sees(page, '.history li', '{"by":"them"}');
	assert.deepEqual(await page.locator('.clash:visible q').allTextContents(), ['<i>theirs</i>', '{"by":"them"}']);
	assert.equal(await page.getAttribute(':focus', 'name'), 'description');
	await shoot(page, 'clash', false);
	await visitor(page, 'PUT', `/${id}`, { status: 'Archived' });
	await click(page, 'Save');
	await click(page, 'Load the newer version');
	await sees(page, '.history li', 'Archived');
	assert.deepEqual(await page.locator('.clash:visible q').allTextContents(), ['<i>theirs</i>', '{"by":"them"}']);
	await click(page, 'Save');
	await closed(page);
	await click(page, 'renamed by me');
	assert.deepEqual([await field(page, 'description').inputValue(), await page.locator('.clash:visible').count()], ['mine', 0]);
	await click(page, 'Cancel', '#editor');
}

/** What was typed for an item that someone has deleted can be saved as a new item. Deleting it again just closes the dialog. */
async function deletedMeanwhile(page) {
	const { id } = await visitor(page, 'POST', '', { name: 'doomed', status: 'Active' });
	await click(page, 'doomed');
	await field(page, 'description').fill('rescued');
	await page.request.delete(`${urls[0]}/api/items/${id}`, { failOnStatusCode: true });
	await click(page, 'Save');
	await sees(page, '.refusal', 'Someone has deleted this item');
	await shoot(page, 'deleted', false);
	await click(page, 'Save as a new item');
	await closed(page);
	const { items } = await visitor(page, 'GET', '?name=doomed');
	assert.deepEqual(items.map((item) => [item.id === id, item.description, item.status]), [[false, 'rescued', 'Active']]);

	await click(page, 'doomed');
	await page.request.delete(`${urls[0]}/api/items/${items[0].id}`, { failOnStatusCode: true });
	await click(page, 'Delete', '#editor');
	await click(page, 'Delete permanently');
	await closed(page);
}

/** The reply to a slow save takes away nothing that was typed after it, in another dialog or in the same. */
async function slowSave(page) {
	let send = await delay(page, 'POST');
	await click(page, '+ New item');
	await field(page, 'name').fill('slow');
	await click(page, 'Save');
	await click(page, 'Cancel', '#editor');
	await click(page, '+ New item');
	await field(page, 'name').fill('second');
	const busy = await page.getAttribute('#editor .save', 'aria-busy');
	const replied = page.waitForResponse((reply) => reply.request().method() === 'POST');
	send();
	await replied;
	await sees(page, '#items td', 'slow');
	assert.deepEqual([await page.isVisible('#editor'), await field(page, 'name').inputValue(), busy], [true, 'second', null]);

	send = await delay(page, 'POST');
	await click(page, 'Save');
	await field(page, 'description').fill('an afterthought');
	send();
	await sees(page, '#editor h2', 'version');
	await page.click('#editor .save:not([aria-busy])');
	await closed(page);
	assert.deepEqual((await visitor(page, 'GET', '?name=second')).items.map((item) => item.description), ['an afterthought']);
	await page.unrouteAll();
}

/** A new item is saved again after its reply was lost: once as it was, and once with another description. */
async function lostReply(page) {
	for (const [name, description, versions] of [['again', '', 1], ['amended', 'more', 2]]) {
		let lost = false;
		await page.route(isItems, async (route) => {
			if (route.request().method() !== 'POST' || lost) return route.fallback();
			lost = true;
			await route.fetch();
			await route.abort();
		});
		await click(page, '+ New item');
		await field(page, 'name').fill(name);
		await click(page, 'Save');
		await sees(page, '.refusal', 'did not answer');
		await field(page, 'description').fill(description);
		await click(page, 'Save');
		await closed(page);
		const { items } = await visitor(page, 'GET', `?name=${name}`);
		assert.deepEqual(items.map((item) => item.description), [description]);
		assert.equal((await visitor(page, 'GET', `/${items[0].id}/history`)).versions.length, versions);
	}
	await page.unrouteAll();
}

/** Presses Tab and then `key`, and returns what that has copied. */
async function copyNext(page, key = 'Enter') {
	await page.evaluate(() => navigator.clipboard.writeText(''));
	await page.keyboard.press('Tab');
	await page.keyboard.press(key);
	await page.waitForSelector('[aria-busy]', { state: 'detached' });
	const line = await page.evaluate(() => navigator.clipboard.readText());
	assert.equal(await page.evaluate(() => getSelection().toString()), line, 'it is selected too, for a browser without a clipboard');
	return line;
}

async function keyboard(page) {
	await page.fill('[name=lock]', 'keys');
	await page.press('#locks form .why', 'Enter');
	await sees(page, '#shell li', 'why keys');
	await page.focus('#shell');
	assert.match(await copyNext(page), /^LOKT_MOUNT=.* why keys$/);
	assert.match(await copyNext(page, 'Space'), /^LOKT_MOUNT=.* guard keys /);
	await sees(page, '.cd', 'cd ');
	await page.getByRole('switch').focus();
	assert.match(await copyNext(page), /^cd /);
	assert.equal(await copyNext(page), 'ls');
	await page.press('#account', 'Enter');
	await page.focus('#login input');
	assert.match(await copyNext(page), /demo playground passwords/);
	await page.keyboard.press('Escape');
	await focusStays(page);
}

/** A button that no longer applies keeps the focus, and does nothing. */
async function focusStays(page) {
	await page.press(`${card(1)} .pause`, 'Enter');
	await sees(page, `${card(1)} .health`, 'Paused');
	await page.waitForSelector('[aria-busy]', { state: 'detached' });
	await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
	assert.equal(await focused(page), 'Pause node 1');
	assert.deepEqual(await changesOf(page, () => page.keyboard.press('Enter')), []);
	await page.keyboard.press('Shift+Tab');
	assert.equal(await focused(page), 'Resume node 1');
	await page.keyboard.press('Enter');
	await sees(page, `${card(1)} .health`, /^Healthy/);
	await agreed(page);
}

/** The advice of Explain and of a waiting job works in a shell that knows nothing of the playground. */
async function advice(page) {
	const row = '#locks li[data-key="advised"]';
	await choose(page, 'advised', 'lease');
	await click(page, 'Take on node 0');
	await sees(page, row, 'Leased to node 0');
	await click(page, 'Freeze', row);
	await sees(page, row, 'Frozen');
	await click(page, 'Explain', row);
	await sees(page, '#shell li', 'why advised');
	await shoot(page, 'advice');
	const text = await page.locator('#shell samp').first().textContent();
	for (const verb of ['unfreeze', 'unlock']) {
		const [, line] = text.match(new RegExp(`^ {2}(.*?lokt ${verb} .*?) {2}`, 'm'));
		const [code, output] = await paste(line);
		assert.equal(code, 0, `${line}\n${output}`);
	}
	await page.waitForSelector(row, { state: 'detached' });

	await click(page, 'Take on node 0');
	await sees(page, row, 'Leased to node 0');
	await choose(page, 'advised', 'exclusive');
	await page.click('.takers [value="0"]:not([aria-busy])');
	assert.equal((await paste(await page.textContent('#shell li:has-text("your own lease;") kbd')))[0], 0);
	await sees(page, row, 'Held by node 0');
	await click(page, 'Break', row);
	await page.waitForSelector(row, { state: 'detached' });
}

/** The page asks only node 2 about the jobs of node 2, even if it leaves its own node while those requests wait. */
async function otherNode(page) {
	// The page still asks about the job of an earlier scene until that has ended.
	await page.locator('#shell .badge[data-tone="warn"]').first().waitFor({ state: 'detached' });
	const asked = new Set();
	let waiting = true;
	await page.route('**/locks/jobs/*', (route) => {
		asked.add(new URL(route.request().url()).origin);
		if (!waiting) route.fallback();
	});
	await choose(page, 'readers', 'shared');
	for (let taken = 0; taken < 3; taken++) {
		await page.click('.takers [value="2"]:not([aria-busy])');
		await page.locator('#shell li', { hasText: 'guard readers' }).nth(taken).waitFor();
	}
	await page.waitForRequest('**/locks/jobs/*');
	await click(page, 'Kill node 0');
	await sees(page, '#serving', 'Moved to node');
	await sees(page, '.verdict', 'Two nodes agree');
	waiting = false;
	await page.waitForResponse('**/locks/jobs/*');
	assert.deepEqual([...asked], [urls[2]]);
	// On a slow machine the election may outlast the locks, and then the jobs have really ended.
	await page.locator('#shell li', { hasText: /running.*guard readers|exit \d+.*guard readers[^]*lokt: / }).nth(2).waitFor();
	await page.unrouteAll();
	await click(page, 'Restart node 0');
	await agreed(page);
}

/** The command of the offline page brings back the same playground. It ends the test's supervisor, so it is the last scene. */
async function startAgain(page) {
	const { id } = await visitor(page, 'POST', '', { name: 'lasting' });
	const stop = `"$LOKT" demo playground stop --dir "\${MOUNT%/node0/mount}"`;
	assert.deepEqual(await paste(stop), [0, '']);
	await sees(page, '.verdict', 'No node answers');
	await shoot(page, 'offline');
	assert.match(await page.textContent('.verdict p'), /start --port \d+ --dir /);
	await page.focus('#cluster .election');
	const [code, output] = await paste(await copyNext(page));
	assert.equal(code, 0, output);
	await agreed(page);
	assert.equal((await visitor(page, 'GET', `/${id}`)).name, 'lasting');
}

export default { doubleClick, quickTakes, newerVersion, clash, deletedMeanwhile, slowSave, lostReply, keyboard, advice, otherNode, startAgain };
