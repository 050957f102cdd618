#!/usr/bin/env node
// A broadcast node that sends its neighbours, five times a second, what they have not confirmed.
import process from "node:process";
import { createInterface } from "node:readline";
import { setInterval } from "node:timers";

let me = "";
/** @type {Set<number>} */
const known = new Set();
/** @type {Map<string, Set<number>>} what each neighbour is known to have */
const confirmed = new Map();

/** @param {string} dest @param {object} body */
function send(dest, body) {
  process.stdout.write(JSON.stringify({ src: me, dest, body }) + "\n");
}

setInterval(() => {
  for (const [neighbour, has] of confirmed) {
    const messages = [...known].filter((number) => !has.has(number));
    if (messages.length > 0) send(neighbour, { type: "gossip", messages });
  }
}, 200);

createInterface({ input: process.stdin }).on("line", (line) => {
  const { src, body } = JSON.parse(line);
  if (body.type === "init") me = body.node_id;
  if (body.type === "topology") for (const neighbour of body.topology[me]) confirmed.set(neighbour, new Set());
  if (body.type === "broadcast") known.add(body.message);
  if (body.type === "gossip" || body.type === "confirm") {
    for (const number of body.messages) {
      known.add(number);
      confirmed.get(src)?.add(number);
    }
    if (body.type === "gossip") send(src, { type: "confirm", messages: body.messages });
    return;
  }
  send(src, { type: body.type + "_ok", in_reply_to: body.msg_id, ...(body.type === "read" ? { messages: [...known] } : {}) });
});
