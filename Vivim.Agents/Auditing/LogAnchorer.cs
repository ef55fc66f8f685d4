using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Vivim.Agents.Accounts;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Chain.Queries;
using Vivim.Protocol;
using Vivim.Protocol.Decisions;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Auditing;

/// <summary>
/// Commits to the log on the chain. The log's identity sends nothing else, so its nonce counts the anchors, and an
/// anchor cannot vanish with its entries unnoticed. Two nodes may run this at once.
/// </summary>
internal sealed class LogAnchorer(AgentRuntime runtime, IChain chain)
{
    /// <summary>The most entries of one anchor.</summary>
    public const int MaxEntries = 5_000;

    /// <summary>The last sequence number whose anchor this node has seen on the chain.</summary>
    private long confirmed;

    /// <summary>Computes the root that an anchor of these entries holds.</summary>
    public static Hash256 ComputeRoot(IEnumerable<StoredEntry> entries) =>
        LogSegmentCodec.ComputeRoot(entries.Select(entry => entry.Hash));

    /// <summary>
    /// Stops the agents if their database is older than the chain's anchors. Call it before any agent runs.
    /// </summary>
    public async Task DetectRestore(CancellationToken cancellation)
    {
        if (await runtime.Store.Read(tables => AgentKeys.FindDid(tables, AgentKeys.LogKey), cancellation) is not { } did)
        {
            return;
        }

        try
        {
            var account = await chain.Identities.Account("agents", did, prove: false, cancellation);
            await runtime.Store.Write(tables => RestoredAgents.StopIfBehind(tables, account.Value.Record.Nonce));
        }
        catch (CallRefusedException e)
        {
            runtime.Log.LogWarning(
                "the agents' log is not compared with the chain before its next anchor: {Cause}", e.Message);
        }
    }

    /// <summary>Anchors all entries that exist now.</summary>
    public async Task AnchorNewEntries(CancellationToken cancellation)
    {
        var head = await runtime.Store.Read(
            tables => tables.Keys.Find(AgentKeys.LogKey) is null ? 0 : tables.Log.Head.Sequence, cancellation);
        if (head <= confirmed) return;

        var account = new ChainAccount(chain, await runtime.Keys.Open(AgentKeys.LogKey, cancellation), runtime.Clock);
        await account.EnsureRegistered(cancellation);
        while (confirmed < head)
        {
            var position = await account.ReadPosition(cancellation);
            var anchor = await runtime.Store.Write(tables => PrepareAnchor(tables, account, position));
            if (anchor is not null) await account.Submit(anchor.Transaction, cancellation);
            confirmed = anchor?.LastSequence ?? head;
        }
    }

    /// <returns>The anchor for the account's next nonce, or null if all entries are anchored.</returns>
    private static LogAnchor? PrepareAnchor(AgentTables tables, ChainAccount account, AccountPosition position)
    {
        RestoredAgents.StopIfBehind(tables, position.Nonce);
        if (tables.Anchors.List(position.Nonce, 1) is [var pending])
        {
            // Until it has expired, the stored transaction may still commit, and the audit needs its id.
            var body = V1.TransactionBody.Parser.ParseFrom(pending.Transaction.Body.Span);
            if (body.ExpiryHeight > position.Height || pending.Nonce != position.Nonce) return pending;
            return Store(pending.LastSequence, body.Anchor);
        }

        var entries = tables.Log.ReadAfter(tables.Anchors.FindLast()?.LastSequence ?? 0, MaxEntries);
        if (entries.Count == 0) return null;
        var root = ByteString.CopyFrom(ComputeRoot(entries).ToArray());
        return Store(
            entries[^1].Sequence,
            new V1.Anchor { Root = root, Count = (uint)entries.Count, Kind = LogSegmentCodec.AnchorKind });

        LogAnchor Store(long lastSequence, V1.Anchor action)
        {
            var anchor = new LogAnchor(position.Nonce, lastSequence, account.Sign(new() { Anchor = action }, position));
            tables.Anchors.Save(anchor);
            return anchor;
        }
    }
}
