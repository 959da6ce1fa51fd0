// Browser tests of the data explorer on the playground's page.
import assert from 'node:assert/strict';
import { click, open, sees, shoot, urls } from './browser.js';

const MARKUP = '<i>tea</i> & "cake"';

/** Creates an item by the keyboard alone. */
export async function create(page, name) {
	await page.press('#items .new', 'Enter');
	await page.keyboard.insertText(name);
	await page.keyboard.press('Enter');
	await sees(page, '#items td', name);
}

async function validation(page) {
	await click(page, '+ New item');
	await page.keyboard.type(' ');
	await sees(page, '#name-error', 'The name is empty');
	await page.getByLabel('Metadata').fill('{');
	await sees(page, '#metadata-error', 'not JSON');
	await page.getByLabel('Metadata').fill('{"a":1e999}');
	await page.fill('#editor input', 'infinite');
	await click(page, 'Save');
	await sees(page, '.refusal', 'metadata has a number of more than 15 digits');
	await page.getByLabel('Metadata').fill('{}');
	await page.fill('#editor input', 'x'.repeat(5000));
	await click(page, 'Save');
	await sees(page, '.refusal', 'name');
	await page.keyboard.press('Escape');
	assert.equal(await page.textContent(':focus'), '+ New item');
	await sees(page, '.total', /^0 items/);
}

/** Two people edit one item on two nodes. */
async function versions(page) {
	await create(page, MARKUP);
	await sees(page, '#items tr', /Draft\s*first\s*replicated/);
	await sees(page, '.changes li', new RegExp(`Created ${MARKUP}\\s*replicated`));
	await sees(page, '#audit li', /^Item changes were saved[^]*files\/items\//);
	const other = await open(1);
	await click(page, MARKUP);
	await click(other, MARKUP);
	await other.selectOption('#editor select', 'Active');
	await other.getByLabel('Description').fill(MARKUP);
	await click(other, 'Save');
	await sees(page, '#items tr', /Active\s*v2\s*replicated/);
	await click(page, 'Save');
	await sees(page, '.refusal', 'newer version');
	await click(page, 'Load the newer version');
	await sees(page, '.history', /v2.*Active.*first.*Draft/);
	await sees(page, '#editor .copies', /0: v2.*1: v2.*2: v2/);
	assert.equal(await page.getByLabel('Description').inputValue(), MARKUP);
	assert.equal(await page.locator('i').count(), 0);
	await shoot(page, 'editor');
	await click(page, 'Delete');
	await click(page, 'Delete permanently');
	await sees(other, '.total', /^0 items/);
	await sees(other, '.changes li', `Deleted ${MARKUP}`);
	await other.close();
}

/** An item that is created after a deletion has a higher number than 1, but it is still the item's first version. */
async function firstVersion(page) {
	const { id } = await (await page.request.post(`${urls[0]}/api/items`, { data: { name: 'former' } })).json();
	await page.request.delete(`${urls[0]}/api/items/${id}`, { failOnStatusCode: true });
	await create(page, 'latter');
	assert.equal(await page.textContent('#items tr:has-text("latter") .version'), 'first');
	await sees(page, '.changes .grow', /^Created latter$/);
	await click(page, 'latter');
	await sees(page, '#editor h2', /first$/);
	await sees(page, '.history', /^first/);
	await sees(page, '#editor .copies', 'Node 0: first');
	await click(page, 'Delete');
	await click(page, 'Delete permanently');
	await sees(page, '.total', /^0 items/);
}

async function search(page) {
	for (const name of ['alder', 'birch', 'cedar', 'elm', 'fir', 'hazel', 'larch', 'maple', 'oak']) {
		await page.request.post(`${urls[2]}/api/items`, { data: { name, status: name === 'oak' ? 'Archived' : 'Active' }, failOnStatusCode: true });
	}
	await click(page, 'Refresh');
	await sees(page, '.total', '1 to 8 of 9 items');
	await click(page, 'Next');
	await sees(page, '.total', '9 to 9 of 9 items');
	await page.getByLabel('Search items').fill('cedar');
	await sees(page, '#items', /cedar[^]*\b1 item/);
	await page.getByLabel('Filter by status').selectOption('Archived');
	await sees(page, '#items', 'No item matches');
	await page.getByLabel('Search items').fill('x'.repeat(1001));
	await sees(page, '#items .empty', 'use at most 1000 bytes');
	await page.getByLabel('Search items').fill('');
	await sees(page, '#items', /oak[^]*\b1 item/);
	await page.getByLabel('Filter by status').selectOption('');
}

/** On a phone a long name wraps, even if it is one word. */
async function longNames() {
	const page = await open(0, (tab) => tab.setViewportSize({ width: 390, height: 844 }));
	await page.locator('#items').scrollIntoViewIfNeeded();
	for (const name of ['Quarterly report for the northern region', 'quarterly_report_northern_region']) await create(page, name);
	await shoot(page, 'long-names', false);
	const cut = await page.$$eval('#items :is(td, .link)', (all) => all.filter((each) => each.scrollWidth > each.clientWidth).map((each) => each.textContent));
	assert.deepEqual(cut, []);
	await page.close();
}

export default { validation, versions, firstVersion, search, longNames };
