import type { MessageInitShape } from "@bufbuild/protobuf";
import type { Page } from "@playwright/test";
import { ListPeersResponseSchema, PeerConnectionState, TransportType } from "@vivim/client/protos/peers_pb.js";
import { shortenId } from "../../src/operate/format.ts";
import { expect, expectAccessible, expectNoOverflow, readCopyable, test } from "./fixtures.ts";
import { encode } from "./support/grpc-web.ts";
import { dialAndPing } from "./support/libp2p.ts";
import { admit, findPanel } from "./support/operate.ts";

test.use({ nodeSettings: `peers.listen = "/ip4/127.0.0.1/tcp/0/ws"` });

/** Answers the page's ListPeers in the node's place. */
async function mockPeers(page: Page, list: MessageInitShape<typeof ListPeersResponseSchema>): Promise<void> {
  await page.route("**/vivim.v1.Peers/ListPeers", (route) => route.fulfill(encode(ListPeersResponseSchema, list)));
}

test("js-libp2p in a browser pings the node, and the dashboard shows its WebSocket @soak", async ({
  page,
  node,
  openBrowser,
}) => {
  await page.goto("/operate");
  await admit(page, node, "--read-only");
  const address = await readCopyable(page, "This node’s address");

  const { ownId, remoteId } = await dialAndPing(openBrowser, address);
  expect(address).toMatch(new RegExp(`^/ip4/127\\.0\\.0\\.1/tcp/\\d+/ws/p2p/${remoteId}$`));

  const row = findPanel(page, "Peers").getByRole("row", { name: shortenId(ownId) });
  await expect(row.getByRole("cell", { name: "connected", exact: true })).toBeVisible();
  await expect(row.getByRole("cell", { name: "WebSocket", exact: true })).toBeVisible();
});

test("each connection of a peer shows its transport, and onion addresses fit @soak", async ({ page, node }) => {
  const onion = `/onion3/${"w".repeat(56)}:4001`;
  const connections = [
    { transport: TransportType.TCP, address: "/dns4/example.org/tcp/4001" },
    { transport: TransportType.HTTP3, address: "/dns4/example.org/udp/443/quic-v1/http" },
    { transport: TransportType.TOR, address: onion },
  ];
  await mockPeers(page, {
    ownAddresses: [`${onion}/p2p/12D3KooWOwn`],
    peers: [
      { peerId: "12D3KooWConnected", state: PeerConnectionState.CONNECTED, connections },
      {
        peerId: "12D3KooWOffline",
        state: PeerConnectionState.DISCONNECTED,
        wantedAddresses: [onion],
        lastError: `${onion}: the onion service is offline`,
      },
    ],
  });
  await page.goto("/operate");
  await admit(page, node, "--read-only");

  const table = findPanel(page, "Peers").getByRole("group", { name: "Peers" });
  await expect(table.getByRole("row")).toContainText([
    "Transport",
    "TCP/dns4/example.org/tcp/4001",
    "HTTP/3/dns4/example.org/udp/443/quic-v1/http",
    `Tor${onion}`,
    `disconnected–${onion}`,
  ]);
  expect(await table.evaluate((table) => table.scrollWidth - table.clientWidth)).toBe(0);
  await expectAccessible(page);
  await page.setViewportSize({ width: 390, height: 844 });
  await expectNoOverflow(page);
});
