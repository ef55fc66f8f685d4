using Vivim.Protocol.Encoding;
using Vivim.Protocol.Governance;
using ProposalStage = Vivim.Protocol.V1.ProposalStage;
using VoteChoice = Vivim.Protocol.V1.VoteChoice;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>
/// A proposal's votes, and the thresholds that it began with. The sums grow as votes come, so closing reads no vote.
/// </summary>
/// <param name="Electorate">The weight of all electors.</param>
/// <param name="NeedsSupermajority">Whether yes must also exceed two thirds of the electorate.</param>
public sealed record Tally(ulong Electorate, ulong QuorumPpm, ulong ThresholdPpm, ulong VetoPpm, bool NeedsSupermajority)
{
    private static readonly UInt128 Million = GovernanceParameters.Million;

    /// <summary>The weight in favour.</summary>
    public ulong Yes { get; init; }

    /// <summary>The weight against.</summary>
    public ulong No { get; init; }

    /// <summary>The weight that counts only for the quorum.</summary>
    public ulong Abstain { get; init; }

    /// <summary>The weight against, which also wants the deposit taken.</summary>
    public ulong Veto { get; init; }

    /// <summary>Whether enough of the electorate has voted. Nobody can take a vote back, so it stays true.</summary>
    public bool HasQuorum => Million * Cast >= (UInt128)QuorumPpm * Electorate;

    /// <summary>Whether more than two thirds of the whole electorate are in favour.</summary>
    public bool HasSupermajority => 3 * (UInt128)Yes > 2 * (UInt128)Electorate;

    /// <summary>The stage that these votes lead to.</summary>
    public ProposalStage Outcome
    {
        get
        {
            if (!HasQuorum) return ProposalStage.NoQuorum;
            if (Million * Veto > (UInt128)VetoPpm * Cast) return ProposalStage.Vetoed;
            var hasMajority = Million * Yes > (UInt128)ThresholdPpm * (Cast - Abstain);
            return hasMajority && (HasSupermajority || !NeedsSupermajority) ? ProposalStage.Queued : ProposalStage.Rejected;
        }
    }

    private ulong Cast => Yes + No + Abstain + Veto;

    /// <param name="before">The elector's earlier choice, which is unspecified for a first vote.</param>
    internal Tally Move(ulong weight, VoteChoice before, VoteChoice after)
    {
        return this with
        {
            Yes = Update(Yes, VoteChoice.Yes),
            No = Update(No, VoteChoice.No),
            Abstain = Update(Abstain, VoteChoice.Abstain),
            Veto = Update(Veto, VoteChoice.Veto),
        };

        ulong Update(ulong sum, VoteChoice choice) =>
            sum - (before == choice ? weight : 0) + (after == choice ? weight : 0);
    }

    internal static Tally Decode(ref CanonicalReader reader) =>
        new(reader.U64(), reader.U64(), reader.U64(), reader.U64(), reader.U8() == 1)
        {
            Yes = reader.U64(),
            No = reader.U64(),
            Abstain = reader.U64(),
            Veto = reader.U64(),
        };

    internal void Encode(CanonicalWriter writer) => writer
        .U64(Electorate).U64(QuorumPpm).U64(ThresholdPpm).U64(VetoPpm).U8(NeedsSupermajority ? (byte)1 : (byte)0)
        .U64(Yes).U64(No).U64(Abstain).U64(Veto);
}
