// A proxy in front of a test's etcd, which acts like other versions of etcd and like an HTTP proxy with a size limit.
//
//	node etcd-proxy.js PORT URL [future] [strict] [small] [wary] [busy]
//
// future: the status has the version 3.7. strict: only root may see the status or compact.
// small: a request above 700 kB gets HTTP 413. wary: the status needs a token that etcd has checked.
// busy: each login fails after 300 ms, and its time is printed. Prints "ready" once it listens on 127.0.0.1.
//
// A signal spoils the connections that are open, as if a load balancer had led them to a bad member. After SIGHUP that member
// has no leader, and after SIGUSR2 it answers only for its status. Prints "spoiled" then.
'use strict';
const http2 = require('http2');

const [port, url, ...modes] = process.argv.slice(2);
const ignore = () => {};
const sessions = new Set();
const RANGE = Buffer.from('\0\0\0\0\x07\x0a\x05lokt/', 'latin1'); // reads the key lokt/

function reject(stream, code, words) {
	const error = { 'grpc-status': code, 'grpc-message': `etcdserver: ${words}` };

	if (!stream.closed) stream.respond({ ':status': 200, 'content-type': 'application/grpc', ...error }, { endStream: true });
}

function forward(etcd, stream, headers, first) {
	const call = etcd.request(headers, { endStream: false });
	const future = modes.includes('future') && headers[':path'].endsWith('/Status');
	let trailers = {};

	call.on('error', ignore).on('trailers', (got) => (trailers = got));
	call.on('response', (got) => {
		if (stream.closed) return;
		stream.respond(got, 'grpc-status' in got ? { endStream: true } : { waitForTrailers: true });
	});
	call.on('data', (data) => {
		const version = future ? data.toString('latin1').search(/3\.\d\.\d/) : -1;

		if (version >= 0) data.write('3.7', version);
		if (!stream.session?.fault || !headers.hasleader) stream.write(data);
	});
	call.on('end', () => stream.end());
	stream.on('wantTrailers', () => stream.sendTrailers(trailers)).on('close', () => call.close());
	call.write(first);
	stream.pipe(call);
}

function serve(etcd, stream, headers, first) {
	if (stream.session?.fault && headers.hasleader) {
		if (stream.session.fault === 'SIGHUP') reject(stream, 14, 'no leader');
	} else if (modes.includes('strict') && /\/(Status|Compact)$/.test(headers[':path'])) {
		reject(stream, 7, 'permission denied');
	} else if (modes.includes('wary') && headers[':path'].endsWith('/Status')) {
		const check = etcd.request({ ...headers, ':path': '/etcdserverpb.KV/Range' }).on('error', ignore);

		stream.pause();
		check.on('response', () => forward(etcd, stream, headers, first)).resume().end(RANGE);
	} else if (modes.includes('busy') && headers[':path'].endsWith('/Authenticate')) {
		console.log('login', Math.round(performance.now()));
		setTimeout(reject, 300, stream, 14, 'request timed out');
	} else if (modes.includes('small') && first.readUInt32BE(1) > 700000) {
		stream.respond({ ':status': 413, 'content-type': 'text/html' });
		stream.end('<html>Too large</html>');
	} else {
		forward(etcd, stream, headers, first);
	}
}

const server = http2.createServer().on('session', (session) => {
	const etcd = http2.connect(url).on('error', ignore).on('close', () => session.destroy());

	sessions.add(session);
	session.on('error', ignore).on('close', () => (sessions.delete(session), etcd.destroy()));
	session.on('stream', (stream, headers) => {
		stream.on('error', ignore).once('data', (first) => serve(etcd, stream, headers, first));
	});
});
for (const signal of ['SIGHUP', 'SIGUSR2']) {
	process.on(signal, () => {
		for (const session of sessions) session.fault = signal;
		console.log('spoiled');
	});
}
server.listen(Number(port), '127.0.0.1', () => console.log('ready'));
