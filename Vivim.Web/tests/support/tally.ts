/** The results of a run, in the lines that ./test.sh reads. */
export class Tally {
  passed = 0;
  failed = 0;
  readonly #skips: string[] = [];

  skip(title: string, reason?: string): void {
    this.#skips.push(`SKIPPED: ${title}: ${reason || "no reason is given"}`.replace(/\s+/g, " "));
  }

  toString(): string {
    const totals = `${this.passed} passed, ${this.failed} failed, ${this.#skips.length} skipped`;
    return ["", ...this.#skips, totals, ""].join("\n");
  }
}
