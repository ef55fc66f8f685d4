using Akka.Cluster;
using Grpc.Core;
using Vivim.Actors;
using Vivim.Actors.Parts;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Clustering;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Gateway.Operations;

/// <summary>vivim.v1.Cluster, for operators. Its .proto file describes each call.</summary>
internal sealed class ClusterService(
    Offered<ClusterNodes> nodes, Offered<IChain> chain, Offered<IRisks> risks, Offered<IClusterStorage> storage,
    ILogger<ClusterService> log)
    : V1.Cluster.ClusterBase
{
    private Cluster Membership => Cluster.Get(nodes.Value.System);

    public override async Task<V1.ClusterShowResponse> Show(V1.ClusterShowRequest request, ServerCallContext context)
    {
        var missing = await ListMissing(context.CancellationToken);
        var cluster = Membership;
        var state = cluster.State;
        var response = new V1.ClusterShowResponse { Leader = cluster.LeaderName(), Missing = { missing } };
        response.Members.AddRange(state.Members.Select(member => cluster.Describe(member)));
        return response;
    }

    public override Task<V1.ClusterStatusResponse> Status(V1.ClusterStatusRequest request, ServerCallContext context)
    {
        var cluster = Membership;
        var state = cluster.State;
        var response = new V1.ClusterStatusResponse
        {
            Self = cluster.Describe(cluster.SelfMember),
            Leader = cluster.LeaderName(),
            Members = (uint)state.Members.Count,
            UpTimeMs = (ulong)cluster.System.Uptime.TotalMilliseconds,
        };
        response.Unreachable.AddRange(state.Unreachable.Select(NodeRoles.NodeName).Order(StringComparer.Ordinal));
        return Task.FromResult(response);
    }

    public override Task<V1.ClusterLeaderResponse> Leader(V1.ClusterLeaderRequest request, ServerCallContext context)
    {
        var cluster = Membership;
        return Task.FromResult(
            new V1.ClusterLeaderResponse { Leader = cluster.LeaderName(), IsSelf = cluster.SelfAddress.Equals(cluster.State.Leader) });
    }

    public override Task<V1.ClusterLeaveResponse> Leave(V1.ClusterLeaveRequest request, ServerCallContext context)
    {
        var cluster = Membership;
        var member = cluster.Find(request.Node);
        var described = cluster.Describe(member);
        if (member.Status is MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up)
        {
            log.LogInformation("{Operator} makes {Member} leave the cluster", context.Caller().Name, member.NodeName());
            cluster.Leave(member.Address);
            described.Status = V1.MemberStatus.Leaving;
        }

        return Task.FromResult(new V1.ClusterLeaveResponse { Member = described });
    }

    public override Task<V1.ClusterDownResponse> Down(V1.ClusterDownRequest request, ServerCallContext context)
    {
        var cluster = Membership;
        var member = cluster.Find(request.Node);
        var isAlive = member.Status is MemberStatus.Up or MemberStatus.WeaklyUp && !cluster.State.Unreachable.Contains(member);
        if (isAlive && !request.Force)
            throw ErrorReason.MemberIsUp.Because(
                $"{member.NodeName()} is up and can be reached, so it would lose what it is doing: let it leave, or set force (--force)");
        return Task.FromResult(new V1.ClusterDownResponse { Member = Down(cluster, member, context) });
    }

    public override Task<V1.ClusterDownUnreachableResponse> DownUnreachable(
        V1.ClusterDownUnreachableRequest request, ServerCallContext context)
    {
        var cluster = Membership;
        var response = new V1.ClusterDownUnreachableResponse();
        response.Members.AddRange(cluster.State.Unreachable.Order().Select(member => Down(cluster, member, context)));
        return Task.FromResult(response);
    }

    public override async Task<V1.ListNodesResponse> ListNodes(V1.ListNodesRequest request, ServerCallContext context)
    {
        var response = new V1.ListNodesResponse();
        response.Nodes.AddRange(await NodeList.Gather(nodes.Value, chain.Value, context.CancellationToken));
        response.Missing.AddRange(await ListMissing(context.CancellationToken));
        return response;
    }

    public override Task<V1.ListRisksResponse> ListRisks(V1.ListRisksRequest request, ServerCallContext context) =>
        Task.FromResult(new V1.ListRisksResponse { Risks = { risks.Value.List() } });

    public override Task<V1.ShowStorageResponse> ShowStorage(V1.ShowStorageRequest request, ServerCallContext context) =>
        storage.Value.Show(context.CancellationToken);

    public override async Task<V1.ForgetNodeResponse> ForgetNode(V1.ForgetNodeRequest request, ServerCallContext context)
    {
        await nodes.Value.Forget(request.Node, context.CancellationToken);
        log.LogInformation("{Operator} makes the cluster forget the node {Node}", context.Caller().Name, request.Node);
        return new V1.ForgetNodeResponse();
    }

    private V1.Member Down(Cluster cluster, Member member, ServerCallContext context)
    {
        var described = cluster.Describe(member);
        if (member.Status != MemberStatus.Down)
        {
            log.LogInformation("{Operator} declares {Member} down", context.Caller().Name, member.NodeName());
            cluster.Down(member.Address);
        }

        described.Status = V1.MemberStatus.Down;
        return described;
    }

    private async Task<IEnumerable<V1.MissingNode>> ListMissing(CancellationToken cancellation) =>
        (await nodes.Value.Missing(cancellation))
            .Select(node => new V1.MissingNode { Name = node.Name, Address = node.Address.ToString() });
}
