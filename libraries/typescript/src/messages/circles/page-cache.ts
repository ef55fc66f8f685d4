import type { ReadEntriesResponse } from "../../gen/vivim/v1/messaging_pb.js";
import { sizeOf } from "./entry.ts";
import type { LocalCircle } from "./local-circle.ts";

const MAX_KEPT_BYTES = 32 * 1024 * 1024;

/** The pages that an operation has fetched ahead of its cursors. Each serves once. */
export class PageCache {
  readonly #pages = new Map<string, ReadEntriesResponse>();
  #bytes = 0;

  /** Keeps a page if there is room. */
  keep({ id }: LocalCircle, after: bigint, page: ReadEntriesResponse): void {
    this.#bytes += page.entries.reduce((sum, entry) => sum + sizeOf(entry), 0);
    if (this.#bytes <= MAX_KEPT_BYTES) this.#pages.set(`${id} ${after}`, page);
  }

  take({ id }: LocalCircle, after: bigint): ReadEntriesResponse | undefined {
    const page = this.#pages.get(`${id} ${after}`);
    this.#pages.delete(`${id} ${after}`);
    return page;
  }

  clear(): void {
    this.#pages.clear();
    this.#bytes = 0;
  }
}
