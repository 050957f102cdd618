// The parts of the page that show results. Text from a link or a file is only ever set as text.

/** @param {string} id @returns {any} the element of index.html */
export const $ = id => document.getElementById(id);

/** @param {import('./process.js').Progress} progress */
export function showProgress({text, share}) {
  $('status').textContent = text;
  $('progress').hidden = text === '';
  if (share === undefined) $('progress').removeAttribute('value');
  else $('progress').value = share;
}

/** @param {string} text an empty one closes the panel @param {[string, () => void][]} [buttons] */
export function showOutput(text, buttons = []) {
  $('result').hidden = text === '';
  $('output').textContent = text;
  $('output').scrollTop = 0;
  $('files').replaceChildren(...buttons.map(([textContent, onclick]) => Object.assign(document.createElement('button'), {textContent, onclick})));
}

/** @param {import('./viewer.js').State | undefined} state */
export function showBranches(state) {
  $('branches').replaceChildren(...(state?.branches ?? []).map((branch, i) => {
    const span = document.createElement('span');
    const outcome = branch.violated ? `violates ${branch.violated}` : branch.verdict;
    const facts = [outcome, `${branch.events.toLocaleString('en')} events`, branch.digest && `digest ${branch.digest}`];
    const kind = branch.actions > 0 ? 'by hand' : `fork ${i}`;
    span.textContent = `${i === 0 ? 'run' : kind}: ${facts.filter(Boolean).join(', ')}`;
    span.classList.toggle('violated', branch.violated !== '');
    span.classList.toggle('active', i === state.active);
    return span;
  }));
}

/** Offers a file as a download.
 * @param {string} name @param {BlobPart} content */
export function save(name, content) {
  const href = URL.createObjectURL(new Blob([content]));
  Object.assign(document.createElement('a'), {href, download: name}).click();
  URL.revokeObjectURL(href);
}
