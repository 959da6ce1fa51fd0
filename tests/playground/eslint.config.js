// The rules for all JavaScript. Paths start at the top of the tree, where lint.sh runs eslint.
import js from '@eslint/js';
import { defineConfig, globalIgnores } from 'eslint/config';
import globals from 'globals';

const page = 'tools/{demos/playground,lokt/commands/jobs}/page/**/*.js';
const markup = ['innerHTML', 'outerHTML', 'insertAdjacentHTML', 'setHTMLUnsafe'];

export default defineConfig([
	globalIgnores(['build*/', '.cache/']),
	js.configs.recommended,
	{ rules: { 'eqeqeq': 'error', 'no-eval': 'error', 'no-var': 'error', 'prefer-const': 'error', 'max-lines-per-function': ['error', 40] } },
	{ rules: { 'no-unused-vars': ['error', { ignoreUsingDeclarations: true }] } },
	{ ignores: [page], languageOptions: { globals: globals.node } },
	{ files: [page, 'tests/playground/page/*.js'], languageOptions: { globals: globals.browser } },
	{
		files: [page],
		rules: { 'no-restricted-properties': ['error', ...markup.map((property) => ({ property, message: 'Input must stay text; use lib/dom.js.' }))] },
	},
]);
