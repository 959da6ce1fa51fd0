# shellcheck shell=bash
# npm_ready: installs the packages of package-lock.json beside this file, unless they are there. Several tests may call it
# concurrently.
npm_ready() (
	cd "$(dirname "${BASH_SOURCE[0]}")" || exit 1
	exec 9<package.json
	flock 9
	cmp -s package-lock.json node_modules/.installed && exit
	npm ci --ignore-scripts --no-audit --no-fund --loglevel=error && cp package-lock.json node_modules/.installed
)
