import { basename } from "node:path";
import type { FullConfig, Reporter, Suite, TestCase, TestError } from "@playwright/test/reporter";
import { Tally } from "../../../../libraries/typescript/tests/support/tally.ts";

/** Ends Playwright's output with the tally. */
export default class TallyReporter implements Reporter {
  readonly #tally = new Tally();
  #tests: TestCase[] = [];

  onBegin(_: FullConfig, suite: Suite): void {
    this.#tests = suite.allTests();
  }

  /** A failure outside any test, such as a file that does not load. */
  onError(error: TestError): void {
    this.#tally.fail("outside any test", error.message);
  }

  async onExit(): Promise<void> {
    if (process.argv.includes("--list")) return;
    for (const test of this.#tests) {
      if (test.outcome() === "skipped") this.#tally.skip(test.title, findReason(test));
      else if (test.outcome() === "expected") this.#tally.passed++;
      else this.#tally.fail(describe(test), test.results.at(-1)?.error?.message);
    }
    process.stdout.write(`${this.#tally}`);
  }
}

/** The test's title, after the line at which it failed. */
function describe(test: TestCase): string {
  const { file, line } = test.results.at(-1)?.error?.location ?? test.location;
  return `${basename(file)}:${line} ${test.title}`;
}

function findReason(test: TestCase): string | undefined {
  if (test.expectedStatus !== "skipped") return "a failure or an interruption kept it from running";
  return test.annotations.find(({ type }) => type === "skip" || type === "fixme")?.description;
}
