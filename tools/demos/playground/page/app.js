// Starts the playground's web page. Each panel of the page consists of a <section> in index.html and a module in panels/,
// which this file imports.
import './panels/cluster.js';
import './panels/story.js';
import './panels/mosaic.js';
import './panels/replication.js';
import './panels/locks.js';
import './panels/job-board.js';
import './panels/benchmark.js';
import './panels/items.js';
import './panels/audit.js';
import './panels/security.js';
import { find, make } from './lib/dom.js';
import { connect } from './lib/live.js';
import { watchPanels } from './lib/screen.js';

for (const section of document.querySelectorAll('section')) {
	section.ariaLabel = find(section, 'h2').textContent;
	find(document, 'nav').append(make('a', { href: `#${section.id}` }, section.ariaLabel));
}
const menu = find(document, '#menu');
menu.onclick = () => (menu.ariaExpanded = String(menu.ariaExpanded !== 'true'));
find(document, 'nav').onclick = () => (menu.ariaExpanded = 'false');
watchPanels();
connect();
