using Vivim.Ledger.State;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.State;
using VotingPower = Vivim.Protocol.V1.VotingPower;

namespace Vivim.Ledger.Execution.Elections;

/// <summary>A switch that has passed. It waits for an election whose validators begin at its height or later.</summary>
public sealed record PolicySwitch(ulong ProposalId, VotingPower Policy, ulong Height);

/// <summary>Where the voting power comes from.</summary>
/// <param name="SinceHeight">The first height whose validators come from it.</param>
/// <param name="Next">Null unless a switch is pending.</param>
public sealed record PolicyRecord(VotingPower Current, ulong SinceHeight, PolicySwitch? Next = null)
{
    /// <summary>That of a chain that has never had another one.</summary>
    public static readonly PolicyRecord Authority = new(VotingPower.Authority, SinceHeight: 1);

    /// <summary>
    /// Whether stake or reputation has ever given the power, so that the set may have changed in every epoch.
    /// </summary>
    public bool HasHadElections => Current != VotingPower.Authority || SinceHeight > 1;

    internal static PolicyRecord Read(IStateReader state)
    {
        var reader = new CanonicalReader(state.Get(StakeKey.Policy));
        if (reader.Remaining == 0) return Authority;
        var record = new PolicyRecord((VotingPower)reader.U8(), reader.U64());
        return reader.Remaining == 0
            ? record
            : record with { Next = new PolicySwitch(reader.U64(), (VotingPower)reader.U8(), reader.U64()) };
    }

    internal void Write(WriteSet state)
    {
        var writer = new CanonicalWriter(26).U8((byte)Current).U64(SinceHeight);
        if (Next is { } next) writer.U64(next.ProposalId).U8((byte)next.Policy).U64(next.Height);
        state.Set(StakeKey.Policy, writer.ToArray());
    }
}
