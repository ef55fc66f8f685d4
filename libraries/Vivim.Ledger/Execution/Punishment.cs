using Vivim.Ledger.Execution.Elections;
using Vivim.Ledger.Execution.Staking;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Ledger.Execution;

/// <summary>What evidence in a block does to its equivocator.</summary>
internal static class Punishment
{
    /// <summary>
    /// Jailing never leaves fewer: below four validators not even one may be faulty, and the chain would stop for a lesser evil.
    /// </summary>
    public const int MinActive = 4;

    public static void Apply(Evidence evidence, BlockEffects block)
    {
        var key = evidence.First.Validator;
        var offender = Did.OfKey(key);
        block.State.Set(StateKey.Evidence(evidence.First), HeightOf(block));
        block.Emit(LedgerEventType.EquivocationProven, offender, offender, evidence.Id);
        if (block.HasTokens) Slashing.Punish(evidence, block);

        // Under stake the next election removes the offender anyway, and there is no end to new offenders.
        var mayEject = block.Policy != V1.VotingPower.Stake || block.HasRoomForSet;
        var remaining = mayEject ? FindRemaining(key, block) : null;
        var hasLeft = block.Scheduled.IndexOf(key) < 0 && block.State.Get(StateKey.Jail(key)) is null;
        if (remaining is null && !(hasLeft && block.Rules.PursuesFormerValidators)) return;
        Jail.Enter(key, evidence.Id, block);
        if (remaining is not null) Eject(key, remaining, evidence.Id, block);
    }

    /// <summary>Returns the scheduled set without a validator, or null if that is no member or too few would be left.</summary>
    public static ValidatorSet? FindRemaining(PublicKey key, BlockEffects block)
    {
        if (block.Scheduled.Count <= MinActive || block.Change(key, 0) is not { } remaining) return null;

        // Elections may have left absent keys among the authorities, and no cap follows an ejection there.
        var mayHalt = block is { Rules.CapsAbsentKeys: true, Policy: V1.VotingPower.Authority }
            && PolicyRecord.Read(block.State).HasHadElections
            && !remaining.HasQuorumAmong(block.ParentSigners.Select(signer => signer.Key));
        return mayHalt ? null : remaining;
    }

    public static void Eject(PublicKey key, ValidatorSet remaining, in Hash256 cause, BlockEffects block)
    {
        var offender = Did.OfKey(key);
        block.Schedule(remaining);
        block.Emit(LedgerEventType.ValidatorSetChanged, offender, offender, cause, new EventDetail(cause, 0, block.Height + 2));
    }

    private static byte[] HeightOf(BlockEffects block) => new CanonicalWriter(8).U64(block.Height).ToArray();
}
