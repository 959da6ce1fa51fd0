#!/bin/sh
# Makes the Secrets with the certificates of etcd and of Lokt's daemons, in the current context of kubectl.
# They last two years. Run it again to renew them: it keeps the CA, so nothing needs a restart.
set -eu
[ $# = 0 ] || { echo "usage: secret.sh (creates or renews the Secrets in the current context of kubectl)" >&2 && exit 64; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM HUP

quietly() { "$@" 2>"$work/said" || { cat "$work/said" >&2 && exit 1; }; }
ca_read() { kubectl -n lokt get secret etcd-ca -o "go-template={{index .data \"tls.$1\" | base64decode}}" >"$work/ca.$1"; }

# certify FILE NAME EXTENSIONS FLAG…: makes FILE.key and FILE.crt. The flags say who signs, and for how long.
certify() {
	file=$work/$1
	quietly openssl req -newkey rsa:2048 -nodes -subj "/CN=$2" -keyout "$file.key" -out "$work/request"
	printf '%b\n' "$3" >"$work/extensions"
	shift 3
	quietly openssl x509 -req -sha256 -in "$work/request" -extfile "$work/extensions" -set_serial "0x$(openssl rand -hex 16)" \
		-out "$file.crt" "$@"
}

# issue SECRET EXTENSIONS
issue() {
	certify tls "$1" "$2" -CA "$work/ca.crt" -CAkey "$work/ca.key" -days 730
	kubectl -n lokt create secret generic "$1" --from-file "$work/ca.crt,$work/tls.crt,$work/tls.key" --dry-run=client -o yaml |
		kubectl apply --server-side -f -
}

found=$(kubectl get namespace lokt --ignore-not-found -o name)
[ -n "$found" ] || kubectl create namespace lokt --save-config
found=$(kubectl -n lokt get secret etcd-ca etcd-member --ignore-not-found -o name) # a second CA would shut the daemons out
if [ -z "$found" ]; then
	certify ca etcd-ca 'basicConstraints=critical,CA:TRUE\nkeyUsage=keyCertSign' -signkey "$work/ca.key" -days 7300
	kubectl -n lokt create secret tls etcd-ca --cert "$work/ca.crt" --key "$work/ca.key"
fi
ca_read crt
ca_read key
# A member looks up the address of each peer that connects. With another domain than cluster.local that only takes longer.
members=$(printf 'DNS:etcd-%s.etcd.lokt.svc,' 0 1 2)'DNS:*.etcd.lokt.svc.cluster.local,IP:127.0.0.1'
issue etcd-member "extendedKeyUsage=serverAuth,clientAuth\nsubjectAltName=$members"
issue etcd-client extendedKeyUsage=clientAuth
