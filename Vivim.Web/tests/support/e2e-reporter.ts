import type { FullConfig, Reporter, Suite, TestCase } from "@playwright/test/reporter";
import { Tally } from "./tally.ts";

/** Ends Playwright's output with the tally. */
export default class TallyReporter implements Reporter {
  readonly #tally = new Tally();
  #tests: TestCase[] = [];

  onBegin(_: FullConfig, suite: Suite): void {
    this.#tests = suite.allTests();
  }

  /** A failure outside any test, such as a file that does not load. */
  onError(): void {
    this.#tally.failed++;
  }

  async onExit(): Promise<void> {
    if (process.argv.includes("--list")) return;
    for (const test of this.#tests) {
      if (test.outcome() === "skipped") this.#tally.skip(test.title, findReason(test));
      else if (test.outcome() === "expected") this.#tally.passed++;
      else this.#tally.failed++;
    }
    process.stdout.write(`${this.#tally}`);
  }
}

function findReason(test: TestCase): string | undefined {
  if (test.expectedStatus !== "skipped") return "a failure or an interruption kept it from running";
  return test.annotations.find(({ type }) => type === "skip" || type === "fixme")?.description;
}
