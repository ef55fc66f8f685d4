// The two commands that need no node.
import { readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { ensure, equal, fromHex, toHex } from "./gen/protocol/encoding.ts";
import { type Genesis, parseGenesis } from "./gen/protocol/genesis.ts";
import { readClaim, verifyMinedProof } from "./gen/protocol/mined-proof.ts";
import { type Facts, verifyProof } from "./gen/protocol/proof.ts";
import { stateKey } from "./gen/protocol/records.ts";

type Vector = { name: string; file: string; valid: boolean; facts?: unknown };
type Options = { follows?: { follower: string; followee: string }; checkpointFile?: string };

export function verify(genesisFile: string, proofFile: string, { follows, checkpointFile }: Options): void {
  const genesis = parseGenesis(readFileSync(genesisFile, "utf8"));
  const facts = verifyFile(genesis, readFileSync(proofFile), checkpointFile);
  const claim = follows && `${follows.follower} follows ${follows.followee}`;
  ensure(!follows || provesFollow(facts, follows.follower, follows.followee), `the file is valid, but does not prove that ${claim}`);

  const { height, state, receipts } = toJson(facts);
  console.log(`proven at height ${height} of ${genesis.chainId}`);
  for (const { key, value } of state) console.log(`key ${key} ${value === null ? "is absent" : `has the value ${value}`}`);
  for (const { transactionId, code } of receipts) console.log(`transaction ${transactionId} has the code ${code}`);
  if (claim) console.log(claim);
}

/** A checkpoint is a proof file that the user trusts. Only a mined chain needs one. */
function verifyFile(genesis: Genesis, file: Uint8Array, checkpointFile?: string): Facts {
  if (checkpointFile) return verifyMinedProof(genesis, file, readClaim(genesis, readFileSync(checkpointFile)).last);
  return genesis.work ? verifyMinedProof(genesis, file) : verifyProof(genesis, file);
}

/** Compares the verifier with docs/spec/vectors/proofs.json. */
export function vectors(path: string): void {
  const json = JSON.parse(readFileSync(path, "utf8")) as { genesis: unknown; cases: Vector[] };
  const genesis = parseGenesis(JSON.stringify(json.genesis));
  const wrong = json.cases.filter(({ name, file, valid, facts }) => {
    const [agrees, outcome] = judge(() => verifyProof(genesis, fromHex(file)), valid, facts);
    console.log(`${agrees ? "ok   " : "WRONG"} ${name}: ${outcome}`);
    return !agrees;
  });
  ensure(wrong.length === 0, `${wrong.length} of ${json.cases.length} cases disagree`);
  console.log(`all ${json.cases.length} cases agree`);
}

/** A valid file may prove something else than was asked, so the caller must look for its own key. */
const provesFollow = (facts: Facts, follower: string, followee: string): boolean =>
  facts.state.some(({ key, value }) => equal(key, stateKey.edge(follower, followee)) && value !== null);

function judge(run: () => Facts, valid: boolean, expected: unknown): [agrees: boolean, outcome: string] {
  try {
    const facts = toJson(run());
    return [valid && isDeepStrictEqual(facts, expected), "accepted"];
  } catch (error) {
    return [!valid, String(error)];
  }
}

const toJson = ({ height, state, receipts }: Facts) => ({
  height: Number(height),
  state: state.map(({ key, value }) => ({ key: toHex(key), value: value && toHex(value) })),
  receipts: receipts.map(({ transactionId, code }) => ({ transactionId: toHex(transactionId), code })),
});
