using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>The proven units of a DID at a height.</summary>
/// <param name="Proof">The proof file, which third parties can verify too.</param>
public sealed record ProvenBalance(Did Did, ulong Balance, ulong Height, ReadOnlyMemory<byte> Proof);

// Tokens and proposals. Amounts count units; see TokenAmount.
public sealed partial class VivimClient
{
    private V1.Governance.GovernanceClient Governance => new(channel);

    /// <summary>Acts as a validator, whose did:key holds tokens and votes without a registration.</summary>
    public Person AsValidator(SigningKey key) => new(this, key, Did.OfKey(key.PublicKey));

    /// <summary>Gets the parameters with their bounds, the supply, and what passed proposals have scheduled.</summary>
    public Task<V1.GetGovernanceResponse> GetGovernanceAsync(CancellationToken cancellationToken = default) =>
        CallAsync(o => Governance.GetGovernanceAsync(new() { MinHeight = MinHeight }, o), cancellationToken);

    /// <summary>Gets the units of a did:vivim or a did:key.</summary>
    public Task<V1.GetBalanceResponse> GetBalanceAsync(Did did, CancellationToken cancellationToken = default) =>
        CallAsync(o => Governance.GetBalanceAsync(new() { Did = $"{did}", MinHeight = MinHeight }, o), cancellationToken);

    /// <summary>Gets a balance from the last certified state, and verifies its proof.</summary>
    /// <exception cref="ProofException">The node's proof is invalid, or older than <see cref="MinHeight"/>.</exception>
    public async Task<ProvenBalance> ProveBalanceAsync(
        Did did, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        var request = new V1.GetBalanceRequest { Did = $"{did}", Prove = true, MinHeight = MinHeight };
        var answer = await CallAsync(o => Governance.GetBalanceAsync(request, o), cancellationToken).ConfigureAwait(false);
        var state = await VerifyAsync(answer.Proof, genesis, request.MinHeight, cancellationToken).ConfigureAwait(false);
        return new ProvenBalance(did, state.BalanceOf(did), state.Height, answer.Proof.Memory);
    }

    /// <summary>Lists one page of proposals, newest first.</summary>
    /// <param name="beforeId">The <c>NextBeforeId</c> of the previous page, or 0 for the first page.</param>
    /// <param name="pageSize">At most 50, or 0 for 20.</param>
    /// <param name="onlyOpen">Whether to leave out the proposals in a final stage.</param>
    public Task<V1.ListProposalsResponse> ListProposalsAsync(
        ulong beforeId = 0, uint pageSize = 0, bool onlyOpen = false, CancellationToken cancellationToken = default)
    {
        var request = new V1.ListProposalsRequest
        {
            BeforeId = beforeId,
            PageSize = pageSize,
            OnlyOpen = onlyOpen,
            MinHeight = MinHeight,
        };
        return CallAsync(o => Governance.ListProposalsAsync(request, o), cancellationToken);
    }

    /// <summary>Gets a proposal with its electors and their votes.</summary>
    /// <exception cref="VivimException">PROPOSAL_NOT_FOUND.</exception>
    public Task<V1.GetProposalResponse> GetProposalAsync(ulong id, CancellationToken cancellationToken = default) =>
        CallAsync(o => Governance.GetProposalAsync(new() { Id = id, MinHeight = MinHeight }, o), cancellationToken);
}
