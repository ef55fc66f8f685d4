using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using CandidateStatus = Vivim.Protocol.V1.CandidateStatus;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>
/// The candidates that an election considers. Only an operator's own stake keeps a slot, so that forgotten delegations
/// cannot fill the list.
/// </summary>
public static class CandidateIndex
{
    /// <summary>Reads the listed candidates, in the order of their keys.</summary>
    public static IEnumerable<Candidate> List(IStateReader state) => state.ReadKeys(StakeKey.Candidates)
        .Select(key => Invariant.Present(Candidate.Read(state, key), "a listed candidate has shares"));

    /// <summary>Returns whether stake can elect a key, or why not.</summary>
    public static CandidateStatus GetStatus(
        IStateReader state, in PublicKey key, Candidate? candidate, GovernanceParameters parameters)
    {
        if (state.IsTombstoned(key)) return CandidateStatus.Tombstoned;
        if (state.GetJailHeight(key) is not null) return CandidateStatus.Jailed;
        if (candidate is null) return CandidateStatus.Unregistered;
        return candidate.IsFunded(parameters) ? CandidateStatus.Eligible : CandidateStatus.Underfunded;
    }

    internal static IEnumerable<Candidate> ListEligible(IStateReader state, GovernanceParameters parameters) =>
        List(state).Where(
            candidate => GetStatus(state, candidate.Key, candidate, parameters) == CandidateStatus.Eligible);

    /// <returns>False if the list is full.</returns>
    internal static bool TryAdd(WriteSet state, PublicKey key)
    {
        var keys = state.ReadKeys(StakeKey.Candidates);
        if (keys.Contains(key)) return true;
        if (keys.Count == ValidatorSet.MaxValidators) return false;
        state.WriteKeys(StakeKey.Candidates, [.. keys.Append(key).Order()]);
        return true;
    }

    internal static void Remove(WriteSet state, PublicKey key)
    {
        var keys = state.ReadKeys(StakeKey.Candidates);
        if (keys.Remove(key)) state.WriteKeys(StakeKey.Candidates, keys);
    }
}
