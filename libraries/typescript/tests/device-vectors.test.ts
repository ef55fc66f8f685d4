// Runs docs/spec/vectors/messages.json, which DeviceVectorTests makes and runs against the command line's code.
import { deepEqual, equal, ok, rejects, throws } from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { toBinary } from "@bufbuild/protobuf";
import {
  CircleRole,
  CircleTermsSchema,
  KeyedBoxSchema,
  type Roster,
  SealedBoxSchema,
  SignedEntrySchema,
} from "../src/gen/vivim/v1/circle_pb.js";
import { MessageEventSchema, PollVoteSchema } from "../src/gen/vivim/v1/message_pb.js";
import { ReportedMessageSchema } from "../src/gen/vivim/v1/moderation_pb.js";
import { parse } from "../src/messages/bytes.ts";
import { deriveCircleId, verifyEntry } from "../src/messages/circles/entry.ts";
import { applyEntry } from "../src/messages/circles/roster.ts";
import { open, unlock } from "../src/messages/crypto/boxes.ts";
import { getAttachments, signEvent } from "../src/messages/crypto/proof.ts";
import { verifyCredential, verifyVote } from "../src/messages/crypto/signatures.ts";
import { disclose } from "../src/messages/disclosure.ts";
import { validateEvent } from "../src/messages/events/rules.ts";
import { deriveOpener } from "../src/messages/openers.ts";
import { fromHex, Invalid, toHex } from "../src/protocol/encoding.ts";
import { keyFromSeed } from "../src/protocol/signing.ts";
import { actAs, device } from "./support/device.ts";

type Cases<Fields> = ({ name: string } & Fields)[];
type Box = { circle: string; sender: string; box: string; key: string; plaintext?: string; error?: string };
type Step = { entry: string; members?: string; banned?: string; hash?: string; refusal?: string };

const vectors: {
  chainId: string;
  persons: Cases<{ did: string; seed: string }>;
  circleIds: Cases<{ terms: string; creator: string; id: string }>;
  entries: Cases<{ entry: string; id?: string; error?: string }>;
  histories: Cases<{ steps: Cases<Step> }>;
  sealedBoxes: Cases<Box>;
  keyedBoxes: Cases<Box>;
  credentials: Cases<{ identity: string; installation: string; person?: string; key?: string }>;
  votes: Cases<{ poll: string; person: string; vote: string; isValid?: boolean }>;
  disclosures: Cases<{ event: string; withText?: boolean; picture?: string; reported: string; isProven?: boolean }>;
  events: Cases<{ event: string; isByAgent?: boolean; error?: string }>;
} = JSON.parse(readFileSync(new URL("../../../docs/spec/vectors/messages.json", import.meta.url), "utf8"));

Object.assign(device, { chainId: vectors.chainId });

const decode = (hex: string) => fromHex(hex.replaceAll(/(..)\{(\d+)\}/g, (_, byte, count) => byte.repeat(count)));
const verify = (entry: string) => verifyEntry(device.chainId, parse(SignedEntrySchema, decode(entry)));
const nameOf = (did: string) => vectors.persons.find((person) => person.did === did)?.name;

/** Runs all cases, and names each that fails. */
async function checkAll<Fields>(cases: Cases<Fields>, check: (one: Fields) => unknown): Promise<void> {
  ok(cases.length > 0);
  const failures: string[] = [];
  for (const one of cases) {
    try {
      await check(one);
    } catch (error) {
      failures.push(`${one.name}: ${error}`);
    }
  }
  equal(failures.join("\n"), "");
}

async function checkBox({ plaintext, error }: Box, opening: Promise<Uint8Array | undefined>): Promise<void> {
  if (error) return rejects(opening, Invalid);
  deepEqual(await opening, plaintext === undefined ? undefined : decode(plaintext));
}

test("circles have their ids", () =>
  checkAll(vectors.circleIds, ({ terms, creator, id }) =>
    equal(deriveCircleId(parse(CircleTermsSchema, decode(terms)), creator), id),
  ));

test("entries verify, or are refused", () =>
  checkAll(vectors.entries, async ({ entry, id, error }) => {
    if (error) await rejects(async () => verify(entry), Invalid);
    else equal(toHex((await verify(entry)).id), id);
  }));

test("histories lead to their rosters and refusals", () =>
  checkAll(vectors.histories, ({ steps }) => {
    let roster: Roster | undefined;
    return checkAll(steps, async ({ entry, members, banned = "", hash, refusal }) => {
      const verified = await verify(entry);
      if (refusal) return throws(() => applyEntry(roster, verified), Invalid);
      roster = applyEntry(roster, verified);
      const listed = roster.members.map(({ person, role }) => `${nameOf(person)}:${CircleRole[role]}`.toLowerCase());
      equal(listed.join(" "), members);
      equal(roster.banned.map(nameOf).join(" "), banned);
      equal(toHex(roster.hash), hash);
    });
  }));

test("sealed boxes open only for their recipients and entries", () =>
  checkAll(vectors.sealedBoxes, async (one) => {
    const opener = await deriveOpener(decode(one.key));
    await checkBox(one, open(one, parse(SealedBoxSchema, decode(one.box)), [opener]));
  }));

test("keyed boxes open only with their keys and in their entries", () =>
  checkAll(vectors.keyedBoxes, (one) =>
    checkBox(one, unlock(one, parse(KeyedBoxSchema, decode(one.box)), [decode(one.key)])),
  ));

test("credentials name their persons and keys", () =>
  checkAll(vectors.credentials, ({ identity, installation, person, key }) =>
    deepEqual(verifyCredential(device.chainId, decode(identity), decode(installation)), person && { person, key }),
  ));

test("votes verify only as they were signed", () =>
  checkAll(vectors.votes, ({ poll, person, vote, isValid = false }) =>
    equal(verifyVote(device.chainId, poll, person, parse(PollVoteSchema, decode(vote))), isValid),
  ));

test("events get the same proofs, and reports disclose the same bytes", async () => {
  const [alice] = vectors.persons;
  ok(alice);
  actAs({ did: alice.did, key: await keyFromSeed(decode(alice.seed)) });
  await checkAll(vectors.disclosures, async ({ event, withText = false, picture, reported, isProven }) => {
    const sent = parse(MessageEventSchema, decode(event));
    const attachment = getAttachments(sent).at(-1);
    const pictures = attachment && picture ? [{ attachment, data: decode(picture) }] : [];
    equal(toHex(toBinary(ReportedMessageSchema, disclose(sent, withText, pictures))), toHex(decode(reported)));
    if (isProven) equal(toHex(await signEvent(device, sent)), toHex(sent.proof));
  });
});

test("events pass, or are refused", () =>
  checkAll(vectors.events, ({ event, isByAgent = false, error }) => {
    const validate = () => validateEvent(parse(MessageEventSchema, decode(event)), isByAgent);
    if (error) throws(validate, Invalid);
    else validate();
  }));
