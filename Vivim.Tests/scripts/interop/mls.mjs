// MLS clients on ts-mls with its default configuration, for the interop tests and the commit benchmark.
// Takes commands as lines of JSON, and answers each with one. Bytes are in base64, and messages are MLSMessages.
import { createInterface } from "node:readline";
import * as mls from "ts-mls";

const DAY_SECONDS = 86_400n;

const suite = await mls.getCiphersuiteImpl(mls.getCiphersuiteFromName("MLS_128_DHKEMX25519_AES128GCM_SHA256_Ed25519"));

/** The clients by name. Each has a key package, and a state once it is in a group. */
const clients = new Map();

const toBytes = text => new Uint8Array(Buffer.from(text, "base64"));
const toText = bytes => Buffer.from(bytes).toString("base64");
const encode = message => toText(mls.encodeMlsMessage({ version: "mls10", ...message }));

function decode(text) {
  const bytes = toBytes(text);
  const [message, length] = mls.decodeMlsMessage(bytes, 0) ?? [];
  if (length !== bytes.length) throw new Error("the message is malformed");
  return message;
}

const toProposals = ({ adds = [], removes = [] }) => [
  ...removes.map(removed => ({ proposalType: "remove", remove: { removed } })),
  ...adds.map(text => ({ proposalType: "add", add: { keyPackage: decode(text).keyPackage } })),
];

const createCommit = (state, { isPublic = false, ...changes }) => mls.createCommit(
  { state, cipherSuite: suite },
  { extraProposals: toProposals(changes), wireAsPublicMessage: isPublic, ratchetTreeExtension: true });

const processMessage = (state, text) => mls.processMessage(decode(text), state, mls.emptyPskIndex, mls.acceptAll, suite);

let commands = {
  /** Makes all later clients the web app's. */
  async useWebApp() {
    ({ commands } = await import("./mls-web.mjs"));
  },

  async createKeyPackage(_, { name }) {
    const credential = { credentialType: "basic", identity: new TextEncoder().encode(name) };
    // The default lifetime has no end, which Vivim.Mls refuses.
    const now = BigInt(Math.floor(Date.now() / 1000));
    const lifetime = { notBefore: now - DAY_SECONDS, notAfter: now + DAY_SECONDS };
    const client = await mls.generateKeyPackage(credential, mls.defaultCapabilities(), lifetime, [], suite);
    clients.set(name, client);
    return encode({ wireformat: "mls_key_package", keyPackage: client.publicPackage });
  },

  async createGroup(client, { groupId }) {
    client.state = await mls.createGroup(toBytes(groupId), client.publicPackage, client.privatePackage, [], suite);
  },

  async join(client, { welcome }) {
    const { publicPackage, privatePackage } = client;
    client.state = await mls.joinGroup(decode(welcome).welcome, publicPackage, privatePackage, mls.emptyPskIndex, suite);
  },

  /** Commits the given adds and removes. */
  async commit(client, options) {
    const { newState, commit, welcome } = await createCommit(client.state, options);
    client.state = newState;
    return { commit: encode(commit), welcome: welcome && encode({ wireformat: "mls_welcome", welcome }) };
  },

  async send(client, { data }) {
    const { newState, privateMessage } = await mls.createApplicationMessage(client.state, toBytes(data), suite);
    client.state = newState;
    return encode({ wireformat: "mls_private_message", privateMessage });
  },

  /** Takes any message of the group, and returns its application data, if it has any. */
  async receive(client, { message }) {
    const result = await processMessage(client.state, message);
    client.state = result.newState;
    return result.message && toText(result.message);
  },

  describe: ({ state }) => ({
    status: state.groupActiveState.kind,
    epoch: Number(state.groupContext.epoch),
    authenticator: toText(state.keySchedule.epochAuthenticator),
  }),

  /** Times one empty commit and its processing by another client. Both stay in their epoch. */
  async timeCommit(client, { receiver }) {
    const start = performance.now();
    const commit = encode((await createCommit(client.state, { isPublic: true })).commit);
    const created = performance.now();
    await processMessage(clients.get(receiver).state, commit);
    return { commit, createMs: created - start, processMs: performance.now() - created };
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const { id, command, arguments: given } = JSON.parse(line);
  try {
    console.log(JSON.stringify({ id, result: await commands[command](clients.get(given.name), given) ?? null }));
  } catch (error) {
    console.log(JSON.stringify({ id, error: `${error.name}: ${error.message}` }));
  }
}
