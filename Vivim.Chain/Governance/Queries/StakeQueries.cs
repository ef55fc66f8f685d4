using Vivim.Chain.Queries;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Execution.Elections;
using Vivim.Ledger.Execution.Staking;
using Vivim.Ledger.State;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Chain.Governance.Queries;

/// <summary>
/// Reads candidates and delegations, as stake.proto describes. Each answer is of one height. <c>caller</c> names whose
/// turn a read takes. Thread-safe.
/// </summary>
public sealed class StakeQueries(IChain chain)
{
    /// <summary>Reads the policy, and all candidates and validators.</summary>
    /// <exception cref="CallRefusedException">TOKENS_MISSING.</exception>
    public Task<V1.ListCandidatesResponse> ListCandidates(string caller, CancellationToken cancellation) =>
        Read(caller, ReadCandidates, cancellation);

    /// <summary>Reads what a DID has bonded, and what is unbonding.</summary>
    /// <exception cref="CallRefusedException">TOKENS_MISSING.</exception>
    public Task<V1.GetStakeResponse> GetStake(string caller, Did did, CancellationToken cancellation) => Read(
        caller,
        (state, tip, parameters) =>
        {
            var holdings = Holdings.Read(state, did);
            return new V1.GetStakeResponse
            {
                Height = tip.Height,
                Delegations = { holdings.Delegations.Select(delegation => Describe(delegation, state, parameters)) },
                Unbonding = { holdings.Claims.Select(claim => Describe(claim, state, tip, parameters)) },
            };
        },
        cancellation);

    private static V1.ListCandidatesResponse ReadCandidates(
        IStateReader state, ChainTip tip, GovernanceParameters parameters)
    {
        var listed = CandidateIndex.List(state).ToDictionary(candidate => candidate.Key);
        var powers = tip.Validators.List().ToDictionary(validator => validator.Key, validator => validator.Power);
        var escrows = Escrow.List(state).ToDictionary(escrow => escrow.Validator);
        var capped = CappedValidators.Read(state).ToHashSet();
        var records = Participation.Read(state);
        var entries = listed.Keys.Union(powers.Keys).Union(escrows.Keys).Order().Select(DescribeKey);
        var policy = tip.System.Policy;
        return new V1.ListCandidatesResponse
        {
            Height = tip.Height,
            Policy = policy.Current,
            SinceHeight = policy.SinceHeight,
            NextPolicy = policy.Next is { } next ? new() { Policy = next.Policy, Height = next.Height } : null,
            ElectionHeight = tip.GetEarliestHeight(parameters.GetLastSlot(parameters.GetEpoch(tip.NextSlot))),
            MinSelfStake = parameters.MinSelfStake,
            Bonded = listed.Values.Aggregate(0UL, (sum, candidate) => sum + candidate.Pool.Tokens),
            Candidates = { entries.OrderByDescending(entry => entry.Stake).ThenByDescending(entry => entry.Power) },
        };

        V1.CandidateEntry DescribeKey(PublicKey key)
        {
            var candidate = listed.GetValueOrDefault(key) ?? Candidate.Read(state, key);
            return new V1.CandidateEntry
            {
                Validator = $"{Did.OfKey(key)}",
                Operator = $"{candidate?.Operator}",
                Status = CandidateIndex.GetStatus(state, key, candidate, parameters),
                Stake = candidate?.Pool.Tokens ?? 0,
                OwnStake = candidate?.Pool.GetValue(candidate.OwnShares) ?? 0,
                Shares = candidate?.Pool.Shares ?? 0,
                CommissionPpm = candidate?.CommissionPpm ?? 0,
                Power = powers.GetValueOrDefault(key),
                IsCapped = capped.Contains(key),
                Conduct = records.GetValueOrDefault(key).Conduct,
                Escrow = escrows.GetValueOrDefault(key) is { } escrow ? Describe(escrow) : null,
            };
        }
    }

    private static V1.SlashEscrow Describe(Escrow escrow) =>
        new() { ProposalId = escrow.ProposalId, Amount = escrow.Amount, AppealEndMs = escrow.AppealEndMs };

    private static V1.DelegationEntry Describe(Delegation delegation, IStateReader state, GovernanceParameters parameters)
    {
        var candidate = Candidate.Read(state, delegation.Validator);
        return new V1.DelegationEntry
        {
            Validator = $"{Did.OfKey(delegation.Validator)}",
            Shares = delegation.Shares,
            Amount = candidate?.Pool.GetValue(delegation.Shares) ?? 0,
            Status = CandidateIndex.GetStatus(state, delegation.Validator, candidate, parameters),
        };
    }

    private static V1.UnbondingEntry Describe(
        UnbondingClaim claim, IStateReader state, ChainTip tip, GovernanceParameters parameters) => new()
        {
            Validator = $"{Did.OfKey(claim.Validator)}",
            Amount = Unbonding.Read(state, claim.Validator, claim.Epoch).GetValue(claim.Shares),
            ReleaseHeight = tip.GetEarliestHeight(Unbonding.GetLastBackedSlot(claim.Epoch, parameters) + tip.System.EvidenceAge + 1),
            ReleaseMs = claim.ReleaseMs,
            IsReleased = Unbonding.IsReleased(
                claim, tip.System.GetOldestEvidenceSlot(tip.Height + 1), tip.TimeMs, parameters),
        };

    private async Task<T> Read<T>(
        string caller, Func<IStateReader, ChainTip, GovernanceParameters, T> read, CancellationToken cancellation)
    {
        var answer = await chain.State.Read(
            caller,
            (state, tip) => tip.System.Governance is { } parameters
                ? read(state, tip, parameters)
                : throw ErrorReason.TokensMissing.Because(tip.Rules().ExplainMissingTokens()),
            cancellation);
        return answer.Value;
    }
}
