using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;

namespace Vivim.Ledger.Execution;

/// <summary>What evidence in a block does to its equivocator.</summary>
internal static class Punishment
{
    /// <summary>
    /// Jailing never leaves fewer: below four validators not even one may be faulty, and the chain would stop for a lesser evil.
    /// </summary>
    private const int MinActive = 4;

    public static void Apply(Evidence evidence, BlockEffects block)
    {
        var key = evidence.First.Validator;
        var offender = Did.OfKey(key);
        block.State.Set(StateKey.Evidence(evidence.First), HeightOf(block));
        block.Emit(LedgerEventType.EquivocationProven, offender, offender, evidence.Id);
        var remaining = block.Scheduled.Count > MinActive ? block.Change(key, 0) : null;
        var hasLeft = block.Scheduled.IndexOf(key) < 0 && block.State.Get(StateKey.Jail(key)) is null;
        if (remaining is null && !(hasLeft && block.Rules.PursuesFormerValidators)) return;
        block.State.Set(StateKey.Jail(key), HeightOf(block));
        block.Emit(LedgerEventType.ValidatorJailed, offender, offender, evidence.Id);
        if (remaining is null) return;
        block.Schedule(remaining);
        block.Emit(LedgerEventType.ValidatorSetChanged, offender, offender, evidence.Id, new EventDetail(evidence.Id, 0, block.Height + 2));
    }

    private static byte[] HeightOf(BlockEffects block) => new CanonicalWriter(8).U64(block.Height).ToArray();
}
