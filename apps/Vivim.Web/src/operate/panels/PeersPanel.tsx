import { getReason } from "@vivim/client/internal/node/errors.ts";
import {
  type KnownPeer,
  type ListPeersResponse,
  type PeerConnection,
  PeerConnectionState,
  TransportType,
} from "@vivim/client/protos/peers_pb.js";
import type { ReactNode } from "react";
import { Badge } from "../../ui/badge.tsx";
import { Copyable } from "../../ui/copyable.tsx";
import { Table, TableCell } from "../../ui/table.tsx";
import { Panel, PanelNote } from "../Panel.tsx";
import { peers } from "../clients.ts";
import { formatEnum, formatNumber, shortenId } from "../format.ts";
import { usePoll } from "../queries.ts";

/** A newer node may send a transport that has no name here. */
const TRANSPORT_NAMES: Partial<Record<TransportType, string>> = {
  [TransportType.TCP]: "TCP",
  [TransportType.WEBSOCKET]: "WebSocket",
  [TransportType.HTTP3]: "HTTP/3",
  [TransportType.TOR]: "Tor",
  [TransportType.RELAY]: "Relay",
  [TransportType.WEBRTC]: "WebRTC",
};

/** This node's connections to the nodes of other operators. */
export function PeersPanel(): ReactNode {
  const query = usePoll("peers", fetchPeers, 5_000);
  return (
    <Panel title="Peers" isWide query={query}>
      {(list) =>
        list ? (
          <PeerList list={list} />
        ) : (
          <PanelNote>This node’s transport is off, so it talks to no other operator.</PanelNote>
        )
      }
    </Panel>
  );
}

async function fetchPeers(): Promise<ListPeersResponse | null> {
  try {
    return await peers.listPeers({});
  } catch (error) {
    if (getReason(error) === "TRANSPORT_OFF") return null;
    throw error;
  }
}

function PeerList({ list }: { list: ListPeersResponse }): ReactNode {
  return (
    <>
      {list.peers.length === 0 ? (
        <PanelNote>This node has no peers yet.</PanelNote>
      ) : (
        <Table label="Peers" columns={["Peer", "State", "Transport", "Address", "Round trip", "Score", "Note"]}>
          {list.peers.map((peer) => (
            <PeerRows key={peer.peerId} peer={peer} />
          ))}
        </Table>
      )}
      {list.nextPageToken && (
        <PanelNote>
          These are the first {list.peers.length}. <code>vivim peers list</code> shows more.
        </PanelNote>
      )}
      {list.ownAddresses.map((address) => (
        <Copyable key={address} label="This node’s address" value={address} />
      ))}
    </>
  );
}

/** One row for each connection. The cells about the peer itself span them all. */
function PeerRows({ peer }: { peer: KnownPeer }): ReactNode {
  const [oldest, ...others] = peer.connections;
  const rowSpan = others.length + 1;
  const isConnected = peer.state === PeerConnectionState.CONNECTED;
  return (
    <>
      <tr>
        <TableCell rowSpan={rowSpan}>
          <code title={peer.peerId}>{shortenId(peer.peerId)}</code>
        </TableCell>
        <TableCell rowSpan={rowSpan}>
          {peer.ban ? (
            <Badge variant="destructive">banned</Badge>
          ) : (
            <Badge variant={isConnected ? "success" : "warning"}>{formatEnum(PeerConnectionState[peer.state])}</Badge>
          )}
        </TableCell>
        <ConnectionCells connection={oldest} wantedAddress={peer.wantedAddresses[0]} />
        <TableCell rowSpan={rowSpan}>{peer.score}</TableCell>
        <TableCell rowSpan={rowSpan} className="min-w-40 wrap-anywhere whitespace-normal text-muted-foreground">
          {!isConnected && (peer.ban?.reason ?? peer.lastError)}
        </TableCell>
      </tr>
      {others.map((connection, index) => (
        <tr key={index}>
          <ConnectionCells connection={connection} />
        </tr>
      ))}
    </>
  );
}

type ConnectionProps = { connection: PeerConnection | undefined; wantedAddress?: string };

function ConnectionCells({ connection, wantedAddress }: ConnectionProps): ReactNode {
  return (
    <>
      <TableCell>{connection ? (TRANSPORT_NAMES[connection.transport] ?? "unknown") : "–"}</TableCell>
      {/* An onion address has about 70 characters, and no place to break. */}
      <TableCell className="min-w-60 wrap-anywhere whitespace-normal">
        {connection?.address ?? wantedAddress ?? "–"}
      </TableCell>
      <TableCell>
        {connection?.roundTripUs ? `${formatNumber(Number(connection.roundTripUs) / 1000)} ms` : "–"}
      </TableCell>
    </>
  );
}
