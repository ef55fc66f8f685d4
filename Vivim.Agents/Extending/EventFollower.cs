using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol.Transactions;

namespace Vivim.Agents.Extending;

/// <summary>The loop of <see cref="IExtensionTables.FollowEvents"/>.</summary>
internal sealed class EventFollower(
    StoredCursor cursor, IExtensionNode node, IReadOnlyList<LedgerEventType> types, Action<ISql, LedgerEvent> handle)
{
    public async Task Step(LoopStep step)
    {
        var chain = node.Require<IChain>();
        var height = chain.State.Height;
        var from = await cursor.Read();
        var batch = await node.ReadEvents(from, types, subject: null, step.Cancellation);
        if (batch.Cursor != from) await cursor.Advance(from, batch.Cursor, Handle, step.Cancellation);
        if (!batch.HasMore) await step.Idle(chain.State.WaitAbove(height, step.Cancellation));

        void Handle(ISql sql)
        {
            foreach (var happened in batch.Events) handle(sql, happened);
        }
    }
}
