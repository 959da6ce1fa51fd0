#!/usr/bin/env bash
# Runs eslint on all JavaScript of the tree, and checks the JSDoc types of the two web pages and of the examples.
# Exit: 0 nothing was found · 1 something was · 77 npm is missing.
set -u
command -v npm >/dev/null || {
	echo "SKIP: no npm here"
	exit 77
}
cd "$(dirname "$0")/../.." || exit 1
here=tests/playground
# shellcheck source=tests/playground/npm-lib.sh
. $here/npm-lib.sh
npm_ready || exit 1

rc=0
$here/node_modules/.bin/eslint --config $here/eslint.config.js --max-warnings 0 . || rc=1
$here/node_modules/.bin/tsc --project $here || rc=1
$here/node_modules/.bin/tsc --project $here/tsconfig.examples.json || rc=1
exit $rc
