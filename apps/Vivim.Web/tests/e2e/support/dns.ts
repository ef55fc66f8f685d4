import { createSocket } from "node:dgram";
import { once } from "node:events";
import { concat, u16, u32, u8, utf8 } from "@vivim/client/internal/protocol/encoding.ts";

const HEADER_BYTES = 12;
const FLAGS_OF_AN_ANSWER = 0x8180;
const POINTER_TO_QUESTION = 0xc000 | HEADER_BYTES;
const TYPE_TXT = 16;
const CLASS_IN = 1;

/** A resolver on loopback that knows only TXT records, and asks nobody else. */
export class TestResolver {
  /** The text of each record, by its name. */
  readonly records = new Map<string, string>();
  readonly #socket = createSocket("udp4", (query, { port, address }) => {
    this.#socket.send(this.#answer(query), port, address);
  });

  /** The value for the node's setting `domains.resolvers`. */
  get address(): string {
    return `127.0.0.1:${this.#socket.address().port}`;
  }

  async start(): Promise<void> {
    await once(this.#socket.bind(0, "127.0.0.1"), "listening");
  }

  dispose(): void {
    this.#socket.close();
  }

  /** RFC 1035 §4.1. */
  #answer(query: Buffer): Uint8Array {
    const labels: string[] = [];
    let at = HEADER_BYTES;
    for (let length; (length = query.readUInt8(at++)) > 0; at += length) {
      labels.push(query.toString("ascii", at, at + length));
    }
    const question = query.subarray(HEADER_BYTES, at + 4);
    const text = this.records.get(labels.join("."));
    const header = concat(query.subarray(0, 2), u16(FLAGS_OF_AN_ANSWER), u16(1), u16(text ? 1 : 0), u32(0));
    if (!text) return concat(header, question);
    const data = concat(u8(text.length), utf8(text));
    const record = concat(u16(POINTER_TO_QUESTION), u16(TYPE_TXT), u16(CLASS_IN), u32(0), u16(data.length), data);
    return concat(header, question, record);
  }
}
