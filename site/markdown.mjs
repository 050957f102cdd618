// Small helpers to write Markdown.

/// A text in a cell or paragraph: nothing in it is taken for markup or for a component.
export const plain = text => String(text ?? '').replace(/[\\`*_{}[\]<>|]/g, '\\$&').replaceAll('{{', '{\u200b{').replace(/\s*\n\s*/g, ' ');
export const code = text => '`' + String(text).replaceAll('`', "'").replaceAll('|', '\\|') + '`';

/// A table; rows are lists of cells that are Markdown already.
export const table = (titles, rows) =>
    ['| ' + titles.join(' | ') + ' |', '| ' + titles.map(() => '---').join(' | ') + ' |', ...rows.map(row => '| ' + row.join(' | ') + ' |'), '']
        .join('\n');

/// A source as the specs name it: "etcd-io/etcd#2461" becomes a link.
export const source = text =>
    plain(text).replace(/\b([\w.-]+\/[\w.-]+)#(\d+)/g, (all, repository, issue) => `[${all}](https://github.com/${repository}/issues/${issue})`);

export const sentence = text => {
  const out = String(text).trim();
  return out === '' ? '' : out[0].toUpperCase() + out.slice(1) + (/[.!?]$/.test(out) ? '' : '.');
};

/// What a run that one can click on stands in; `src` is a page of `simulate export --to html --embed`.
/// `live` is the address of the same run in the playground, or empty.
export const run = (src, command, live) =>
    `\n<Run src="${src}" command="${command.replaceAll('"', '&quot;')}" live="${live.replaceAll('&', '&amp;')}" />\n`;
