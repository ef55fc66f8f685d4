using Vivim.Protocol.Errors;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Execution;

/// <summary>What a block at a height asks of each transaction.</summary>
public sealed record BlockTerms(ulong Height, ExecutionRules Rules, ChainParameters Parameters, WorkBook Work)
{
    /// <summary>Null on a chain without tokens.</summary>
    public GovernanceParameters? Governance { get; init; }

    /// <summary>The slot of the height.</summary>
    public ulong Slot { get; init; } = Height;

    /// <inheritdoc cref="ChainTip.HasBlocksOnDemand"/>
    public bool IsOnDemand { get; init; }

    /// <summary>The quota window of the height.</summary>
    public ulong Window => Slot / Parameters.QuotaWindowHeights;

    /// <summary>The earliest height at which the next quota window can begin.</summary>
    public ulong NextWindowHeight => Height + (((Window + 1) * Parameters.QuotaWindowHeights) - Slot);

    /// <summary>Returns the height up to which a transaction surely lasts. It grows while blocks share slots.</summary>
    public ulong GetLastHeight(Transaction transaction) => transaction.ExpirySlot < Slot
        ? transaction.ExpiryHeight
        : Math.Max(transaction.ExpiryHeight, Height + Math.Min(transaction.ExpirySlot - Slot, uint.MaxValue));

    /// <summary>The length of a quota window, for people.</summary>
    public string WindowLength => $"{Parameters.QuotaWindowHeights} {(IsOnDemand ? "slots" : "heights")}";

    /// <summary>Creates a refusal that holds until the next quota window.</summary>
    public Refusal Postpone(RefusalReason reason, string cause, ErrorMetadata metadata)
    {
        var when = IsOnDemand ? $"in {NextWindowHeight - Height} slots" : $"from height {NextWindowHeight}";
        return new Refusal(reason, $"{cause}: send again {when}") { Metadata = metadata with { RetryHeight = NextWindowHeight } };
    }

    /// <summary>The terms of the block after a tip.</summary>
    /// <exception cref="RulesVersionUnknownException">This program lacks its rules.</exception>
    public static BlockTerms After(ChainTip tip) => new(tip.Height + 1, tip.Rules(), tip.System.Parameters, tip.System.Work)
    {
        Governance = tip.System.Governance,
        Slot = tip.NextSlot,
        IsOnDemand = tip.HasBlocksOnDemand,
    };
}
