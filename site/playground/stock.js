// The files that come with the playground. site/playground.mjs writes them and their catalog. Nothing else is ever fetched.

/** @typedef {object} Catalog
 * @property {Record<string, number>} shared the sizes of what every run needs
 * @property {Record<string, {bytes: number, uses: string[]}>} modules
 * @property {string} index the protocols of each module, as the loader reads them
 * @property {string[]} files scenarios, bundles and traces, by their paths in the project
 * @property {{name: string, number: number, title: string, files: string[]}[]} labs */

/** @param {string} address @param {(bytes: number) => void} [count] is told of each piece */
export async function download(address, count = () => {}) {
  const response = await fetch(address);
  if (!response.ok) throw new Error(`${address} cannot be fetched: HTTP status ${response.status}`);
  const counter = new TransformStream({
    transform(piece, next) {
      count(piece.length);
      next.enqueue(piece);
    },
  });
  return new Uint8Array(await new Response(response.body.pipeThrough(counter)).arrayBuffer());
}

/** @param {Uint8Array | string} content */
export const textOf = content => (typeof content === 'string' ? content : new TextDecoder().decode(content));

/** @type {Promise<Catalog> | undefined} */
let known;
export const catalog = () => (known ??= download('catalog.json').then(bytes => JSON.parse(textOf(bytes))));

/** As `simulate` does, it takes "raft/partition" for "scenarios/raft/partition.json".
 * @param {string} name */
export async function stockFile(name) {
  const {files} = await catalog();
  const path = [name, `scenarios/${name}.json`].find(candidate => files.includes(candidate));
  if (!path) throw new Error(`There is no stock scenario "${name}".`);
  return {path, text: textOf(await download(`files/${path}`))};
}
