// A proxy in front of a test's etcd, which acts like other versions of etcd and like an HTTP proxy with a size limit.
//
//	node etcd-proxy.js PORT URL [future] [strict] [small]
//
// future: the status has the version 3.7. strict: only root may see the status or compact.
// small: a request above 700 kB gets HTTP 413. Prints "ready" once it listens on 127.0.0.1.
'use strict';
const http2 = require('http2');

const [port, url, ...modes] = process.argv.slice(2);
const ignore = () => {};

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
		stream.write(data);
	});
	call.on('end', () => stream.end());
	stream.on('wantTrailers', () => stream.sendTrailers(trailers)).on('close', () => call.close());
	call.write(first);
	stream.pipe(call);
}

function serve(etcd, stream, headers, first) {
	if (modes.includes('strict') && /\/(Status|Compact)$/.test(headers[':path'])) {
		const denial = { 'grpc-status': 7, 'grpc-message': 'etcdserver: permission denied' };

		stream.respond({ ':status': 200, 'content-type': 'application/grpc', ...denial }, { endStream: true });
	} else if (modes.includes('small') && first.readUInt32BE(1) > 700000) {
		stream.respond({ ':status': 413, 'content-type': 'text/html' });
		stream.end('<html>Too large</html>');
	} else {
		forward(etcd, stream, headers, first);
	}
}

const server = http2.createServer().on('session', (session) => {
	const etcd = http2.connect(url).on('error', ignore).on('close', () => session.destroy());

	session.on('error', ignore).on('close', () => etcd.destroy());
	session.on('stream', (stream, headers) => {
		stream.on('error', ignore).once('data', (first) => serve(etcd, stream, headers, first));
	});
});
server.listen(Number(port), '127.0.0.1', () => console.log('ready'));
