using System.Globalization;
using System.Runtime.CompilerServices;
using Vivim.Agents.Ai.Keys;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Chain.Queries;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Auditing;

/// <summary>Audits the whole log in one pass, while the agents go on (docs/guides/agents.md#audit). Thread-safe.</summary>
public sealed class AgentAuditor
{
    private const string Caller = "agents";
    private const int AnchorsPerPage = 100;

    private static readonly TimeSpan AnchorGracePeriod = TimeSpan.FromMinutes(10);

    private readonly AgentRuntime runtime;
    private readonly IChain chain;
    private readonly ApiKeys apiKeys;
    private readonly TimeSpan anchorInterval;

    internal AgentAuditor(AgentRuntime runtime, IChain chain, ApiKeys apiKeys, TimeSpan anchorInterval)
    {
        this.runtime = runtime;
        this.chain = chain;
        this.apiKeys = apiKeys;
        this.anchorInterval = anchorInterval;
    }

    /// <summary>Checks completeness, approvals, budgets, disparities and costs.</summary>
    public async Task<AuditReport> Audit(CancellationToken cancellation)
    {
        while (true)
        {
            var baseline = await runtime.Store.Read(tables => tables.Segments.ReadBaseline(), cancellation);
            var report = await AuditFrom(baseline, cancellation);

            // A segment that was deleted meanwhile looks like a loss.
            var present = await runtime.Store.Read(tables => tables.Segments.ReadBaseline(), cancellation);
            if (report.Passed || present.AsSpan().SequenceEqual(baseline)) return report;
        }
    }

    private async Task<AuditReport> AuditFrom(byte[] storedBaseline, CancellationToken cancellation)
    {
        var baseline = LogBaseline.Parser.ParseFrom(storedBaseline);
        long? deletedThroughMs = baseline.LastSequence > 0 ? baseline.LastMs : null;

        // The log is written first and read last, so whatever the ledger and the chain show must be in it.
        var costs = await ReadCosts(deletedThroughMs, cancellation);
        var spending = await ReadSpending(cancellation);
        var sender = await runtime.Store.Read(tables => AgentKeys.FindDid(tables, AgentKeys.LogKey), cancellation);
        var anchors = sender is { } did
            ? (await chain.Identities.Account(Caller, did, prove: false, cancellation)).Value.Record.Nonce
            : 0;

        var anchoredBefore = runtime.Clock.GetUtcNow() - anchorInterval - AnchorGracePeriod;
        var completeness =
            new CompletenessAudit(anchoredBefore.ToUnixTimeMilliseconds(), baseline, Hash256.Of(storedBaseline));
        var approvals = new ApprovalAudit(runtime.ChainId, baseline.Approvals);
        var budgets = new BudgetAudit(deletedThroughMs);
        var disparities = new DisparityAudit();
        var log = new LogCursor(runtime.Store, baseline.LastSequence);
        await foreach (var (anchor, onChain) in ReadAnchors(sender, baseline.NextNonce, anchors, cancellation))
        {
            var entries = await log.ReadUpTo(anchor.LastSequence, cancellation);
            entries.ForEach(Visit);
            completeness.VisitAnchor(anchor, onChain, entries);
        }

        var head = await runtime.Store.Read(tables => tables.Log.Head.Sequence, cancellation);
        while (await log.ReadUpTo(head, cancellation) is [_, ..] tail) tail.ForEach(Visit);

        AuditCheck[] checks =
        [
            completeness.Finish(anchors), approvals.Finish(), budgets.Finish(spending, costs.OwnMicros), disparities.Finish(),
            costs.Finish(),
        ];
        var archiveEnd = await runtime.Store.Read(tables => tables.Segments.FindEnd(), cancellation);
        return new AuditReport
        {
            Passed = checks.All(check => check.Findings.Count == 0),
            Entries = completeness.Entries,
            AnchoredEntries = completeness.AnchoredEntries,
            ArchivedEntries = archiveEnd - baseline.LastSequence,
            DeletedThrough = baseline.LastSequence,
            AnchorSender = $"{sender}",
            Checks = { checks },
        };

        void Visit(StoredEntry stored)
        {
            if (completeness.Visit(stored) is not { } entry) return;
            approvals.Visit(entry);
            budgets.Visit(entry);
            disparities.Visit(entry);
            costs.Visit(entry);
        }
    }

    /// <summary>Reads the stored anchors whose nonces the chain has used, each with the sender's record there.</summary>
    private async IAsyncEnumerable<(LogAnchor Stored, AnchorRecord? OnChain)> ReadAnchors(
        Did? sender, ulong first, ulong count, [EnumeratorCancellation] CancellationToken cancellation)
    {
        for (var next = first; next < count;)
        {
            var page = await runtime.Store.Read(tables => tables.Anchors.List(next, AnchorsPerPage), cancellation);
            page.RemoveAll(anchor => anchor.Nonce >= count);
            if (page.Count == 0) yield break;
            var keys = page.ConvertAll(anchor => SocialKey.Anchor(anchor.Transaction.IdOn(runtime.ChainId)));
            foreach (var (anchor, bytes) in page.Zip((await chain.State.Get(Caller, keys, cancellation)).Value))
            {
                var record = bytes is null ? null : AnchorRecord.FromBytes(bytes);
                yield return (anchor, record?.Author == sender ? record : null);
            }

            next = page[^1].Nonce + 1;
        }
    }

    private async Task<CostAudit> ReadCosts(long? deletedThroughMs, CancellationToken cancellation)
    {
        var costs = await runtime.Store.Read(
            tables => new CostAudit(tables.Log.Head.Sequence, tables.NowMs, deletedThroughMs), cancellation);
        await apiKeys.VisitCalls(costs.Visit, cancellation);
        return costs;
    }

    private async Task<List<DailySpend>> ReadSpending(CancellationToken cancellation)
    {
        List<DailySpend> spending = [];
        foreach (var key in await apiKeys.List(cancellation))
        {
            if (!key.Name.StartsWith(DailyBudgets.AgentPrefix, StringComparison.Ordinal)) continue;
            var agent = key.Name[DailyBudgets.AgentPrefix.Length..];
            var report = await apiKeys.Report(
                new() { Filter = new() { Key = key.Name }, Group = CostGroup.Day }, cancellation);
            spending.AddRange(report.Rows.Select(
                row => new DailySpend(agent, DateOnly.Parse(row.Name, CultureInfo.InvariantCulture), row.CostMicros)));
        }

        return spending;
    }
}
