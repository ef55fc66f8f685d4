import { stripVTControlCharacters } from "node:util";

const MAX_CAUSE_LENGTH = 400;

/** The results of a run, in the lines that ./test.sh reads. */
export class Tally {
  passed = 0;
  readonly #failures: string[] = [];
  readonly #skips: string[] = [];

  fail(title: string, cause?: string): void {
    const summary = toLine(cause || "no cause is given").slice(0, MAX_CAUSE_LENGTH);
    this.#failures.push(`FAILED: ${toLine(title)}: ${summary}`);
  }

  skip(title: string, reason?: string): void {
    this.#skips.push(toLine(`SKIPPED: ${title}: ${reason || "no reason is given"}`));
  }

  toString(): string {
    const totals = `${this.passed} passed, ${this.#failures.length} failed, ${this.#skips.length} skipped`;
    return ["", ...this.#skips, ...this.#failures, totals, ""].join("\n");
  }
}

function toLine(text: string): string {
  return stripVTControlCharacters(text).replace(/\s+/g, " ");
}
