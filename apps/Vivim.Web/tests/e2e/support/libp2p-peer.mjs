// Runs in the browser: a js-libp2p peer. libp2p.ts bundles it with the packages of Vivim.Tests/scripts/interop.
// It is JavaScript, so that the app's type check does not need those packages.
import { noise } from "@libp2p/noise";
import { ping } from "@libp2p/ping";
import { webSockets } from "@libp2p/websockets";
import { yamux } from "@libp2p/yamux";
import { multiaddr } from "@multiformats/multiaddr";
import { createLibp2p } from "libp2p";

/** Dials an address and pings it. The connection stays open until the page closes. */
export async function dialAndPing(address) {
  const peer = await createLibp2p({
    transports: [webSockets()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    services: { ping: ping() },
    // In a browser, the default refuses loopback and WebSockets without TLS.
    connectionGater: { denyDialMultiaddr: () => false },
  });
  const { remotePeer } = await peer.dial(multiaddr(address));
  // It throws unless the answer has the bytes that were sent.
  await peer.services.ping.ping(remotePeer);
  return { ownId: peer.peerId.toString(), remoteId: remotePeer.toString() };
}
