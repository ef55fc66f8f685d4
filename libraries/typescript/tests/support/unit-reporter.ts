import { Readable } from "node:stream";
import { spec, type TestEvent } from "node:test/reporters";
import { Tally } from "./tally.ts";

/** Node's usual list, and then the tally. Two separate reporters would print in no fixed order. */
export default async function* report(events: AsyncIterable<TestEvent>): AsyncGenerator<string> {
  const tally = new Tally();
  yield* Readable.from(events)
    .map((event: TestEvent) => {
      count(event, tally);
      return event;
    })
    .compose(new spec());
  yield `${tally}`;
}

function count({ type, data }: TestEvent, tally: Tally): void {
  if (type !== "test:pass" && type !== "test:fail") return;
  const reason = data.skip ?? data.todo;
  if (reason !== undefined) tally.skip(data.name, typeof reason === "string" ? reason : undefined);
  else if (type === "test:fail") tally.fail(data.name, data.details.error.message);
  else if (data.details.type !== "suite") tally.passed++;
}
