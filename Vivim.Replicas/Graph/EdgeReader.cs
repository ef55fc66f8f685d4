using Vivim.Chain.Queries;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Transactions;

namespace Vivim.Replicas.Graph;

/// <summary>Reads this node's projection as it was at a recent height, while the chain goes on.</summary>
internal sealed class EdgeReader(IRelation relation, IChain chain)
{
    /// <summary>Whose turns the reads of the chain take.</summary>
    public const string Caller = "graphsync";

    /// <summary>The last height that the projection has reached and a later block certifies, or null.</summary>
    public ulong? CertifiedHeight =>
        relation.Height is { } height && chain.State.Height is var tip && tip >= chain.Blocks.Engine.RootDelay
            ? Math.Min(height, tip - chain.Blocks.Engine.RootDelay)
            : null;

    /// <param name="height">At most the projection's.</param>
    /// <exception cref="CallRefusedException">SYNC_EXPIRED: the node lacks the events since then.</exception>
    public async Task<EdgeSet> Read(ulong height, CancellationToken cancellation)
    {
        var builder = new EdgeSet.Builder();
        await foreach (var page in relation.ReadAll(cancellation))
        {
            foreach (var edge in page) builder.Add(edge);
        }

        try
        {
            var from = new EventCursor(height + 1, 0);
            await foreach (var item in chain.Events.Read(Caller, relation.Events, from, watch: false, cancellation))
            {
                if (item.Event is { } happened) relation.Undo(happened, builder);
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
