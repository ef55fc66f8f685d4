// The page of webrtc-chromium.mjs. It owns the peer connections, and pipes each channel to a WebSocket of that script.
const messageBytes = 16 << 10;
const maxBufferedBytes = 1 << 20;
// Generous, so that a busy machine fails no test.
const timeout = 60_000;
const closeTimeout = 5_000;
const userInitiatedAbort = 12;

const control = new WebSocket(`ws://${location.host}/control`);
const stats = { channels: 0, sent: 0, received: 0 };
const links = new Set();

const log = text => control.send(JSON.stringify({ log: text }));
const next = (target, event) => new Promise(resolve => target.addEventListener(event, resolve, { once: true }));
const delay = milliseconds => new Promise(resolve => setTimeout(resolve, milliseconds));

// A peer connection with its one channel.
class Link {
  #connection = new RTCPeerConnection();
  #channel;
  #opened = Promise.withResolvers();
  #ended = Promise.withResolvers();
  #isClosing = false;
  #resumeSending;
  // A page cannot stop a channel from receiving, so this has no bound.
  #inbox = new TransformStream();
  #inboxWriter = this.#inbox.writable.getWriter();

  constructor() {
    links.add(this);
    this.#connection.onconnectionstatechange = () => {
      if (this.#connection.connectionState === "failed") this.#fail(this.#describe());
    };
  }

  async offer(url) {
    this.#adopt(this.#connection.createDataChannel("vivim"));
    const request = { method: "POST", headers: { "Content-Type": "application/sdp" }, body: await this.#gather() };
    const response = await fetch(url, { ...request, signal: AbortSignal.timeout(timeout) });
    const sdp = await response.text();
    if (!response.ok) throw new Error(`the offer was refused with ${response.status}: ${sdp}`);
    await this.#connection.setRemoteDescription({ type: "answer", sdp });
    await this.waitUntilOpen();
  }

  async answer(sdp) {
    this.#connection.addEventListener("datachannel", event => this.#adopt(event.channel), { once: true });
    await this.#connection.setRemoteDescription({ type: "offer", sdp });
    if (!this.#connection.sctp) throw new Error("the offer has no data channel");
    return this.#gather();
  }

  async waitUntilOpen() {
    if (await Promise.race([this.#opened.promise, this.#ended.promise, delay(timeout)])) return;
    throw new Error(`no channel has opened: ${this.#describe()}`);
  }

  // Unlike a WebSocket, a WebSocketStream holds its sender back while the page does not read.
  async pipe(path) {
    const { readable, writable } = await new globalThis.WebSocketStream(`ws://${location.host}${path}`).opened;
    // It fails only where the TCP side has closed, which ends the loop too.
    this.#inbox.readable.pipeTo(writable).catch(() => {});
    for await (const chunk of readable) {
      const bytes = new Uint8Array(chunk);
      for (let at = 0; at < bytes.length; at += messageBytes) await this.#send(bytes.subarray(at, at + messageBytes));
    }
    while (this.#isOpen() && this.#channel.bufferedAmount > 0) await delay(10);
  }

  async close() {
    this.#isClosing = true;
    if (this.#isOpen()) {
      this.#channel.close();
      await Promise.race([this.#ended.promise, delay(closeTimeout)]);
    }
    this.#end();
  }

  async #gather() {
    await this.#connection.setLocalDescription();
    while (this.#connection.iceGatheringState !== "complete") {
      const changed = await Promise.race([next(this.#connection, "icegatheringstatechange"), delay(timeout)]);
      if (!changed) throw new Error("Chromium gathers no candidates: is there a default route?");
    }
    const { sdp } = this.#connection.localDescription;
    if (!sdp.includes("a=candidate:")) throw new Error("Chromium has no candidate: is there a default route?");
    return sdp;
  }

  #adopt(channel) {
    this.#channel = channel;
    channel.binaryType = "arraybuffer";
    channel.bufferedAmountLowThreshold = maxBufferedBytes / 2;
    channel.onbufferedamountlow = () => this.#resumeSending?.();
    channel.onmessage = ({ data }) => this.#receive(data);
    channel.onerror = ({ error }) => {
      // Closing a peer connection aborts its association, also after an orderly end of the channel.
      if (error.sctpCauseCode === userInitiatedAbort) log(`the other end has aborted a connection ${error.message}`);
      else this.#fail(`${error.errorDetail} ${error.sctpCauseCode ?? ""} ${error.message}`);
    };
    channel.onclose = () => this.#end();
    // On a busy machine, Chromium may fire this event twice for a channel that the other end has opened.
    channel.addEventListener("open", () => {
      stats.channels++;
      this.#opened.resolve(true);
    }, { once: true });
  }

  #receive(data) {
    if (typeof data === "string") return this.#fail("a message is text");
    if (data.byteLength > messageBytes) return this.#fail(`a message has ${data.byteLength} bytes`);
    stats.received += data.byteLength;
    this.#inboxWriter.write(data).catch(() => {});
  }

  async #send(message) {
    while (this.#isOpen() && this.#channel.bufferedAmount >= maxBufferedBytes) {
      await new Promise(resolve => this.#resumeSending = resolve);
    }
    if (!this.#isOpen()) return;
    this.#channel.send(message);
    stats.sent += message.length;
  }

  #isOpen() {
    return links.has(this) && this.#channel?.readyState === "open";
  }

  #describe() {
    return `ICE is ${this.#connection.iceConnectionState}, and DTLS is ${this.#connection.sctp?.transport.state}`;
  }

  #fail(cause) {
    if (!this.#isClosing && links.has(this)) log(`a channel has failed: ${cause}`);
    this.#end();
  }

  #end() {
    if (!links.delete(this)) return;
    this.#ended.resolve(false);
    this.#resumeSending?.();
    this.#inboxWriter.close().catch(() => {});
    this.#connection.close();
  }
}

const calls = {
  // Lasts as long as the channel.
  async offer({ url, path }) {
    const link = new Link();
    try {
      await link.offer(url);
      await link.pipe(path);
    } finally {
      await link.close();
    }
  },

  async answer({ sdp, path }) {
    const link = new Link();
    const answer = await link.answer(sdp).catch(async error => {
      await link.close();
      throw error;
    });
    link.waitUntilOpen()
      .then(() => link.pipe(path))
      .catch(error => log(`an answered connection has failed: ${error}`))
      .finally(() => link.close());
    return answer;
  },

  stats: () => stats,

  async hangUp() {
    await Promise.all([...links].map(link => link.close()));
  },
};

control.onmessage = async ({ data }) => {
  const { id, name, given } = JSON.parse(data);
  try {
    control.send(JSON.stringify({ id, result: await calls[name](given) }));
  } catch (error) {
    control.send(JSON.stringify({ id, error: `${error}` }));
  }
};
