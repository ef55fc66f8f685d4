import type { ReactNode } from "react";
import { type KnownPeer, type ListPeersResponse, PeerConnectionState } from "../../gen/vivim/v1/peers_pb.js";
import { getReason } from "../../node/errors.ts";
import { Badge } from "../../ui/badge.tsx";
import { Copyable } from "../../ui/copyable.tsx";
import { Table, TableCell } from "../../ui/table.tsx";
import { peers } from "../clients.ts";
import { formatEnum, formatNumber, shortenId } from "../format.ts";
import { Panel, PanelNote } from "../Panel.tsx";
import { usePoll } from "../queries.ts";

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
        <Table label="Peers" columns={["Peer", "State", "Address", "Round trip", "Score", "Note"]}>
          {list.peers.map((peer) => (
            <PeerRow key={peer.peerId} peer={peer} />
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

function PeerRow({ peer }: { peer: KnownPeer }): ReactNode {
  const [connection] = peer.connections;
  const isConnected = peer.state === PeerConnectionState.CONNECTED;
  return (
    <tr>
      <TableCell>
        <code title={peer.peerId}>{shortenId(peer.peerId)}</code>
      </TableCell>
      <TableCell>
        {peer.ban ? (
          <Badge variant="destructive">banned</Badge>
        ) : (
          <Badge variant={isConnected ? "success" : "warning"}>{formatEnum(PeerConnectionState[peer.state])}</Badge>
        )}
      </TableCell>
      <TableCell>{connection?.address ?? peer.wantedAddresses[0] ?? "–"}</TableCell>
      <TableCell>
        {connection?.roundTripUs ? `${formatNumber(Number(connection.roundTripUs) / 1000)} ms` : "–"}
      </TableCell>
      <TableCell>{peer.score}</TableCell>
      <TableCell className="min-w-40 whitespace-normal text-muted-foreground">
        {!isConnected && (peer.ban?.reason ?? peer.lastError)}
      </TableCell>
    </tr>
  );
}
