// The commands of mls.mjs for clients that run the web app's own MLS, on its packages and with its patches.
import { randomBytes } from "node:crypto";
import "../../../libraries/typescript/tests/support/patch-mls.ts";

// The patches hold only for what is imported after them.
const mls = await import("../../../libraries/typescript/src/messages/crypto/mls.ts");
const tsMls = await import("../../../libraries/typescript/node_modules/ts-mls/dist/src/index.js");

/** The clients by name. As in a browser, a group is kept only in its stored form. */
const clients = new Map();

const toBytes = text => new Uint8Array(Buffer.from(text, "base64"));
const toText = bytes => Buffer.from(bytes).toString("base64");
const load = name => mls.decodeGroup(clients.get(name).stored);

function store(name, group) {
  clients.get(name).stored = group && mls.encodeGroup(group);
}

export const commands = {
  async createKeyPackage(_, { name }) {
    const seed = new Uint8Array(randomBytes(32));
    const identity = new TextEncoder().encode(name);
    const secrets = await mls.createPackage(identity, seed);
    clients.set(name, { seed, identity, secrets });
    return toText(secrets.encoded);
  },

  async createGroup(_, { name, groupId }) {
    const { identity, seed } = clients.get(name);
    store(name, await mls.createGroup(toBytes(groupId), identity, seed));
  },

  async join(_, { name, welcome }) {
    const { secrets, seed } = clients.get(name);
    store(name, await mls.join(toBytes(welcome), [secrets], seed));
  },

  async commit(_, { name, adds, removes }) {
    const packages = await Promise.all(adds.map(text => mls.verifyPackage(toBytes(text))));
    const { next, commit, welcome } = await mls.commit(load(name), packages, removes);
    store(name, next);
    return { commit: toText(commit), welcome: welcome.length > 0 ? toText(welcome) : undefined };
  },

  async send(_, { name, data }) {
    const { next, message } = await mls.encrypt(load(name), toBytes(data));
    store(name, next);
    return toText(message);
  },

  async receive(_, { name, message }) {
    const bytes = toBytes(message);
    const [{ privateMessage }] = tsMls.decodeMlsMessage(bytes, 0);
    const step = privateMessage?.contentType === "application" ? mls.decrypt : mls.processCommit;
    const { next, data } = await step(load(name), bytes);
    store(name, next);
    return data && toText(data);
  },

  describe(_, { name }) {
    if (!clients.get(name).stored) return { status: "removedFromGroup" };
    const { groupContext, keySchedule } = load(name);
    return { status: "active", epoch: Number(groupContext.epoch), authenticator: toText(keySchedule.epochAuthenticator) };
  },
};
