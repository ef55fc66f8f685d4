using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Who may store files, keep a mailbox and use AI at the node's operator. Safe for concurrent use. Does not own the key.
/// </summary>
public sealed class ResidentClient
{
    private readonly TokenCalls calls;
    private readonly Residents.ResidentsClient residents;

    internal ResidentClient(TokenCalls calls, Residents.ResidentsClient residents)
    {
        this.calls = calls;
        this.residents = residents;
    }

    /// <summary>Reads the operator's name, rules, contact and policy. It needs no key.</summary>
    public Task<OperatorTerms> GetTermsAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => residents.GetOperatorTermsAsync(new(), o), cancellationToken);

    /// <summary>Fails as <see cref="MoveInAsync"/> would fail for a newcomer. It needs no key.</summary>
    public Task CheckMoveInAsync(string invitation = "", CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => residents.CheckMoveInAsync(new() { Invitation = invitation }, o), cancellationToken);

    /// <summary>Makes the key's person a resident. Repeating it is harmless.</summary>
    /// <param name="invitation">A link or its code.</param>
    /// <exception cref="VivimException">NOT_A_RESIDENT, INVITATION_INVALID or RESIDENTS_LIMITED.</exception>
    public Task<Residence> MoveInAsync(string invitation = "", CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => residents.MoveInAsync(new() { Invitation = invitation }, o), cancellationToken);

    /// <summary>Reads the residence of the key's person.</summary>
    public Task<Residence> GetOwnAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => residents.GetOwnResidenceAsync(new(), o), cancellationToken);

    /// <summary>Makes an invitation link, as an operator.</summary>
    public Task<CreateInvitationResponse> InviteAsync(
        uint uses, TimeSpan lifetime, string note = "", CancellationToken cancellationToken = default)
    {
        var request = new CreateInvitationRequest { MaxUses = uses, LifetimeMs = (long)lifetime.TotalMilliseconds, Note = note };
        return calls.CallAsync(o => residents.CreateInvitationAsync(request, o), cancellationToken);
    }

    /// <summary>Lists the invitations, as an operator.</summary>
    public Task<ListInvitationsResponse> ListInvitationsAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => residents.ListInvitationsAsync(new(), o), cancellationToken);

    /// <summary>Ends the invitation with this id, link or code, as an operator.</summary>
    public Task<ResidentInvitation> RevokeAsync(string invitation, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => residents.RevokeInvitationAsync(new() { Invitation = invitation }, o), cancellationToken);

    /// <summary>Lists one page of the present and removed residents, as an operator.</summary>
    public Task<ListResidentsResponse> ListAsync(
        uint pageSize = 0, string pageToken = "", CancellationToken cancellationToken = default) =>
        calls.CallAsync(
            o => residents.ListResidentsAsync(new() { PageSize = pageSize, PageToken = pageToken }, o), cancellationToken);

    /// <summary>Lets a person live here under any policy, as an operator.</summary>
    public Task<Residence> AddAsync(Did person, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => residents.AddResidentAsync(new() { Person = $"{person}" }, o), cancellationToken);

    /// <summary>Shuts a person out, as an operator.</summary>
    /// <param name="reason">The person sees it.</param>
    /// <param name="unpin">Whether their texts and files are freed too.</param>
    public Task<Residence> RemoveAsync(
        Did person, string reason, bool unpin = false, CancellationToken cancellationToken = default)
    {
        var request = new RemoveResidentRequest { Person = $"{person}", Reason = reason, Unpin = unpin };
        return calls.CallAsync(o => residents.RemoveResidentAsync(request, o), cancellationToken);
    }

    /// <summary>Lists what all people together use, as an operator.</summary>
    public Task<ListTotalsResponse> ListTotalsAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => residents.ListTotalsAsync(new(), o), cancellationToken);
}
