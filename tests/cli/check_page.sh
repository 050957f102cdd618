#!/bin/sh
# The page of simulate check --html: self-contained, safe whatever a file says, and its script unpacks and groups what is drawn.
set -eu
# shellcheck source=tests/support/script.sh
. "$FAULTLINE_SOURCE_DIR/tests/support/script.sh"

# page HISTORY: writes its page to $scratch/page.html.
page() { "$SIMULATE" check "$1" --html "$scratch/page.html" >"$scratch/out" 2>&1 || [ $? -eq 1 ] || fail "$(cat "$scratch/out")"; }

cat >"$scratch/hostile.jsonl" <<'END'
{"process":0,"type":"invoke","f":"write","key":"</script><img src=x onerror=alert(1)>","value":"<b>","time":"1s"}
{"process":0,"type":"ok","time":"2s"}
{"process":"nemesis","type":"info","f":"start-<i>","value":"</script>","time":"2.5s"}
{"process":1,"type":"invoke","f":"read","key":"</script><img src=x onerror=alert(1)>","time":"3s"}
{"process":1,"type":"ok","value":null,"time":"4s"}
{"process":"nemesis","type":"info","f":"stop-<i>","time":"4.5s"}
{"process":7,"type":"invoke","f":"write","key":"k","value":-5}
END
page "$scratch/hostile.jsonl"
for text in '<img' '<i>' 'src="' '@import' 'fetch('; do
  no_match -F -e "$text" "$scratch/page.html" || fail "the page has $text in it"
done
[ "$(grep -o '</script>' "$scratch/page.html" | wc -l)" -eq 3 ] || fail "a text ends a script"
[ "$(grep -o 'http[s]*:' "$scratch/page.html" | wc -l)" -eq "$(grep -o 'http://www.w3.org/2000/svg' "$scratch/page.html" | wc -l)" ] ||
  fail "the page names an address"
grep -q '<canvas id="history"' "$scratch/page.html" || fail "there is no canvas"

needs node

# Prepares a page's parts for node: the script as a module, the data beside it.
cat >"$scratch/open.js" <<'END'
const fs = require('fs'), path = require('path');
exports.open = () => {
  const html = fs.readFileSync(path.join(__dirname, 'page.html'), 'utf8');
  const part = start => { const from = html.lastIndexOf(start) + start.length; return html.slice(from, html.indexOf('</script>', from)); };
  fs.writeFileSync(path.join(__dirname, 'script.js'), part('<script>'));
  const page = require('./script.js');
  const meta = JSON.parse(part('<script type="application/json" id="meta">'));
  return {page, h: page.decode(page.unpack(part('<script type="text/plain" id="data">')), meta)};
};
END
cat >"$scratch/small.js" <<'END'
const assert = require('assert'), {page, h} = require('./open.js').open();
assert.deepStrictEqual(h.meta.lanes, ['process 0', 'process 1', 'process 7']);
assert.deepStrictEqual([...h.call], [0, 3, 6]);
assert.deepStrictEqual([...h.ret], [1, 4, page.NEVER]);
assert.deepStrictEqual(h.meta.core, [0, 1]);
assert.strictEqual(h.meta.failing, 1);
assert.strictEqual(page.label(h, 0), 'write </script><img src=x onerror=alert(1)> <b>');
assert.strictEqual(page.label(h, 2), 'write k -5');
assert.strictEqual(page.brief(h, 2, 10), 'write k -5');
assert.strictEqual(page.brief(h, 2, 9), '-5');
assert.strictEqual(page.brief(h, 2, 1), '');
assert.ok(page.describe(h, 1).includes('3s to 4s\nlines 4 and 5\nits result cannot be explained'), page.describe(h, 1));
assert.ok(page.describe(h, 0).includes('place 1 in an order of the core'), page.describe(h, 0));
assert.deepStrictEqual(page.bands(h.meta.faults, h.events).map(b => [b.from, b.to]), [[2, 5], [5, 5]]);
assert.deepStrictEqual(page.bars(h, 2, 0, 8, 800).map(b => [b.from, b.to, b.count]), [[6, h.events, 1]]);
assert.strictEqual(page.at(h, 1, 3.5, 0), 1);
assert.strictEqual(page.at(h, 1, 5.5, 0), -1);
END
node "$scratch/small.js" || fail "the script does not unpack what was written"

# Many operations on few pixels: groups, as many as have room, and none is lost.
awk 'BEGIN { for (i = 0; i < 60000; ++i) { p = i % 3; printf "{\"process\":%d,\"type\":\"invoke\",\"f\":\"write\",\"value\":%d}\n{\"process\":%d,\"type\":\"ok\"}\n", p, i, p } }' \
  >"$scratch/many.jsonl"
page "$scratch/many.jsonl"
cat >"$scratch/many.js" <<'END'
const assert = require('assert'), {page, h} = require('./open.js').open();
assert.strictEqual(h.n, 60000);
for (let lane = 0; lane < 3; ++lane) {
  const drawn = page.bars(h, lane, 0, h.events, 900);
  assert.ok(drawn.length <= 301, drawn.length + ' bars on 900 pixels');
  assert.strictEqual(drawn.reduce((sum, bar) => sum + bar.count, 0), 20000);
  const near = page.bars(h, lane, 60000, 60012, 900);
  assert.deepStrictEqual(near.map(bar => bar.count), [1, 1]);
}
assert.strictEqual(page.density(h, 7).reduce((a, b) => a + b), 60000);
assert.strictEqual(page.label(h, 59999), 'write 59999');
END
node "$scratch/many.js" || fail "the script does not group what is too small to be seen"
