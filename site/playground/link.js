// A link: a run as the fragment of the page's address, which a browser sends to no server. docs/guides/playground.md has its fields.

/** @typedef {object} Link
 * @property {string} [scenario] a stock file
 * @property {string} [json] else the text of a scenario or a bundle
 * @property {string} [seed]
 * @property {string[]} sets
 * @property {string[]} forks
 * @property {Record<string, string>} view
 * @property {string} [lab] */

export const VIEW_OPTIONS = ['at', 'zoom', 'caption', 'panel', 'node', 'find', 'lanes', 'actor', 'follow', 'curves'];
// The size of a scenario in docs/reference/limits.md. A short link could unpack to far more.
const MAX_TEXT_BYTES = 64 << 20;

/** @param {string} text */
async function packed(text) {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream('deflate'));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  const base64 = btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));
  return base64.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

/** @param {string} text */
async function unpacked(text) {
  let size = 0;
  const limit = new TransformStream({
    transform(piece, next) {
      size += piece.length;
      if (size > MAX_TEXT_BYTES) throw new RangeError();
      next.enqueue(piece);
    },
  });
  try {
    const bytes = Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), letter => letter.charCodeAt(0));
    return await new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('deflate')).pipeThrough(limit)).text();
  } catch {
    throw new Error(size > MAX_TEXT_BYTES ? 'The scenario of this link has more than 64 MiB.' : 'This link is damaged, or was cut short.');
  }
}

/** @param {Link} link */
export async function fragmentOf(link) {
  const fields = new URLSearchParams();
  if (link.scenario) fields.set('scenario', link.scenario);
  else fields.set('json', await packed(link.json));
  if (link.seed) fields.set('seed', link.seed);
  for (const set of link.sets) fields.append('set', set);
  for (const fork of link.forks) fields.append('fork', fork);
  for (const [name, value] of Object.entries(link.view)) fields.set(name, value);
  return `#${fields.toString().replaceAll('%2F', '/')}`;
}

/** @param {string} fragment @returns {Promise<Link>} */
export async function linkOf(fragment) {
  const fields = new URLSearchParams(fragment.slice(1));
  const known = ['scenario', 'json', 'seed', 'set', 'fork', 'lab', ...VIEW_OPTIONS];
  fields.forEach((value, name) => {
    if (!known.includes(name)) throw new Error(`This link has the field "${name}", expected one of ${known.join(', ')}.`);
    if (value === '') throw new Error(`This link has no value for "${name}". It may have been cut short.`);
    if (name !== 'set' && name !== 'fork' && fields.getAll(name).length > 1) throw new Error(`This link has the field "${name}" twice.`);
  });
  const sources = ['scenario', 'json', 'lab'].filter(name => fields.has(name));
  if (sources.length !== 1) throw new Error('This link must have exactly one of the fields scenario, json and lab.');
  return {
    scenario: fields.get('scenario') ?? undefined,
    json: fields.has('json') ? await unpacked(fields.get('json')) : undefined,
    seed: fields.get('seed') ?? undefined,
    sets: fields.getAll('set'),
    forks: fields.getAll('fork'),
    view: Object.fromEntries(VIEW_OPTIONS.filter(name => fields.has(name)).map(name => [name, fields.get(name)])),
    lab: fields.get('lab') ?? undefined,
  };
}
