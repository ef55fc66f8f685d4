// Builds the supervision tree from the called node's actors and the events of all nodes.
import type { NodeEvent } from "./event-log.ts";

/** An actor, or at the top a node of the cluster. */
export type Branch = {
  name: string;
  node: string;
  /** Empty for a node. */
  path: string;
  /** False for an actor that only an event names: it has stopped, or it is on another node. */
  isListed: boolean;
  /** Its own failures, newest first. */
  failures: NodeEvent[];
  /** The time of the newest failure here or below, or 0. */
  lastFailureMs: bigint;
  children: Map<string, Branch>;
};

const collator = new Intl.Collator("en", { numeric: true });

/** Returns one tree for each node, the most recently failed first. `events` has the newest first. */
export function buildTrees(ownNode: string, paths: string[], events: NodeEvent[]): Branch[] {
  const roots = new Map<string, Branch>();

  /** Returns the branches from the node down to the actor, and creates the missing ones. */
  function descend(node: string, path: string): Branch[] {
    let branch = getOrCreate(roots, node, node, "");
    const lineage = [branch];
    for (const name of path.split("/").filter(Boolean)) {
      branch = getOrCreate(branch.children, name, node, `${branch.path}/${name}`);
      lineage.push(branch);
    }
    return lineage;
  }

  for (const branch of paths.flatMap((path) => descend(ownNode, path))) {
    branch.isListed = true;
  }
  // The other events are about members and peers.
  for (const event of events.filter(({ path }) => /^\/(user|system)\//.test(path))) {
    const lineage = descend(event.node, event.path);
    if (!event.causeType) continue;
    lineage.at(-1)?.failures.push(event);
    for (const branch of lineage) {
      branch.lastFailureMs ||= event.atMs;
    }
  }
  return [...roots.values()].sort(compareFailures);
}

/** Returns a branch's children: the most recently failed first, and then by name. */
export function sortChildren(branch: Branch): Branch[] {
  return [...branch.children.values()].sort((a, b) => compareFailures(a, b) || collator.compare(a.name, b.name));
}

function compareFailures(a: Branch, b: Branch): number {
  return Number(b.lastFailureMs - a.lastFailureMs);
}

function getOrCreate(siblings: Map<string, Branch>, name: string, node: string, path: string): Branch {
  const branch = siblings.get(name) ?? {
    name,
    node,
    path,
    isListed: false,
    failures: [],
    lastFailureMs: 0n,
    children: new Map(),
  };
  siblings.set(name, branch);
  return branch;
}
