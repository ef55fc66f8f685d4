using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>Reads and writes the marks of punished validators.</summary>
public static class Jail
{
    /// <summary>Returns the height at which a validator was jailed, or null if it is free.</summary>
    public static ulong? GetJailHeight(this IStateReader state, in PublicKey validator) =>
        state.Get(StateKey.Jail(validator)) is { } bytes ? new CanonicalReader(bytes).U64() : null;

    /// <summary>Whether a validator has been slashed for a double signature.</summary>
    public static bool IsTombstoned(this IStateReader state, in PublicKey validator) =>
        state.Get(StakeKey.Tombstone(validator)) is not null;

    /// <summary>Whether a validator is jailed or tombstoned.</summary>
    public static bool IsPunished(this IStateReader state, in PublicKey validator) =>
        state.IsTombstoned(validator) || state.GetJailHeight(validator) is not null;

    /// <summary>Marks a validator as jailed. The caller decides when it leaves the set.</summary>
    internal static void Enter(PublicKey validator, in Hash256 cause, BlockEffects block)
    {
        var did = Did.OfKey(validator);
        block.State.Set(StateKey.Jail(validator), new CanonicalWriter(8).U64(block.Height).ToArray());
        block.RememberSlot();
        block.Emit(LedgerEventType.ValidatorJailed, did, did, cause);
    }

    internal static void Leave(PublicKey validator, in Did by, in Hash256 cause, BlockEffects block)
    {
        block.State.Set(StateKey.Jail(validator), null);
        block.Emit(LedgerEventType.Unjailed, by, Did.OfKey(validator), cause);
    }
}
