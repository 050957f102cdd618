// Fuzzes the reader of the playground's links, without a browser: node tests/playground/fuzz_links.mjs [INPUTS] [SEED]
// A damaged link is refused with a sentence, or is read as something that survives being written and read again.
import assert from 'node:assert/strict';

import {fragmentOf, linkOf} from '../../site/playground/link.js';

const [inputs = 5000, seed = 1] = process.argv.slice(2).map(Number);
const PIECES = ['&', '=', '%', '%00', '%ff', '+', '#', '/', '"', '<b>', 'é', '😀', '&json=', '&scenario=', '&lab=', '&seed=', '&set=', '&__proto__='];

let state = seed;
/** Park and Miller's generator. */
function below(bound) {
  state = (state * 48271) % 2147483647;
  return state % bound;
}
const oneOf = list => list[below(list.length)];
const randomText = () => Array.from({length: 1 + below(8)}, () => oneOf(PIECES)).join('');

function randomLink() {
  const source = below(2) === 0 ? {scenario: randomText(), json: undefined} : {scenario: undefined, json: randomText()};
  const texts = () => Array.from({length: below(3)}, randomText);
  return {...source, seed: String(below(1000)), sets: texts(), forks: texts(), view: {find: randomText()}, lab: undefined};
}

function damaged(text) {
  const place = 1 + below(text.length);
  return text.slice(0, place) + oneOf(['', oneOf(PIECES)]) + text.slice(place + oneOf([0, 1, 5, text.length]));
}

let refused = 0;
for (let i = 0; i < inputs; ++i) {
  const link = randomLink();
  const fragment = await fragmentOf(link);
  assert.deepEqual(await linkOf(fragment), link);

  const input = damaged(damaged(fragment));
  const read = await linkOf(input).catch(error => assert.match(error.message, /^This link /, input));
  if (read === undefined) ++refused;
  else if (!read.lab) assert.deepEqual(await linkOf(await fragmentOf(read)), read, input);
}
assert.ok(refused > 0 && refused < inputs, 'both outcomes occur');
console.log(`${inputs} damaged links, of which ${refused} were refused`);
