// The package brings no types.
declare module "http_ece" {
  import type { ECDH } from "node:crypto";

  const ece: { decrypt: (body: Buffer, options: { version: string; privateKey: ECDH; authSecret: Buffer }) => Buffer };
  export default ece;
}
