// Modules run in Node.js; plain scripts are embedded in the pages that `simulate` writes. The playground's are modules
// for a browser.
import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  {files: ['**/*.mjs'], languageOptions: {globals: globals.node}},
  {files: ['**/*.js'], languageOptions: {sourceType: 'script', globals: globals.browser}},
  {files: ['**/*.test.js', 'tests/causes/programs/*.js'], languageOptions: {sourceType: 'commonjs', globals: globals.node}},
  {files: ['site/playground/*.js'], languageOptions: {sourceType: 'module'}},
];
