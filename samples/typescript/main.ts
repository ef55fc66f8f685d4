import { parseArgs } from "node:util";
import { Client } from "./client.ts";
import { follow } from "./follow.ts";
import { ensure } from "./gen/protocol/encoding.ts";
import { vectors, verify } from "./verify.ts";
import { watch } from "./watch.ts";

const USAGE = `usage: node main.ts follow --node URL --count N --out DIR [--pause-ms M]
       node main.ts watch --node URL --cursor FILE
       node main.ts verify --genesis FILE PROOF [--checkpoint FILE] [--follows FOLLOWER FOLLOWEE]
       node main.ts vectors FILE`;

const string = { type: "string" } as const;

function required(value: string | undefined): string {
  ensure(value, USAGE);
  return value;
}

function integer(value: string | undefined, least: number): number {
  ensure(Number.isInteger(Number(required(value))) && Number(value) >= least, `${value} is not a whole number of at least ${least}`);
  return Number(value);
}

async function run([command, ...args]: string[]): Promise<void> {
  switch (command) {
    case "follow": {
      const { values } = parseArgs({ args, options: { node: string, count: string, out: string, "pause-ms": string } });
      const client = new Client(required(values.node));
      return follow(client, integer(values.count, 1), required(values.out), integer(values["pause-ms"] ?? "0", 0));
    }
    case "watch": {
      const { values } = parseArgs({ args, options: { node: string, cursor: string } });
      return watch(new Client(required(values.node)), required(values.cursor));
    }
    case "verify": {
      // parseArgs has no option with two values.
      const at = args.indexOf("--follows");
      const [option, follower, followee] = at < 0 ? [] : args.splice(at, 3);
      const follows = option ? { follower: required(follower), followee: required(followee) } : undefined;
      const { values, positionals } = parseArgs({ args, options: { genesis: string, checkpoint: string }, allowPositionals: true });
      ensure(positionals.length === 1, USAGE);
      return verify(required(values.genesis), required(positionals[0]), { follows, checkpointFile: values.checkpoint });
    }
    case "vectors":
      return vectors(required(args[0]));
    default:
      throw new Error(USAGE);
  }
}

try {
  await run(process.argv.slice(2));
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
