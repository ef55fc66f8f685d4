using Google.Protobuf;
using Vivim.Chain.Queries;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Sync.Sessions;

namespace Vivim.Social.Replicas.Graph;

/// <summary>
/// Answers the peers that compare one relation with this node's. All of them share its sets. Thread-safe.
/// </summary>
internal sealed class GraphServer(EdgeReader reader, IChain chain, TimeProvider clock, CancellationToken stopping)
{
    /// <summary>The most edges in one proof.</summary>
    public const int MaxProvenEdges = 100;

    /// <summary>Any peer can ask for a new set, so one lasts this many times as long as it took to build.</summary>
    private const int RestFactor = 20;

    private static readonly TimeSpan MinLifetime = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private Task<EdgeSet>? building;
    private EdgeSet? latest;
    private EdgeSet? previous;
    private long builtTimestamp;
    private TimeSpan lifetime;

    /// <exception cref="CallRefusedException">The request is invalid, or its set is gone.</exception>
    public async Task<SyncPacket> Answer(SyncPacket request)
    {
        SyncMessages.RequireSupported(request);
        var answer = request switch
        {
            { Head: not null } => Describe(await GetRecentSet()),
            { Have: { } have } => SyncMessages.AnswerHave(FindSet(request.Height).Items, have),
            { Get: { } get } => await Prove(FindSet(request.Height), get),
            _ => throw ErrorReason.SyncUnsupported.Because(),
        };
        answer.IsOfFriendships = reader.Relation.IsOfFriendships;
        return answer;
    }

    private static SyncPacket Describe(EdgeSet set)
    {
        var state = SyncMessages.DescribeSet(set.Items.Digest, set.Items.Count);
        state.Height = set.Height;
        return SyncMessages.Head(state);
    }

    private async Task<SyncPacket> Prove(EdgeSet set, SyncGet get)
    {
        var keys = SyncMessages.ParseIds(get, MaxProvenEdges).Select(set.Find).OfType<GraphEdge>()
            .Select(edge => edge.ToKey())
            .DistinctBy(key => Hash256.Of(key))
            .ToList();
        var proof = keys.Count == 0 ? null : await chain.State.Prove("graph peers", keys, stopping);
        var answer = new SyncObject { Proof = proof is null ? ByteString.Empty : ByteString.CopyFrom(proof.ToBytes()) };
        return new SyncPacket { Version = SyncMessages.Version, Object = answer };
    }

    /// <summary>The previous set stays, so that one peer's new round does not end another's.</summary>
    private EdgeSet FindSet(ulong height)
    {
        lock (gate)
        {
            if (latest?.Height == height) return latest;
            return previous?.Height == height ? previous : throw ErrorReason.SyncExpired.Because();
        }
    }

    private Task<EdgeSet> GetRecentSet()
    {
        lock (gate)
        {
            if (latest is not null && clock.GetElapsedTime(builtTimestamp) < lifetime) return Task.FromResult(latest);
            if (building is not { IsCompleted: false }) building = Build();
            return building;
        }
    }

    private async Task<EdgeSet> Build()
    {
        var begun = clock.GetTimestamp();
        var set = await reader.Read(reader.CertifiedHeight ?? throw ErrorReason.FeedBehind.Because(), stopping);
        lock (gate)
        {
            previous = latest;
            latest = set;
            builtTimestamp = clock.GetTimestamp();
            lifetime = MinLifetime + (clock.GetElapsedTime(begun) * RestFactor);
        }

        return set;
    }
}
