// Browser tests of the Locks panel on the playground's page.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { open, rm, writeFile } from 'node:fs/promises';
import { click, sees, shoot, shootWidths } from './browser.js';

const row = (name) => `#locks li[data-key="${name}"]`;
const free = (page, name) => page.waitForSelector(row(name), { state: 'detached' });

/** Clicks a button, and returns the shell line that appears, as a click on it selects and copies it. */
async function lineOf(page, name, within) {
	await page.$$eval('#shell li', (entries) => entries.forEach((entry) => entry.classList.add('old')));
	await click(page, name, within);
	await page.click('#shell li:not(.old) code:visible');
	assert.equal(await page.locator('#shell li:not(.old) code:visible').count(), 1, 'an action shows one command');
	const line = await page.evaluate(() => getSelection().toString());
	await page.waitForSelector('#shell code[aria-busy]', { state: 'detached' });
	assert.equal(await page.evaluate(() => navigator.clipboard.readText()), line);
	return line;
}

/** Runs a line as a person would who pastes it. Returns its exit code and output. */
export async function paste(line) {
	const shell = spawn('sh', ['-c', line], { cwd: '/', stdio: ['ignore', 'pipe', 'pipe'] });
	let output = '';
	for (const stream of [shell.stdout, shell.stderr]) stream.on('data', (text) => (output += text));
	return [(await once(shell, 'close'))[0], output];
}

export async function choose(page, name, kind) {
	await page.fill('[name=lock]', name);
	await page.selectOption('[name=kind]', kind);
	await page.fill('[name=seconds]', '600');
}

/** The switch shows file operations, which work after the panel's cd. The other scenes use the lokt commands. */
async function files(page) {
	await page.getByRole('switch').check();
	await sees(page, '.cd', /^cd \/.*node0/);
	const [cd, ...opening] = await page.locator('.opening code').allTextContents();
	assert.deepEqual(opening, ['ls', 'cat status.json', 'cat audit']);
	await choose(page, 'plain', 'ttl');
	const guard = await lineOf(page, 'Take on node 0');
	await sees(page, '#shell', 'needs the lokt command');
	assert.match(await lineOf(page, 'Break', row('plain')), /^rm locks\/plain@token=\d+$/);
	assert.equal((await paste(`${cd} && ${guard.replace('sleep 600', 'true')}`))[0], 0);
	await choose(page, 'plain', 'exclusive');
	assert.match(await lineOf(page, 'Take on node 1'), /^\( sleep 600; exit \) 9>locks\/plain/);
	await sees(page, row('plain'), 'Held by node 1');
	assert.match((await paste(`${cd} && ${await lineOf(page, 'Explain', row('plain'))}`))[1], /"node-1"/);
	await sees(page, '#shell .badge[data-tone=""]', 'answered');
	assert.equal(await page.locator('.if-lost:visible').count(), 0);
	await click(page, 'Break', row('plain'));
	await free(page, 'plain');
	await sees(page, '#shell [data-node="1"]:has(samp:visible)', /exit 137.*guard plain.*the hold is lost/);
	await sees(page, '#shell [data-node="1"]:has(.if-lost:visible)', /its command was killed\s*It was lokt that killed the job.*would keep running/);
	await shootWidths(page, 'locks');
	await paste(`${cd} && ( sleep 0.1; exit ) 9>locks/normal`);
	await sees(page, '#audit li:not(:has([data-tone]))', /released the lock normal.*(auto-prune|release)/);
	const removed = await open(`${process.env.MOUNT}/files/removed`, 'w');
	await rm(`${process.env.MOUNT}/files/removed`);
	await removed.write('text');
	await sees(page, '#audit li', 'Node 0 wrote to a file that has since been removed');
	await removed.close();
	await paste(`${cd} && : >files/dated && touch -d @1700000000.123456789 files/dated`);
	await page.click('#audit li:has-text("1700000000123456789") summary');
	await sees(page, '#audit pre:visible', '1700000000123456789');
	await shootWidths(page, 'audit');
	await click(page, 'Resume', '#audit');
	await page.getByRole('switch').uncheck();
}

async function locks(page) {
	await choose(page, 'deploy', 'exclusive');
	await click(page, 'Take on node 1');
	await sees(page, row('deploy'), 'Held by node 1');
	await sees(page, '#shell li', 'Node 1 asked for the lock deploy');
	await click(page, 'Take on node 2');
	await sees(page, row('deploy'), 'Queue: 1. node 2');
	await sees(page, '#shell li[data-node="1"] .badge', 'running');
	await sees(page, '#shell li[data-node="2"] .badge', 'waiting');
	const why = await lineOf(page, 'Explain', row('deploy'));
	await sees(page, '#shell li', /deploy is held by node-1[^]*queue +1\. node-2[^]*What you can do/);
	assert.match((await paste(why))[1], /deploy is held by node-1/);
	await shoot(page, 'why');
	await click(page, 'Break', row('deploy'));
	await sees(page, row('deploy'), 'Held by node 2');
	await sees(page, '#shell li[data-node="1"]', 'the hold is lost');
	await sees(page, '#audit li', /Node 1 lost the lock deploy, because it was released by force.*\d\d:\d\d:\d\d.*force-break.*hash [0-9a-f]{8}/);
	await click(page, 'Pause', '#audit');
	const freeze = await lineOf(page, 'Freeze', '#locks form');
	await sees(page, '#shell li', /^Froze deploy for/);
	await sees(page, row('deploy'), /Frozen, \d+ s left/);
	await writeFile(`${process.env.MOUNT}/freezes/deploy`, '10m <i>repairs</i>\n');
	await sees(page, row('deploy'), '<i>repairs</i>');
	assert.doesNotMatch(await page.innerText('#audit ol'), /freeze/);
	await click(page, 'Resume', '#audit');
	await sees(page, '#audit li', '<i>repairs</i>');
	const thaw = await lineOf(page, 'Unfreeze', row('deploy'));
	await sees(page, '#audit li', /deploy was unfrozen.*unfreeze/);
	assert.equal((await paste(freeze))[0], 0);
	await sees(page, row('deploy'), '(from the playground)');
	assert.equal((await paste(thaw))[0], 0);
	await page.waitForSelector(`${row('deploy')} .frozen:empty`, { state: 'attached' });
	await page.fill('[name=lock]', 'no good');
	await click(page, 'Take on node 0');
	await sees(page, '#toast[data-tone="bad"]', 'name. Use 1 to 128 letters');
	await page.fill('[name=lock]', 'good');
	await click(page, 'Explain', '#locks form');
	await sees(page, '#shell li', 'why good');
	assert.equal(await page.textContent('#toast'), '', 'an error goes when the next action succeeds');
}

/** Each kind is taken by a click and broken. Its shell line then makes the same hold, which the line of the break ends. */
async function kinds(page) {
	const looks = { exclusive: /Held by node 1/, ttl: /expires in [0-3] s/, shared: /Shared by node 1/, slots: /1 of 2 slots/,
		group: /as database\+group/, lease: /Leased to node 1.*expires in \d{3} s/ };
	for (const [kind, look] of Object.entries(looks)) {
		await choose(page, kind, kind);
		const take = await lineOf(page, 'Take on node 1');
		await sees(page, row(kind), look);
		const remove = await lineOf(page, 'Break', row(kind));
		await free(page, kind);
		const pasted = paste(take);
		// The page shows a lease a second before its answer, which waits for the job of the broken one to end.
		if (kind === 'lease') await pasted;
		await sees(page, row(kind), look);
		const [, token] = (await page.textContent(row(kind))).match(/token (\d+)/);
		assert.deepEqual(await paste(remove.replace(/token=\d+/, `token=${token}`)), [0, '']);
		assert.match((await pasted)[1], kind === 'lease' ? /is leased/ : /the hold is lost/);
	}
	await choose(page, 'gpu', 'slots');
	for (const node of [0, 1, 2]) await click(page, `Take on node ${node}`);
	await sees(page, row('gpu'), /2 of 2 slots[^]*Queue: 1\./);
	await shoot(page, 'slots');
}

/** A freeze lets both jobs begin at once, however slowly they start. */
async function deadlock(page) {
	async function together(start) {
		await writeFile(`${process.env.MOUNT}/freezes/@all`, '10m\n');
		const jobs = await start();
		for (const name of ['left', 'right']) await sees(page, row(name), 'Queue: 1.');
		await rm(`${process.env.MOUNT}/freezes/@all`);
		return Promise.all(jobs ?? []);
	}
	await together(() => click(page, 'Make a deadlock'));
	await sees(page, '#shell li', /exit 2[^]*waiting would deadlock/);
	await sees(page, '#shell li', /exit 0.*guard (left|right)/);
	const refused = Number(await page.getAttribute('#shell li:has-text("would deadlock")', 'data-node'));
	const names = ['left', 'right'];
	assert.equal(await page.textContent('.outcome'), `Node ${1 - refused} held “${names[1 - refused]}” and waited for node ${refused}, `
		+ `which held “${names[refused]}” and waited for node ${1 - refused}. `
		+ `Lokt refused node ${refused}, so its job exited with 2, and node ${1 - refused} got both locks.`);
	await shoot(page, 'deadlock');
	for (const name of ['left', 'right']) await free(page, name);
	const lines = (await page.locator('#shell code:visible').allTextContents()).slice(0, 2);
	const [winner, loser] = (await together(() => lines.map(paste))).sort();
	assert.deepEqual([winner[0], loser[0]], [0, 2]);
	assert.match(loser[1], /waiting would deadlock/);
}

/** One failed poll of a job does not count as a node that has stopped answering. A freeze keeps the jobs running until then. */
async function hiccup(page) {
	const freeze = `${process.env.MOUNT}/freezes/@all`;
	await writeFile(freeze, '10m\n');
	await page.route('**/locks/jobs/*', (route) => route.abort(), { times: 1 });
	const failed = page.waitForEvent('requestfailed', (request) => request.url().includes('/locks/jobs/'));
	await click(page, 'Make a deadlock');
	const url = (await failed).url();
	await page.waitForResponse(url);
	assert.match(await page.textContent('.outcome'), /After 2 seconds/);
	await rm(freeze);
	await sees(page, '.outcome', /refused|without a deadlock/);
	for (const name of ['left', 'right']) await free(page, name);
}

export default { files, locks, kinds, deadlock, hiccup };
