"use strict";

const shownEvents = 40;
// What the kinds of events mean, with their tone.
const meanings = {
  restarted: ["has failed and was started again", "warn"],
  resumed: ["has failed and goes on", "warn"],
  "backed-off": ["has ended and starts again shortly", "warn"],
  stopped: ["was stopped by a failure", "bad"],
  escalated: ["has failed, and its supervisor with it", "bad"],
  rebalanced: ["has moved to another node", "move"],
  "member-up": ["has joined", "good"],
  reachable: ["can be reached again", "good"],
  unreachable: ["cannot be reached", "bad"],
  down: ["was declared dead", "bad"],
  "member-removed": ["has left", "faint"],
  "peer-connected": ["is connected to a peer", "good"],
  "peer-disconnected": ["has lost a peer", "warn"],
  "peer-banned": ["has banned a peer", "bad"],
};
const subjects = {
  pool: "a part of the pool", "block-makers": "a block maker", validators: "a validator", workers: "a worker", keys: "an API key",
};
const ofNodes = ["member-up", "reachable", "unreachable", "down", "member-removed", "peer-connected", "peer-disconnected", "peer-banned"];
const byId = id => document.getElementById(id);
// Milliseconds since the page was opened: a clock that is set has no part in it.
let changedAt = 0;
// Undefined until the node has said whether miners make its blocks.
let isMined;

function row(...cells) {
  const line = document.createElement("tr");
  for (const [text, tone] of cells) {
    const cell = document.createElement("td");
    cell.textContent = text;
    if (tone) cell.className = tone;
    line.append(cell);
  }
  return line;
}

function showStatus(status) {
  const height = status.height.toLocaleString("en");
  if (byId("height").textContent !== height) {
    byId("height").textContent = height;
    changedAt = performance.now();
  }
  byId("chain").textContent = status.chainId;
  byId("version").textContent = `Version ${status.version}`;
  document.title = `${height} · ${status.chainId}`;
  byId("nodes").replaceChildren(...status.nodes.map(node => row(
    [node.isSelf && status.nodes.length > 1 ? `${node.name} (this one)` : node.name],
    [node.unreachable ? `${node.status}, unreachable` : node.status, node.unreachable ? "bad" : node.status === "up" ? "good" : "warn"])));
  byId("validators").replaceChildren(...status.validators.map(validator => row(
    [`${validator.did.slice("did:key:".length, 16)}…${validator.did.slice(-6)}`, "key"],
    [validator.power, "right"],
    validator.isJailed ? ["in jail", "bad"] : [validator.isNextProposer && isMined === false ? "proposes next" : "", "faint"])));
  if (status.content) showContent(status.content);
  if (status.feedLag) showFeeds(status.feedLag);
}

function showFeeds({ posts, notifications }) {
  const lag = heights =>
    heights == null ? ["being built", "right bad"] : [`${heights} heights behind`, heights > 30 ? "right bad" : "right"];
  byId("feeds").replaceChildren(row(["Posts"], lag(posts)), row(["Notifications"], lag(notifications)));
}

function showContent({ files, bytes, missing }) {
  const mebibytes = (bytes / 2 ** 20).toLocaleString("en", { maximumFractionDigits: 1 });
  byId("content").replaceChildren(
    row(["Files stored on this node"], [`${files.toLocaleString("en")} (${mebibytes} MiB)`, "right"]),
    row(["Files with missing replicas"], [missing.toLocaleString("en"), missing ? "right bad" : "right good"]));
}

function describe(event) {
  if (event.lost) return [`${event.lost} events were lost`, "bad"];
  if (event.change) {
    const state = event.change.split(" ").at(-1);
    return [`a worker is ${state}`, state === "failed" ? "bad" : state === "running" ? "good" : "move"];
  }
  const [words, tone] = meanings[event.kind] ?? [event.kind, ""];
  return [ofNodes.includes(event.kind) ? words : `${subjects[event.region] ?? "a part of the node"} ${words}`, tone];
}

function timeOf(at) {
  const time = new Date(at);
  const isToday = time.toDateString() === new Date().toDateString();
  return isToday ? time.toLocaleTimeString("en-GB") : time.toLocaleString("en-GB");
}

function showEvent(event) {
  const [words, tone] = describe(event);
  const what = `${event.node} ${words}`;
  // What happens again and again is one line with a number.
  const newest = byId("events").rows[0];
  const times = newest?.dataset.what === what ? Number(newest.dataset.times) + 1 : 1;
  if (times > 1) newest.remove();
  const line = row([event.lost ? "" : timeOf(event.atMs), "faint"], [event.node], [times > 1 ? `${words}, ${times} times` : words, tone]);
  Object.assign(line.dataset, { what, times });
  byId("events").prepend(line);
  while (byId("events").rows.length > shownEvents) byId("events").deleteRow(-1);
}

// The stream does not name the engine.
async function showEngine() {
  const response = await fetch("/v1/status").catch(() => undefined);
  isMined = response?.ok ? Boolean((await response.json()).mining) : isMined ?? false;
  byId("height-name").textContent = isMined ? "final height" : "height";
  byId("validators-title").textContent = isMined ? "Validators, who only vote on proposals" : "Validators";
}

function connect() {
  const source = new EventSource("/events/status");
  source.addEventListener("open", () => {
    showEngine();
    byId("events").replaceChildren();
    byId("connection").textContent = "live";
    byId("connection").className = "good";
  });
  source.addEventListener("status", message => showStatus(JSON.parse(message.data)));
  source.addEventListener("supervision", message => showEvent(JSON.parse(message.data)));
  source.addEventListener("error", () => {
    byId("connection").textContent = "no connection: trying again";
    byId("connection").className = "bad";
    // A node that is starting refuses, and then the browser would not ask again by itself.
    source.close();
    setTimeout(connect, 2000);
  });
}

setInterval(() => {
  if (changedAt) byId("age").textContent = `, since ${Math.round((performance.now() - changedAt) / 1000)} s`;
}, 1000);
connect();
