using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Decisions;

/// <summary>The weights of the valid votes, and of the whole electorate.</summary>
internal sealed record VoteTally(long Approving, long Rejecting, long Total)
{
    /// <summary>Whether more than two thirds of the weight approve.</summary>
    public bool HasPassed => 3 * Approving > 2 * Total;

    /// <summary>Whether the missing votes can no longer make it pass.</summary>
    public bool HasFailed => 3 * Rejecting >= Total;

    public override string ToString() => $"{Approving} for and {Rejecting} against, of a weight of {Total}";
}

/// <summary>Signed, weighted votes on a critical decision (docs/spec/decision-log.md#votes).</summary>
internal static class VoteCore
{
    private const long ScorePerStep = 1_000;

    /// <summary>Reputation comes from outside the cluster, so the operator's weights can still outweigh it.</summary>
    private const long MaxSteps = 3;

    /// <summary>Returns an agent's weight in a vote. Each 1,000 of its account's score adds its own weight once more.</summary>
    public static uint Weigh(uint weight, long score) => weight * (uint)(1 + Math.Min(score / ScorePerStep, MaxSteps));

    /// <summary>Returns the bytes that a voter signs. They cover the electorate, so nobody can reweigh it later.</summary>
    public static byte[] Frame(string chainId, Decision decision, bool approves)
    {
        var body = new CanonicalWriter().Hash(Hash256.FromHex(decision.ComputeDigest())).U8(approves ? (byte)1 : (byte)0);
        foreach (var voter in decision.Votes) body.Raw(voter.Key.Span).U32(voter.Weight);
        return SigningDomain.AgentVote.Frame(chainId, body.Written);
    }

    /// <summary>Counts the votes whose signatures verify.</summary>
    public static VoteTally Count(string chainId, Decision decision)
    {
        var weights = decision.Votes.Where(Verifies).ToLookup(vote => vote.Approves, vote => (long)vote.Weight);
        return new VoteTally(weights[true].Sum(), weights[false].Sum(), decision.Votes.Sum(vote => vote.Weight));

        bool Verifies(AgentVote vote) =>
            vote is { Key.Length: PublicKey.Size, Signature.Length: Signature.Size }
            && new PublicKey(vote.Key.Span).Verifies(
                Frame(chainId, decision, vote.Approves), new Signature(vote.Signature.Span));
    }
}
