// What the views share: the view's side of MCP Apps (JSON-RPC over postMessage), and safe ways to show text.
// The server pastes this file into each view's module script, so the view's own code sees its exports.

const PROTOCOL_VERSION = "2026-01-26";
const INITIALIZE_ID = 1;
const METHOD_NOT_FOUND = -32601;

const DID_PREFIX = "did:vivim:";

/** The base's letter and 80 bits, as in the web app. An impostor could afford to match a much shorter prefix. */
const SHORT_DID_LENGTH = 17;

/** The host's theme, styles, locale and time zone. An update names only what has changed. */
const hostContext = {};

/**
 * Connects to the host, and fills <main> whenever a tool's result arrives.
 * @param {string} name The view's name, for the host.
 * @param {(content: object) => Node[]} render Draws the result's structuredContent.
 */
export function startView(name, render) {
  addEventListener("message", ({ source, data: message }) => {
    // Other frames of the host's page can post here too.
    if (source !== parent || message?.jsonrpc !== "2.0") return;
    if (message.method === undefined) handleResponse(message);
    else if (message.id === undefined) handleNotification(message, render);
    else handleRequest(message);
  });
  send({
    id: INITIALIZE_ID,
    method: "ui/initialize",
    params: { protocolVersion: PROTOCOL_VERSION, appInfo: { name, version: "1" }, appCapabilities: {} },
  });
}

function send(message) {
  // A sandboxed view cannot know its host's origin. It sends nothing but its name and its height.
  parent.postMessage({ jsonrpc: "2.0", ...message }, "*");
}

function handleResponse({ id, result, error }) {
  if (id !== INITIALIZE_ID) return;
  if (error) {
    showError(`The host refused this view: ${error.message}`);
    return;
  }
  applyHostContext(result.hostContext);
  send({ method: "ui/notifications/initialized", params: {} });
  new ResizeObserver(reportHeight).observe(document.body);
}

function handleRequest({ id, method }) {
  if (method === "ping" || method === "ui/resource-teardown") send({ id, result: {} });
  else send({ id, error: { code: METHOD_NOT_FOUND, message: `Unknown method: ${method}` } });
}

function handleNotification({ method, params }, render) {
  switch (method) {
    case "ui/notifications/tool-result":
      showResult(params, render);
      break;
    case "ui/notifications/tool-cancelled":
      show(createText("p", "note", "The call was cancelled."));
      break;
    case "ui/notifications/host-context-changed":
      applyHostContext(params);
      break;
  }
}

function showResult({ isError, structuredContent, content = [] }, render) {
  const text = content.flatMap((block) => (block.type === "text" ? block.text : [])).join("\n");
  if (isError) showError(text || "The call failed.");
  else if (structuredContent) show(...render(structuredContent));
  else show(createText("p", "text", text));
}

function showError(text) {
  const alert = createText("p", "text error", text);
  alert.role = "alert";
  show(alert);
}

function show(...nodes) {
  document.querySelector("main").replaceChildren(...nodes);
}

function applyHostContext(changes) {
  Object.assign(hostContext, changes);
  const { style } = document.documentElement;
  style.colorScheme = hostContext.theme ?? "";
  for (const [name, value] of Object.entries(hostContext.styles?.variables ?? {})) {
    if (name.startsWith("--")) style.setProperty(name, value ?? "");
  }
}

/** Leaves the width to the host, because the text wraps to any. */
function reportHeight() {
  const height = Math.ceil(document.body.getBoundingClientRect().height);
  send({ method: "ui/notifications/size-changed", params: { height } });
}

/** Creates an element around other nodes. It leaves out the falsy ones, so that a child can be conditional. */
export function createBox(tag, className, ...children) {
  const element = document.createElement(tag);
  element.className = className;
  element.append(...children.filter(Boolean));
  return element;
}

/** Creates an element with a stranger's text. Characters that override its direction (UAX #9) become visible. */
export function createText(tag, className, text) {
  const element = createBox(tag, className);
  element.dir = "auto";
  element.textContent = text.replace(/[\u202a-\u202e\u2066-\u2069]/g, "\ufffd");
  return element;
}

/** Creates a person's name. One without a visible character counts as none. */
export function createName(tag, name = "", isAgent = false) {
  const shown = /[^\s\p{Default_Ignorable_Code_Point}]/u.test(name) ? name : "Unnamed";
  return createText(tag, "name", isAgent ? `${shown} [AI]` : shown);
}

/** Creates the start of a DID, which tells apart people of the same name. */
export function createShortDid(did) {
  const element = createText("span", "did", did.slice(DID_PREFIX.length, DID_PREFIX.length + SHORT_DID_LENGTH));
  element.title = did;
  return element;
}

/** A count with its noun, such as "1 reply". */
export function pluralize(count, one, many = `${one}s`) {
  return `${count.toLocaleString("en")} ${count === 1 ? one : many}`;
}

/** Formats an ISO time in the host's locale and time zone, or in the browser's if it does not know those. */
export function formatTime(iso) {
  const style = { dateStyle: "medium", timeStyle: "short" };
  try {
    return new Date(iso).toLocaleString(hostContext.locale, { ...style, timeZone: hostContext.timeZone });
  } catch {
    return new Date(iso).toLocaleString(undefined, style);
  }
}
