// Drives the playground's page for the film of tools/demos/playground/record. Writes playground.png, the frames, and a list of
// the frames for ffmpeg to a folder.
import { writeFileSync } from 'node:fs';
import { agreed, browser, click, exceeds, laptop, leader, open, sees, urls } from './browser.js';

const folder = process.argv[2];
const page = await open(0, laptop);
const frames = [];
let filming = true;

async function film() {
	while (filming) {
		const file = `${frames.length}.png`;
		const start = Date.now();
		await Promise.all([page.screenshot({ path: `${folder}/${file}`, caret: 'initial' }), page.waitForTimeout(330)]);
		frames.push(`file ${file}\nduration ${(Date.now() - start) / 1000}\n`);
	}
}

/** Presses a button by the keyboard, so that its focus ring shows where the action is. */
async function press(name) {
	await page.keyboard.press('Shift');
	await page.getByRole('button', { name }).focus();
	await page.waitForTimeout(800);
	await page.keyboard.press('Enter');
}

/** Makes the window as high as all panels but the last. */
const unfold = async () => page.setViewportSize({ width: 1280, height: await page.$eval('#security', (panel) => panel.offsetTop) });

for (const [name, status] of [['Release notes', 'Archived'], ['Backup schedule', 'Active'], ['Feature flags', 'Active'], ['Rollout plan', 'Draft']]) {
	await page.request.post(`${urls[0]}/api/items`, { data: { name, status }, failOnStatusCode: true });
}
const id = await leader(page);
await page.goto(urls[id]);
await agreed(page);
const camera = film();
await press('Paint the mosaic');
await page.waitForTimeout(4000);
await press(`Kill node ${id}`);
await sees(page, '.verdict', 'Two nodes agree');
await exceeds(page, '#mosaic .count', 500);
await press(`Restart node ${id}`);
await agreed(page);
await sees(page, '#mosaic .state', 'Verified');
await page.waitForTimeout(4000);
filming = false;
await camera;
writeFileSync(`${folder}/frames`, frames.join(''));

await unfold();
await page.fill('#benchmark [name="concurrency"]', '512');
await page.fill('#benchmark [name="duration_secs"]', '5');
await click(page, 'Start benchmark');
await sees(page, '#benchmark .state', 'Finished');
await page.request.post(`${urls[0]}/api/items`, { data: { name: 'On-call rota' }, failOnStatusCode: true });
await click(page, 'Start on all nodes');
await sees(page, '#jobs .terminal', 'exit 0');
await click(page, 'Make the job fail');
await page.selectOption('[name=kind]', 'slots');
await page.fill('[name=lock]', 'gpu');
await page.fill('[name=seconds]', '60');
for (const node of [0, 1, 2]) await click(page, `Take on node ${node}`);
await sees(page, '#locks li', '1. node');
await click(page, 'Make a deadlock');
await sees(page, '#shell', 'would deadlock');
await sees(page, '#shell', 'exit 0');
await page.waitForSelector('#toast:empty');
await unfold();
await page.screenshot({ path: `${folder}/playground.png`, caret: 'initial' });
await browser.close();
