using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.Execution.Staking;
using Vivim.Ledger.State;
using Vivim.Protocol.Keys;
using CandidateStatus = Vivim.Protocol.V1.CandidateStatus;
using VotingPower = Vivim.Protocol.V1.VotingPower;

namespace Vivim.Chain.Trust.Scores;

/// <summary>The inputs of the scores that are few enough to read at one height.</summary>
/// <param name="Operators">The persons behind the next height's validators, and their bases.</param>
/// <param name="Pools">Those of the eligible candidates.</param>
internal sealed record ValidatorFacts(
    ulong Height, long TimeMs, IReadOnlyDictionary<Did, long> Operators, IReadOnlyDictionary<PublicKey, SharePool> Pools)
{
    public const long OperatorBase = 20_000;

    public static ValidatorFacts Read(IStateReader state, ChainTip tip)
    {
        var operators = new Dictionary<Did, long>();
        foreach (var (key, power) in tip.Validators.List())
        {
            if (state.IsPunished(key) || FindPerson(state, key) is not { } person) continue;
            if (ComputeBase(power, tip) is var own && own > operators.GetValueOrDefault(person)) operators[person] = own;
        }

        var eligible = CandidateIndex.List(state).Where(candidate => tip.System.Governance is { } parameters
            && CandidateIndex.GetStatus(state, candidate.Key, candidate, parameters) == CandidateStatus.Eligible);
        return new ValidatorFacts(
            tip.Height, tip.TimeMs, operators, eligible.ToDictionary(one => one.Key, one => one.Pool));
    }

    /// <summary>Under stake anybody can buy a free seat, so only the average power earns the whole base.</summary>
    private static long ComputeBase(ulong power, ChainTip tip)
    {
        if (tip.System.Policy.Current != VotingPower.Stake) return OperatorBase;
        var scaled = (UInt128)OperatorBase * power * (ulong)tip.Validators.Count / tip.Validators.TotalPower;
        return Math.Min(OperatorBase, (long)scaled);
    }

    private static Did? FindPerson(IStateReader state, PublicKey validator) =>
        Candidate.Read(state, validator) is { Operator: { Method: DidMethod.Vivim } person }
            ? person
            : Electorate.FindVoter(state, validator);
}
