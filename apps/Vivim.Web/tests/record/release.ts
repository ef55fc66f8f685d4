// The release that is being recorded.
import { test } from "@playwright/test";
import { locateRelease, TestNode } from "../e2e/support/node.ts";

/** Each release is a project of the configuration. */
export const getVersion = (): string => test.info().project.name;

/** Starts the release's node on a new chain. */
export async function startNode(settings = ""): Promise<TestNode> {
  const node = new TestNode(settings, undefined, locateRelease(getVersion()));
  await node.start();
  return node;
}
