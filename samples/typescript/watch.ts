// Prints events, and keeps the cursor in a file: docs/spec/api.md#streams.
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import type { Client } from "./client.ts";

/** Prints before it saves. So a crash between the two steps repeats one event, and never skips one. */
export async function watch(client: Client, file: string): Promise<void> {
  const saved = existsSync(file) ? readFileSync(file, "utf8").trim() : "";
  for await (const { cursor, event } of client.watch(saved)) {
    if (event) await print(`${event.cursor} ${event.type} ${event.actor} ${event.subject} ${event.transactionId}`);
    writeFileSync(`${file}.new`, `${cursor}\n`);
    renameSync(`${file}.new`, file);
  }
}

/** console.log may return while the line still waits in this process. */
const print = (line: string): Promise<void> =>
  new Promise((resolve, reject) => process.stdout.write(`${line}\n`, (error) => (error ? reject(error) : resolve())));
