using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Protocol.Consensus;

namespace Vivim.Chain.Pool;

/// <summary>What a partition must know of the chain to tell which transactions the next block could include.</summary>
/// <param name="Terms">Rules, parameters and price of the next block.</param>
/// <param name="RegistrationsLeft">Registrations that the next block may include.</param>
/// <param name="Authorities">The validators of the next height, who alone may change the validators.</param>
public sealed record PoolTip(BlockTerms Terms, uint RegistrationsLeft, ValidatorSet Authorities)
{
    /// <summary>The last committed height.</summary>
    public ulong Height => Terms.Height - 1;

    /// <summary>The height of the next block.</summary>
    public ulong NextHeight => Terms.Height;

    /// <summary>The slot of the next block.</summary>
    public ulong NextSlot => Terms.Slot;

    /// <summary>Reads it from a ledger.</summary>
    public static PoolTip Of(NodeLedger ledger) => new(BlockTerms.After(ledger.Tip), ledger.RegistrationsLeft, ledger.Tip.Validators);
}
