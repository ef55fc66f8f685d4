using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Staking;
using Vivim.Ledger.State;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Chain.Trust.Slashing;

/// <summary>Decides whether valid evidence is still worth keeping.</summary>
internal static class EvidenceCore
{
    /// <summary>Returns why no block needs the evidence any more, or null while one does.</summary>
    public static string? FindEnd(Evidence evidence, IStateReader state, ChainTip tip)
    {
        var vote = evidence.First;
        var offender = Did.OfKey(vote.Validator);
        if (state.Get(StateKey.Evidence(vote)) is { } committed)
        {
            return $"block {new CanonicalReader(committed).U64()} has punished {offender} for it";
        }

        if (state.IsTombstoned(vote.Validator)) return $"{offender} has been slashed for another double signature";
        if (vote.Height < tip.System.GetOldestEvidence(tip.Height + 1))
        {
            return $"its votes of height {vote.Height} are too old";
        }

        // A node that is behind may not know the offender yet.
        var hasLeft = vote.Height <= tip.Height && tip.NextValidators.IndexOf(vote.Validator) < 0;
        var isJailed = tip.System.Governance is null && state.GetJailHeight(vote.Validator) is not null;
        return hasLeft && (isJailed || !tip.Rules().PursuesFormerValidators)
            ? $"{offender} is no validator any more"
            : null;
    }

    /// <exception cref="MalformedException">The bytes are not two votes in their order.</exception>
    public static Evidence Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var evidence = Evidence.Decode(ref reader);
        reader.End();
        return evidence;
    }

    public static byte[] Encode(Evidence evidence)
    {
        var writer = new CanonicalWriter();
        evidence.Encode(writer);
        return writer.ToArray();
    }
}
