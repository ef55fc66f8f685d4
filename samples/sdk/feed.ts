// Shows a node's latest posts, and checks each against the chain. The address takes ?node=URL&genesis=HASH.
import { Client, type FeedPost, VivimError } from "@vivim/client";

const parameters = new URLSearchParams(location.search);
const status = document.getElementById("status")!;

try {
  const genesisHash = parameters.get("genesis");
  const client = await Client.connect(parameters.get("node") ?? "http://127.0.0.1:8080", { genesisHash });
  const { posts } = await client.listPosts();
  await Promise.all(posts.map((post) => show(client, post)));
  status.textContent = `${posts.length} posts, checked against the genesis ${client.genesisHash}.`;
} catch (error) {
  status.textContent = `${error}`;
}

async function show(client: Client, post: FeedPost): Promise<void> {
  const item = document.getElementById("posts")!.appendChild(document.createElement("li"));
  try {
    const { state } = await client.verifyPost(post);
    const isProven = state === "verified" || state === "stale";
    const shown = post.original ?? post;
    const text = shown.contentWarning ? `Content warning: ${shown.contentWarning}` : shown.text;
    // textContent keeps a stranger's text from becoming markup.
    item.textContent = isProven ? `${shown.author}: ${text} (${state})` : `Not shown (${state})`;
  } catch (error) {
    if (!(error instanceof VivimError) || error.reason !== "UNEXPECTED_ANSWER") throw error;
    item.textContent = `Forged. ${error.message}`;
  }
}
