using Microsoft.Extensions.Logging;
using Vivim.Chain.Queries;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Transactions;

namespace Vivim.Social.Replicas.Graph;

/// <summary>Reads this node's projection as it was at a recent height, while the chain goes on. Thread-safe.</summary>
/// <param name="maxEdges">Bounds the memory of a set, since anybody can add edges.</param>
internal sealed class EdgeReader(IRelation relation, IChain chain, int maxEdges, TimeProvider clock, ILogger log)
{
    /// <summary>Whose turns the reads of the chain take.</summary>
    public const string Caller = "graphsync";

    /// <summary>Any peer can ask for a set, and finding that it is still too large means reading it.</summary>
    private static readonly TimeSpan RefusalLifetime = TimeSpan.FromHours(1);

    private volatile Refused? refused;

    public IRelation Relation => relation;

    /// <summary>Why the last read was refused, if the relation had too many edges.</summary>
    public string? Refusal => refused?.Reason;

    /// <summary>The last height that the projection has reached and a later block certifies, or null.</summary>
    public ulong? CertifiedHeight =>
        relation.Height is { } height && chain.State.Height is var tip && tip >= chain.Blocks.Engine.RootDelay
            ? Math.Min(height, tip - chain.Blocks.Engine.RootDelay)
            : null;

    /// <param name="height">At most the projection's.</param>
    /// <exception cref="CallRefusedException">
    /// SYNC_EXPIRED: the node lacks the events since then. OUT_OF_MEMORY: the relation has too many edges.
    /// </exception>
    public async Task<EdgeSet> Read(ulong height, CancellationToken cancellation)
    {
        if (refused is { } last && clock.GetElapsedTime(last.At) < RefusalLifetime)
        {
            throw ErrorReason.OutOfMemory.Because(last.Reason);
        }

        var builder = new EdgeSet.Builder();
        await foreach (var page in relation.ReadAll(cancellation))
        {
            foreach (var edge in page) builder.Add(edge);
            RequireRoom(builder);
        }

        try
        {
            var from = new EventCursor(height + 1, 0);
            await foreach (var item in chain.Events.Read(Caller, relation.Events, from, watch: false, cancellation))
            {
                if (item.Event is { } happened) relation.Undo(happened, builder);
                RequireRoom(builder);
            }
        }
        catch (EventsPrunedException)
        {
            throw ErrorReason.SyncExpired.Because($"this node lacks the events after height {height}");
        }

        refused = null;
        return await Task.Factory.StartNew(
            () => builder.Build(height), cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    private void RequireRoom(EdgeSet.Builder builder)
    {
        if (builder.Count <= maxEdges) return;
        var reason = $"this node does not compare its {(relation.IsOfFriendships ? "friendships" : "follows")}, "
            + $"because it has more than {maxEdges:N0}: its operator can raise workers.graphsync.max-edges";
        refused = new Refused(reason, clock.GetTimestamp());
        log.LogWarning("{Refusal}", reason);
        throw ErrorReason.OutOfMemory.Because(reason);
    }

    /// <param name="At">A timestamp.</param>
    private sealed record Refused(string Reason, long At);
}
