// Drives examples/server.js. ../server-examples.sh describes the commands and the output.
'use strict';
const { withLock } = require('../../../../examples/server.js');

const path = process.argv[2];
const cancel = new AbortController();
require('node:events').setMaxListeners(0, cancel.signal); // all waits share it
const { promise: finished, resolve: finish } = Promise.withResolvers();

function work(token, lost, slots) {
	console.log(`got ${token} ${JSON.stringify(slots)}`);
	lost.onabort = () => console.log('stopping');
	return finished;
}

function lock() {
	withLock(path, cancel.signal, work).then(
		() => console.log('done'),
		(error) => console.log(error.name === 'AbortError' ? 'cancelled' : `failed ${error.message}`),
	);
}

async function race() {
	for (let turn = 0; turn < 100; turn++) {
		await withLock(path, AbortSignal.timeout(turn % 25), async () => {}).catch((error) => {
			if (error.name !== 'TimeoutError') throw error;
		});
	}
	console.log('raced');
}

const commands = { lock, race, finish, cancel: () => cancel.abort() };
process.on('SIGTERM', () => console.log('draining'));
require('node:readline').createInterface(process.stdin).on('line', (line) => (commands[line] ?? console.log)(line));
