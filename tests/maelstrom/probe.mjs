#!/usr/bin/env node
// An id made of every source of chance, of the thread pool, of timers and of a child process.
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { stat } from "node:fs/promises";
import { performance } from "node:perf_hooks";
import process from "node:process";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";

createInterface({ input: process.stdin }).on("line", async (line) => {
  const { src, dest, body } = JSON.parse(line);
  const order = [];
  await Promise.all([1, 2, 3].flatMap((k) => [stat("/").then(() => order.push(k)), setTimeout(1).then(() => order.push(-k))]));
  const child = execFileSync("sh", ["-c", "echo $$; date +%N"]).toString();
  const id = [order, Math.random(), randomUUID(), Date.now(), performance.now(), process.pid, child].join(" ");
  process.stdout.write(JSON.stringify({ src: dest, dest: src, body: { type: body.type + "_ok", in_reply_to: body.msg_id, id } }) + "\n");
});
