// Prints what depends on Node's random numbers, its heap and the order of its threads.
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import process from "node:process";

for (let number = 0; number < 4; number++) {
  readFile("machine.mjs").then(() => console.log(number, process.hrtime.bigint(), Math.random(), randomUUID()));
}
console.log(process.memoryUsage().heapUsed);
