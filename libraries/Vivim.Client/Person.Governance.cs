using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// Tokens and proposals. Only a signing key or a validator's key may send these actions, and no device.
public sealed partial class Person
{
    /// <summary>The chain has at most 72 open proposals, so a new one is on the first two pages of that size.</summary>
    private const uint ProposalPageSize = 50;

    /// <summary>Sends units of tokens, and waits for the receipt.</summary>
    /// <param name="recipient">A registered did:vivim, or any did:key.</param>
    /// <param name="fee">At least the chain's <c>MinFee</c>. It is paid even if the transfer fails.</param>
    /// <exception cref="VivimException">
    /// The node refused, as with BALANCE_TOO_LOW, or it failed with PERSON_UNKNOWN.
    /// </exception>
    public Task<V1.TransactionReceipt> TransferAsync(
        Did recipient, ulong amount, ulong fee = 0, CancellationToken cancellationToken = default) =>
        ExecuteAsync(
            new() { Fee = fee, Transfer = new() { Recipient = $"{recipient}", Amount = amount } }, cancellationToken);

    /// <summary>Submits a proposal, and returns it with its id once a block has it.</summary>
    /// <param name="proposal">Its deposit is at least the chain's <c>NextDeposit</c>.</param>
    /// <param name="fee">At least the chain's <c>MinFee</c>.</param>
    /// <exception cref="VivimException">The node refused, or it failed with a code such as DEPOSIT_TOO_LOW.</exception>
    public async Task<V1.GovernanceProposal> ProposeAsync(
        V1.SubmitProposal proposal, ulong fee = 0, CancellationToken cancellationToken = default)
    {
        var receipt = await ExecuteAsync(new() { Fee = fee, SubmitProposal = proposal }, cancellationToken)
            .ConfigureAwait(false);
        var first = await client.ListProposalsAsync(0, ProposalPageSize, onlyOpen: false, cancellationToken)
            .ConfigureAwait(false);
        if (Find(first) is { } found) return found;
        var second = await client.ListProposalsAsync(
            first.NextBeforeId, ProposalPageSize, onlyOpen: false, cancellationToken)
            .ConfigureAwait(false);
        return Find(second) ?? throw new VivimException(
            "UNKNOWN", $"transaction {receipt.TransactionId} has made the proposal, but the node does not list it");

        V1.GovernanceProposal? Find(V1.ListProposalsResponse page) =>
            page.Proposals.FirstOrDefault(listed => listed.TransactionId == receipt.TransactionId);
    }

    /// <summary>Casts or changes a vote, and waits for the receipt.</summary>
    /// <param name="validator">The did:key of a validator that has appointed this person, or null for the own vote.</param>
    /// <exception cref="VivimException">The node refused, or it failed with a code such as VOTING_OVER.</exception>
    public Task<V1.TransactionReceipt> VoteAsync(
        ulong proposalId, V1.VoteChoice choice, Did? validator = null, CancellationToken cancellationToken = default) =>
        ExecuteAsync(
            new() { VoteOnProposal = new() { ProposalId = proposalId, Choice = choice, Validator = $"{validator}" } },
            cancellationToken);

    /// <summary>
    /// Closes a proposal's voting, or runs its action, whichever is due. Validators' nodes do so by themselves.
    /// </summary>
    /// <exception cref="VivimException">The node refused, or it failed with TOO_EARLY or PROPOSAL_ENDED.</exception>
    public Task<V1.TransactionReceipt> ExecuteProposalAsync(
        ulong proposalId, CancellationToken cancellationToken = default) =>
        ExecuteAsync(new V1.TransactionBody { ExecuteProposal = new() { ProposalId = proposalId } }, cancellationToken);

    /// <summary>As a validator, lets a registered person cast its votes. Null appoints nobody.</summary>
    /// <exception cref="VivimException">
    /// The node refused, as with NOT_AN_AUTHORITY, or it failed with PERSON_UNKNOWN.
    /// </exception>
    public Task<V1.TransactionReceipt> AppointVoterAsync(Did? voter, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(KeyDid, new() { AppointVoter = new() { Voter = $"{voter}" } }, cancellationToken);

    /// <summary>
    /// As a validator, agrees to the first allocation of a chain without tokens, and waits for the receipt.
    /// </summary>
    /// <exception cref="VivimException">
    /// The node refused, or it failed with ALREADY_ALLOCATED or PERSON_UNKNOWN.
    /// </exception>
    public Task<V1.TransactionReceipt> ApproveAllocationAsync(
        TokenAllocation allocation, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(KeyDid, new() { ApproveAllocation = allocation.ToMessage() }, cancellationToken);
}
