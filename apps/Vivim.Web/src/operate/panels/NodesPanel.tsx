import { type ClusterNode, MemberStatus } from "@vivim/client/protos/cluster_pb.js";
import type { ReactNode } from "react";
import { Badge } from "../../ui/badge.tsx";
import { Table, TableCell } from "../../ui/table.tsx";
import { Panel } from "../Panel.tsx";
import { formatEnum, formatNumber } from "../format.ts";
import { useNodes } from "../queries.ts";

/** The cluster's members, and the nodes that it misses. */
export function NodesPanel(): ReactNode {
  const query = useNodes();
  return (
    <Panel title="Nodes" query={query}>
      {({ nodes, missing }) => (
        <Table label="Nodes" columns={["Name", "Status", "Height", "Validators", "Version"]}>
          {nodes.map((node) => (
            <tr key={node.member?.address}>
              <TableCell title={node.member?.address}>
                <span className="font-semibold">{node.name}</span>
                {node.member?.isSelf && nodes.length > 1 && " (this one)"}
              </TableCell>
              <TableCell>
                <NodeBadge node={node} />
              </TableCell>
              <TableCell>{node.height === undefined ? "–" : formatNumber(node.height)}</TableCell>
              <TableCell>{node.answered ? node.validators.length : "–"}</TableCell>
              <TableCell>{node.member?.appVersion}</TableCell>
            </tr>
          ))}
          {missing.map(({ name, address }) => (
            <tr key={name}>
              <TableCell title={address} className="font-semibold">
                {name}
              </TableCell>
              <TableCell colSpan={4}>
                <Badge variant="destructive">missing</Badge>
              </TableCell>
            </tr>
          ))}
        </Table>
      )}
    </Panel>
  );
}

function NodeBadge({ node }: { node: ClusterNode }): ReactNode {
  if (!node.member || node.member.unreachable) return <Badge variant="destructive">unreachable</Badge>;
  if (node.member.status !== MemberStatus.UP) {
    return <Badge variant="warning">{formatEnum(MemberStatus[node.member.status])}</Badge>;
  }
  return node.answered ? <Badge variant="success">up</Badge> : <Badge variant="warning">no answer</Badge>;
}
