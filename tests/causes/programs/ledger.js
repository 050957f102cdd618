// Bugs of a Node program. The first argument chooses one, and the second is a value that varies.
const assert = require("assert");
const crypto = require("crypto");
const fs = require("fs");

const [bug, value] = [process.argv[2], Number(process.argv[3])];
const user = ["alice", "bob", "carol", "dave"][value % 4];

function balanceOf(accounts) { return accounts[user]; }
function limitOf(limits) { return limits[user]; }
function audit() { assert.strictEqual(value, 0); }
function visit() { descend(); }
function descend() { visit(); }
async function load(read) {
  try {
    await read();
  } catch (cause) {
    throw new Error(`cannot load ledger ${crypto.randomBytes(18).toString("base64")}`, { cause });
  }
}

const bugs = {
  balance: () => balanceOf(undefined),
  limit: () => limitOf(undefined),
  audit,
  "chained-missing": () => load(() => fs.readFileSync(`${__dirname}/segment-${value}`)),
  "chained-folder": () => load(() => fs.readFileSync(__dirname)),
  recursion: value % 2 ? visit : descend,
};
if (value % 2) console.error(new Error(`connect ECONNREFUSED 10.0.0.${value % 250}:5432`));
setTimeout(bugs[bug], 0);
