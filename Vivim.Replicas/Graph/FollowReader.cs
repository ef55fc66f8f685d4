using Vivim.Chain.Queries;
using Vivim.Ledger.Events;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Transactions;
using Vivim.Social.Projections;

namespace Vivim.Replicas.Graph;

/// <summary>Reads this node's projection as it was at a recent height, while the chain goes on.</summary>
internal sealed class FollowReader(IFollowProjection projection, IChain chain)
{
    /// <summary>Whose turns the reads of the chain take.</summary>
    public const string Caller = "graphsync";

    private static readonly EventFilter Follows = new([], [LedgerEventType.Followed, LedgerEventType.Unfollowed]);

    /// <summary>The last height that the projection has reached and a later block certifies, or null.</summary>
    public ulong? CertifiedHeight =>
        projection.Height is { } height && chain.State.Height is var tip && tip >= chain.Blocks.Engine.RootDelay
            ? Math.Min(height, tip - chain.Blocks.Engine.RootDelay)
            : null;

    /// <param name="height">At most the projection's.</param>
    /// <exception cref="CallRefusedException">SYNC_EXPIRED: the node lacks the events since then.</exception>
    public async Task<FollowSet> Read(ulong height, CancellationToken cancellation)
    {
        var builder = new FollowSet.Builder();
        await foreach (var page in projection.ReadAll(cancellation))
        {
            foreach (var follow in page) builder.Add(follow);
        }

        try
        {
            var from = new EventCursor(height + 1, 0);
            await foreach (var item in chain.Events.Read(Caller, Follows, from, watch: false, cancellation))
            {
                if (item.Event is not { } happened) continue;
                builder.Undo(new FollowEdge(happened.Actor, happened.Subject), happened.Type == LedgerEventType.Followed);
            }
        }
        catch (EventsPrunedException)
        {
            throw ErrorReason.SyncExpired.Because($"this node lacks the events after height {height}");
        }

        return await Task.Factory.StartNew(
            () => builder.Build(height), cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }
}
