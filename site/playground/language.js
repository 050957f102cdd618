// What the editor knows about scenarios. The schema and the mistakes come from the simulator itself, so they are never out of date.
import {getLanguageService, snippet, TextDocument} from './libraries.js';
import {Process} from './process.js';
import {catalog} from './stock.js';

/** @typedef {{from: number, to: number, severity: 'error', message: string}} Diagnostic */

// As many as the command prints.
const MAX_MISTAKES = 100;

// It has no means to fetch, so a "$schema" in a document asks no server.
const service = getLanguageService({});

/** The tree is also there for a text that is half typed. @param {string} text */
function parse(text) {
  // Scenarios may also have comments after "#", which this parser does not know.
  const plain = text.replace(/"(?:[^"\\\n]|\\.)*"?|\/\/.*|\/\*[^]*?(?:\*\/|$)|#.*/g, part => (part[0] === '#' ? ' '.repeat(part.length) : part));
  const document = TextDocument.create('scenario.json', 'jsonc', 0, plain);
  return {document, tree: service.parseJSONDocument(document)};
}

/** @param {any} node @param {string} key */
const memberOf = (node, key) => node?.properties?.find((/** @type {any} */ member) => member.keyNode.value === key);

/** See playground/host/editor.hpp. Without an answer, `output` says why.
 * @param {import('./process.js').Request} request @param {import('./process.js').Files} files
 * @returns {Promise<{answer: any, output: string}>} */
async function ask(request, files) {
  let answer;
  const {output} = await new Process(request, files, {answer: text => (answer = JSON.parse(text))}).ended;
  return {answer, output};
}

/** By the protocols whose settings they have. @type {Map<string, ReturnType<typeof ask>>} */
const schemas = new Map();

/** @param {any} root */
async function schemaFor(root) {
  const {index, modules} = await catalog();
  const rows = index.trim().split('\n').map(line => line.split('\t'));
  const known = rows.filter(([module, , name]) => name && Object.hasOwn(modules, module)).map(([, , name]) => name);
  /** @type {unknown[]} */
  const systems = memberOf(root, 'systems')?.valueNode?.items ?? [];
  const protocols = known.filter(name => systems.some(system => memberOf(system, 'protocol')?.valueNode?.value === name));
  const key = protocols.join(' ');
  if (!schemas.has(key)) schemas.set(key, ask({command: 'schema', protocols}, []));
  const {answer: schema} = await schemas.get(key);
  if (schema) schema.$defs.protocol.enum = known;
  else schemas.delete(key); // the next completion tries again
  return schema;
}

/** From a snippet of the Language Server Protocol to one of CodeMirror. @param {string} text */
const templateOf = text => text.replace(/\$(\d+)/g, '$${$1}').replace(/\\([$\\])/g, '$1');

/** A source of completions for CodeMirror. @param {any} context */
export async function complete(context) {
  if (!context.explicit && !context.matchBefore(/(^|[\s{[,:])"[\w.-]*|(^|[\s{,])[a-z]\w*/)) return null;
  context.addEventListener('abort', () => {}, {onDocChange: true}); // the ranges fit only this text
  const {document, tree} = parse(context.state.doc.toString());
  const schema = await schemaFor(tree.root);
  if (!schema) return null;
  const named = memberOf(tree.root, '$schema');
  if (named) named.valueNode = undefined; // it would take the place of ours
  service.configure({schemas: [{uri: 'faultline:scenario', fileMatch: ['*'], schema}]});
  /** @type {any[]} */
  const items = (await service.doComplete(document, document.positionAt(context.pos), tree))?.items ?? [];
  if (items.length === 0) return null;
  // An item replaces the whole string, while only the letters before the cursor filter the list.
  const {start, end} = items[0].textEdit.range;
  const from = document.offsetAt(start);
  const after = document.offsetAt(end) - context.pos;
  const quote = context.state.sliceDoc(from, context.pos).startsWith('"') ? 1 : 0;
  const options = items.map(item => ({
    label: item.label.replace(/^"|"$/g, ''),
    info: item.documentation || undefined,
    /** @type {(view: unknown, option: unknown, from: number, to: number) => void} */
    apply: (view, option, begin, cursor) => snippet(templateOf(item.textEdit.newText))(view, option, begin - quote, cursor + after),
  }));
  return {from: from + quote, options};
}

/** The deepest node on a path of the loader, in which a key may have slashes of its own.
 * @param {any} node @param {string} path @returns {any} */
function nodeAt(node, path) {
  /** @type {[string, any][]} */
  const children = node.properties?.map((/** @type {any} */ member) => [member.keyNode.value, member.valueNode]) ?? Object.entries(node.items ?? []);
  const [key, child] = children.find(([name]) => `${path}/`.startsWith(`/${name}/`)) ?? [];
  return child ? nodeAt(child, path.slice(key.length + 1)) : node;
}

/** @param {any} doc CodeMirror's text @param {any} root @param {string} where a JSON path, or a line and a column in bytes */
function rangeOf(doc, root, where) {
  const [, row, column] = where.match(/^line (\d+), column (\d+)/) ?? [];
  if (row) {
    const line = doc.line(Math.min(Number(row), doc.lines));
    const to = line.from + new TextDecoder().decode(new TextEncoder().encode(line.text).slice(0, Number(column))).length;
    return {from: Math.max(to - 1, line.from), to};
  }
  const node = root ? nodeAt(root, where) : {offset: 0, length: 0};
  const from = node.parent?.type === 'property' ? node.parent.offset : node.offset;
  return {from, to: Math.min(node.offset + node.length, doc.lineAt(from).to)};
}

/** @param {any} doc CodeMirror's text @param {string[]} sets @returns {Promise<Diagnostic[]>} */
export async function mistakesOf(doc, sets) {
  const path = 'scenario.json';
  const {answer, output} = await ask({command: 'mistakes', path, sets}, [[path, doc.toString()]]);
  /** @type {{where: string, what: string}[]} */
  const mistakes = answer?.slice(0, MAX_MISTAKES) ?? [{where: '', what: output.trim()}];
  // Paths come only from a text that the simulator could parse, which limits its depth.
  const root = mistakes.some(({where}) => where.startsWith('/')) ? parse(doc.toString()).tree.root : undefined;
  return mistakes.map(({where, what}) => {
    const range = rangeOf(doc, root, where);
    const place = where.startsWith('--') ? where : `line ${doc.lineAt(range.from).number}`;
    return {...range, severity: 'error', message: `${place}: ${what}`};
  });
}
