// Reloads the page each minute, and greys it out when it is old.
const MINUTE_MS = 60000;
const OLD_MINUTES = 15;

/** @param {string} id */
const element = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @param {number} minutes */
function spellAge(minutes) {
	if (minutes < 120) return `${minutes} minutes`;
	return minutes < 48 * 60 ? `${Math.floor(minutes / 60)} hours` : `${Math.floor(minutes / (24 * 60))} days`;
}

function showAge() {
	const minutes = Math.floor((Date.now() - Date.parse(element('made').getAttribute('datetime') ?? '')) / MINUTE_MS);
	element('old').hidden = minutes < OLD_MINUTES;
	element('age').textContent = spellAge(minutes);
}

showAge();
setInterval(() => {
	showAge();
	// Without a network the browser would show its error page, which never reloads.
	if (navigator.onLine || location.protocol === 'file:') location.reload();
}, MINUTE_MS);
