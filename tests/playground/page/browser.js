// Helpers for the browser tests: they start Chromium, and wait until something is visible on the page.
import { chromium } from 'playwright-core';

export const urls = process.env.NODE_URLS.split(' ');
/** Uncaught exceptions and violations of the content security policy, from all tabs. */
export const errors = [];
/** A line for each click, and for the reply to each request other than GET. A failed scene prints them. */
export const actions = [];
export const browser = await chromium.launch({ executablePath: process.env.CHROMIUM, args: ['--disable-gpu', '--disable-quic'] });
// The page draws only the panels that are in view, so the window has room for all.
const context = await browser.newContext({ viewport: { width: 1280, height: 4000 }, hasTouch: true, permissions: ['clipboard-read', 'clipboard-write'] });
context.setDefaultTimeout(40000 * (process.env.LOKT_TEST_PATIENCE ?? 3)); // A busy machine can starve a tab for long.

context.on('request', async (request) => {
	if (request.method() === 'GET') return;
	const asked = `\t${request.method()} ${request.url()}`;
	const index = actions.push(`${asked}: no reply`) - 1;
	const reply = await request.response().catch(() => null);
	if (reply) actions[index] = `${asked}: ${reply.status()} ${(await reply.text().catch(() => '')).trim().slice(0, 200)}`;
});
process.on('exit', (code) => code && console.log(actions.join('\n')));

/** Waits until an element that matches shows the text. */
export const sees = (page, selector, text) => page.locator(selector, { hasText: text }).first().waitFor();
/** Clicks the button of that name. */
export function click(page, name, within = 'body') {
	actions.push(`click "${name}"`);
	return page.locator(within).getByRole('button', { name, exact: true }).click();
}
/** The selector of a node's card. */
export const card = (id) => `.card[data-node="${id}"]`;
/** Waits until the cluster is whole. */
export const agreed = (page) => sees(page, '.verdict', 'All three nodes agree');
/** The leader's number. */
export const leader = async (page) => Number(await page.getAttribute('.card[data-role="leader"]', 'data-node'));
/** The first number that an element shows. */
export const figure = async (page, selector) => Number((await page.textContent(selector)).replaceAll(',', '').match(/\d+/)?.[0] ?? 0);

/** Waits until the first number that an element shows is above `least`. */
export function exceeds(page, selector, least) {
	return page.waitForFunction(([where, limit]) => document.querySelector(where).textContent.replaceAll(',', '').match(/\d+/)?.[0] > limit,
		[selector, least], { polling: 50 });
}

/** Gives a tab the size of a laptop's window. */
export const laptop = (page) => page.setViewportSize({ width: 1280, height: 720 });

/** Opens a node's page in a new tab, which `prepare` may set up first. */
export async function open(id, prepare) {
	const page = await context.newPage();
	page.on('pageerror', (error) => errors.push(error.stack));
	page.on('console', (message) => /Content.Security.Policy/.test(message.text()) && errors.push(message.text()));
	await prepare?.(page);
	await page.goto(urls[id]);
	await agreed(page);
	return page;
}

/** Saves a screenshot if LOKT_SCREENSHOTS is set. */
export async function shoot(page, name, fullPage = true) {
	if (!process.env.LOKT_SCREENSHOTS) return;
	if (fullPage) await page.evaluate(() => scrollTo(0, 0));
	await page.screenshot({ path: `${process.env.LOKT_SCREENSHOTS}/${name}.png`, fullPage, caret: 'initial' });
}

/** Saves a panel as a desktop and a phone show it, if LOKT_SCREENSHOTS is set. */
export async function shootWidths(page, panel) {
	if (!process.env.LOKT_SCREENSHOTS) return;
	const size = page.viewportSize();
	for (const width of [1440, 390]) {
		await page.setViewportSize({ ...size, width });
		await page.locator(`#${panel}`).screenshot({ path: `${process.env.LOKT_SCREENSHOTS}/${panel}-${width}.png`, caret: 'initial' });
	}
	await page.setViewportSize(size);
}
