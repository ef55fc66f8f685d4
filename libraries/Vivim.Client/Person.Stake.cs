using Google.Protobuf;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// Stake. Only a signing key or a validator's key may send these actions, and no device.
public sealed partial class Person
{
    /// <summary>Offers a validator's key for election, as its operator, and bonds a first stake.</summary>
    /// <param name="validator">It signs its consent. It may be this person's own key.</param>
    /// <param name="amount">At least the chain's <c>MinSelfStake</c>.</param>
    /// <param name="fee">At least the chain's <c>MinFee</c>.</param>
    /// <exception cref="VivimException">The node refused, or it failed with a code such as STAKE_TOO_LOW.</exception>
    public async Task<V1.TransactionReceipt> RegisterCandidateAsync(
        SigningKey validator, ulong amount, ulong commissionPpm = 0, ulong fee = 0, CancellationToken cancellationToken = default)
    {
        var status = await client.GetStatusAsync(cancellationToken).ConfigureAwait(false);
        var registration = new V1.RegisterCandidate
        {
            Validator = $"{Did.OfKey(validator.PublicKey)}",
            Amount = amount,
            CommissionPpm = commissionPpm,
            Consent = ByteString.CopyFrom(KeyEndorsement.Operator.Sign(validator, Did, status.ChainId).Bytes),
        };
        return await ExecuteAsync(new() { Fee = fee, RegisterCandidate = registration }, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>As its operator, changes a candidate's commission.</summary>
    /// <exception cref="VivimException">
    /// The node refused, or it failed with a code such as COMMISSION_TOO_HIGH.
    /// </exception>
    public Task<V1.TransactionReceipt> SetCommissionAsync(
        Did validator, ulong commissionPpm, CancellationToken cancellationToken = default) =>
        ExecuteAsync(
            new() { SetCommission = new() { Validator = $"{validator}", CommissionPpm = commissionPpm } }, cancellationToken);

    /// <summary>Bonds units with a candidate. They earn its rewards, and share its slashes.</summary>
    /// <param name="fee">At least the chain's <c>MinFee</c>.</param>
    /// <exception cref="VivimException">The node refused, or it failed with a code such as CANDIDATE_UNKNOWN.</exception>
    public Task<V1.TransactionReceipt> DelegateAsync(
        Did validator, ulong amount, ulong fee = 0, CancellationToken cancellationToken = default) =>
        ExecuteAsync(
            new() { Fee = fee, Delegate = new() { Validator = $"{validator}", Amount = amount } }, cancellationToken);

    /// <summary>Begins to unbond units from a candidate.</summary>
    /// <param name="amount">0 means all.</param>
    /// <exception cref="VivimException">The node refused, or it failed with a code such as NOT_ENOUGH_STAKE.</exception>
    public Task<V1.TransactionReceipt> UndelegateAsync(
        Did validator, ulong amount = 0, CancellationToken cancellationToken = default) =>
        ExecuteAsync(new() { Undelegate = new() { Validator = $"{validator}", Amount = amount } }, cancellationToken);

    /// <summary>Moves all that has finished unbonding to the balance.</summary>
    /// <exception cref="VivimException">
    /// The node refused, or it failed with STILL_UNBONDING or NOTHING_TO_WITHDRAW.
    /// </exception>
    public Task<V1.TransactionReceipt> WithdrawAsync(CancellationToken cancellationToken = default) =>
        ExecuteAsync(new V1.TransactionBody { Withdraw = new() }, cancellationToken);

    /// <summary>As a validator or its operator, ends its jailing.</summary>
    /// <exception cref="VivimException">The node refused, or it failed with a code such as STILL_JAILED.</exception>
    public Task<V1.TransactionReceipt> UnjailAsync(Did validator, CancellationToken cancellationToken = default) =>
        ExecuteAsync(new V1.TransactionBody { Unjail = new() { Validator = $"{validator}" } }, cancellationToken);

    private static string? WhyStakeFailed(string code) => code switch
    {
        "CANDIDATE_UNKNOWN" => "that key is no candidate; see: vivim stake candidates",
        "CANDIDATE_EXISTS" => "that key is a candidate already; to add to its stake, use: vivim stake delegate",
        "TOO_MANY_CANDIDATES" => "the chain lists 1,024 candidates, and takes no more",
        "STAKE_TOO_LOW" => "that is too little: a registration needs minSelfStake, and any other amount one share",
        "NOT_ENOUGH_STAKE" => "you have less than that with this candidate; see: vivim stake show",
        "POOL_CLOSED" => "that candidate takes no delegations while its operator holds less than minSelfStake",
        "POOL_EMPTY" => "that pool was slashed to nothing; to give up your shares, undelegate without an amount",
        "TOMBSTONED" => "that validator has signed twice, and is never elected by stake again",
        "TOO_MANY_DELEGATIONS" =>
            "you can have stake with 16 candidates, and 64 amounts unbonding; undelegate or withdraw",
        "STILL_UNBONDING" => "nothing has finished unbonding yet; for the height and the time, see: vivim stake show",
        "NOTHING_TO_WITHDRAW" => "nothing of yours is unbonding; begin with: vivim stake undelegate",
        "NOT_THE_OPERATOR" => "only that validator's operator may do this",
        "NOT_JAILED" => "that validator is not in jail",
        "STILL_JAILED" => "a jailing lasts at least until the next epoch",
        "COMMISSION_TOO_HIGH" => "a commission is at most 20 %, and rises by at most 1 % once in each later epoch",
        "TOO_FEW_CANDIDATES" =>
            "stake needs as many eligible candidates as there are validators, up to 4; see: vivim stake candidates",
        "SLASH_PENDING" => "a slash of that validator is in escrow, until it is appealed or can no longer be",
        "SLASH_UNKNOWN" => "that proposal has no slash in escrow, or the time for an appeal is over",
        "ELECTED_BY_STAKE" => "stake elects this chain's validators; see: vivim stake candidates",
        _ => null,
    };
}
