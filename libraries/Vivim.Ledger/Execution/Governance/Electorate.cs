using Vivim.Ledger.State;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using VoteChoice = Vivim.Protocol.V1.VoteChoice;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>An elector's weight in one proposal, and its choice, which is unspecified until it votes.</summary>
public sealed record Elector(Did Did, ulong Weight, VoteChoice Choice);

/// <summary>Who may vote on a proposal. It is fixed when the proposal is made, so power gained later has no say.</summary>
public static class Electorate
{
    /// <summary>Lists a proposal's electors.</summary>
    public static IEnumerable<Elector> List(IStateReader state, ulong proposalId) =>
        state.ReadList(GovernanceKey.Electorate(proposalId), Did.Decode)
            .Select(did => Find(state, proposalId, did))
            .OfType<Elector>();

    /// <summary>Returns the person that a validator has appointed, or null.</summary>
    public static Did? FindVoter(IStateReader state, in PublicKey validator)
    {
        var reader = new CanonicalReader(state.Get(GovernanceKey.Voter(validator)));
        return reader.Remaining == 0 ? null : Did.Decode(ref reader);
    }

    internal static Elector? Find(IStateReader state, ulong proposalId, in Did did)
    {
        var reader = new CanonicalReader(state.Get(GovernanceKey.Elector(proposalId, did)));
        return reader.Remaining == 0 ? null : new Elector(did, reader.U64(), (VoteChoice)reader.U8());
    }

    internal static void Freeze(WriteSet state, ulong proposalId, ValidatorSet validators)
    {
        List<Elector> electors =
        [
            .. validators.List().Select(one => new Elector(Did.OfKey(one.Key), one.Power, VoteChoice.Unspecified)),
        ];
        state.WriteList(GovernanceKey.Electorate(proposalId), electors, (elector, writer) => elector.Did.Encode(writer));
        foreach (var elector in electors) Write(state, proposalId, elector);
    }

    internal static void Write(WriteSet state, ulong proposalId, Elector elector) => state.Set(
        GovernanceKey.Elector(proposalId, elector.Did),
        new CanonicalWriter(9).U64(elector.Weight).U8((byte)elector.Choice).ToArray());
}
