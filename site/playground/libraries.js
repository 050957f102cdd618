// @ts-nocheck: the packages are in build/site, where the checker does not look.
// What the editor takes from npm. site/playground.mjs replaces this file by a bundle of it.
export {acceptCompletion, snippet} from '@codemirror/autocomplete';
export {json, jsonLanguage} from '@codemirror/lang-json';
export {HighlightStyle, syntaxHighlighting} from '@codemirror/language';
export {linter, lintGutter, setDiagnostics} from '@codemirror/lint';
export {EditorState} from '@codemirror/state';
export {EditorView, keymap, placeholder} from '@codemirror/view';
export {tags} from '@lezer/highlight';
export {basicSetup} from 'codemirror';
export {getLanguageService, TextDocument} from 'vscode-json-languageservice';
