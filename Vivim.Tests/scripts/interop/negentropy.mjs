// Runs the negentropy of nostr-tools, which only initiates. Each line of input is a command, and gets one line back.
import { createHash } from 'node:crypto';
import { createInterface } from 'node:readline';
// The package does not export this module by a name.
import { Negentropy, NegentropyStorageVector } from './node_modules/nostr-tools/lib/esm/nip77.js';

let storage;
let negentropy;

/** Returns the work's result with the processor time that it took. */
function measure(work) {
  const before = process.cpuUsage();
  const result = work();
  const { user, system } = process.cpuUsage(before);
  return { ...result, cpuMs: (user + system) / 1000 };
}

const commands = {
  /** Item n has the id SHA-256("n"), and shares its timestamp with two others. */
  load({ count, without }) {
    const lacking = new Set(without);
    storage = new NegentropyStorageVector();
    for (let n = 0; n < count; n++) {
      if (!lacking.has(n)) storage.insert(1_700_000_000 + Math.floor(n / 3), createHash('sha256').update(`${n}`).digest('hex'));
    }
    storage.seal();
  },

  initiate: () => measure(() => {
    negentropy = new Negentropy(storage);
    return { frame: negentropy.initiate(), have: [], need: [] };
  }),

  reconcile: ({ frame }) => measure(() => {
    const have = [];
    const need = [];
    return { frame: negentropy.reconcile(frame, (id) => have.push(id), (id) => need.push(id)), have, need };
  }),
};

for await (const line of createInterface({ input: process.stdin })) {
  const { id, command, arguments: given } = JSON.parse(line);
  try {
    console.log(JSON.stringify({ id, result: commands[command](given) ?? null }));
  } catch (error) {
    console.log(JSON.stringify({ id, error: `${error.name}: ${error.message}` }));
  }
}
