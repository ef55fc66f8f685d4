using System.Globalization;
using System.Runtime.CompilerServices;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Ai.Keys;
using Vivim.Chain.Queries;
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
        // The log is written first and read last, so whatever the ledger and the chain show must be in it.
        var costs = await ReadCosts(cancellation);
        var spending = await ReadSpending(cancellation);
        var sender = await runtime.Store.Read(tables => AgentKeys.FindDid(tables, AgentKeys.LogKey), cancellation);
        var anchors = sender is { } did
            ? (await chain.Identities.Account(Caller, did, prove: false, cancellation)).Value.Record.Nonce
            : 0;

        var completeness = new CompletenessAudit(
            (runtime.Clock.GetUtcNow() - anchorInterval - AnchorGracePeriod).ToUnixTimeMilliseconds());
        var approvals = new ApprovalAudit(runtime.ChainId);
        var budgets = new BudgetAudit();
        var disparities = new DisparityAudit();
        await foreach (var (anchor, onChain) in ReadAnchors(sender, anchors, cancellation))
        {
            var count = Math.Clamp(anchor.LastSequence - completeness.LastSequence, 0, LogAnchorer.MaxEntries);
            var entries = (await ReadNext((int)count)).FindAll(entry => entry.Sequence <= anchor.LastSequence);
            entries.ForEach(Visit);
            completeness.VisitAnchor(anchor, onChain, entries);
        }

        List<StoredEntry> tail;
        do
        {
            tail = await ReadNext(LogAnchorer.MaxEntries);
            tail.ForEach(Visit);
        }
        while (tail.Count == LogAnchorer.MaxEntries);

        AuditCheck[] checks =
        [
            completeness.Finish(anchors), approvals.Finish(), budgets.Finish(spending, costs.OwnMicros), disparities.Finish(),
            costs.Finish(),
        ];
        return new AuditReport
        {
            Passed = checks.All(check => check.Findings.Count == 0),
            Entries = completeness.Entries,
            AnchoredEntries = completeness.AnchoredEntries,
            AnchorSender = $"{sender}",
            Checks = { checks },
        };

        Task<List<StoredEntry>> ReadNext(int count) =>
            runtime.Store.Read(tables => tables.Log.ReadAfter(completeness.LastSequence, count), cancellation);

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
        Did? sender, ulong count, [EnumeratorCancellation] CancellationToken cancellation)
    {
        for (ulong next = 0; next < count;)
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

    private async Task<CostAudit> ReadCosts(CancellationToken cancellation)
    {
        var costs = await runtime.Store.Read(tables => new CostAudit(tables.Log.Head.Sequence, tables.NowMs), cancellation);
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
