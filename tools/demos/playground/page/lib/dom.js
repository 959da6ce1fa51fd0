// Finds, creates and updates DOM elements. Strings are always inserted as text, never as HTML.

/**
 * The element that matches. A selector such as "button.save" gives it the type of its tag.
 * @template {string} S @param {ParentNode} parent @param {S} selector
 * @returns {(S extends `${infer T}${'.'|'['|'#'}${string}` ? T : S) extends infer K ?
 *   K extends keyof HTMLElementTagNameMap ? HTMLElementTagNameMap[K] : HTMLElement : never}
 */
export function find(parent, selector) {
	const element = parent.querySelector(selector);
	if (!element) throw new Error(`index.html has no ${selector}`);
	return /** @type {any} */ (element);
}

/** A new element. @param {string} tag @param {Record<string, unknown>} attributes @param {(Node|string)[]} children */
export function make(tag, attributes, ...children) {
	const element = document.createElement(tag);
	for (const [name, value] of Object.entries(attributes)) {
		if (value !== undefined) element.setAttribute(name, String(value));
	}
	element.append(...children);
	return element;
}

/** A copy of the panel's <template>. @param {HTMLElement} panel */
export const stamp = (panel) => /** @type {HTMLElement} */ (document.importNode(find(panel, 'template').content.children[0], true));

/** Text in a node's colour. @param {number|undefined} id @param {string} text */
export const tinted = (id, text) => make('span', { 'data-node': id }, text);

/**
 * Sets an element's content and tone. Equal text stays, so nothing is redrawn, a selection survives and a screen reader is silent.
 * @param {ParentNode} parent @param {string} selector @param {string|(Node|string)[]} content @param {string} [tone] good, warn, bad or ''
 */
export function show(parent, selector, content, tone) {
	const element = find(parent, selector);
	const parts = [content].flat().filter(Boolean);
	if (element.textContent !== parts.map((part) => (typeof part === 'string' ? part : part.textContent)).join('')) element.replaceChildren(...parts);
	if (tone !== undefined && element.dataset.tone !== tone) element.dataset.tone = tone;
}

/**
 * Gives `parent` one child for each value. A child stays while its key does, so it keeps the focus and a click in progress.
 * @template T @param {HTMLElement} parent @param {T[]} values @param {(value: T) => string} keyOf
 * @param {(value: T) => HTMLElement} create @param {(child: HTMLElement, value: T) => void} [update]
 */
export function list(parent, values, keyOf, create, update) {
	const wanted = new Map(values.map((value) => [keyOf(value), value]));
	const kept = new Map();
	for (const child of [...parent.children]) {
		const key = child.getAttribute('data-key') ?? '';
		if (wanted.has(key)) kept.set(key, child);
		else child.remove();
	}
	[...wanted].forEach(([key, value], index) => {
		const child = kept.get(key) ?? create(value);
		if (!kept.has(key)) child.dataset.key = key;
		update?.(child, value);
		if (parent.children[index] !== child) parent.insertBefore(child, parent.children[index] ?? null);
	});
}
