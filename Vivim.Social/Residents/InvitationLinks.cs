using Vivim.Actors.Stores;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Social.Residents;

/// <summary>Makes, lists and revokes the operator's invitations. Thread-safe.</summary>
/// <param name="site">Where the links lead, or null.</param>
public sealed class InvitationLinks(TableStore store, Uri? site, TimeProvider clock)
{
    private const int MaxUses = 1_000_000;
    private const int MaxLifetimeDays = 365;

    /// <summary>Makes an invitation, durably.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT or RESIDENTS_LIMITED.</exception>
    public async Task<CreateInvitationResponse> Create(CreateInvitationRequest request)
    {
        if (request.MaxUses is 0 or > MaxUses)
            throw ErrorReason.InvalidArgument.Because($"an invitation has 1 to {MaxUses} uses");
        if (request.LifetimeMs is < TimeSpan.MillisecondsPerSecond or > MaxLifetimeDays * TimeSpan.MillisecondsPerDay)
            throw ErrorReason.InvalidArgument.Because($"an invitation lasts from 1 s to {MaxLifetimeDays} days");

        var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        var code = InvitationCode.Generate();
        var invitation = new ResidentInvitation
        {
            Id = InvitationCode.ToId(code),
            Note = request.Note,
            MaxUses = request.MaxUses,
            ExpiresAtMs = nowMs + request.LifetimeMs,
        };
        await store.Commit(
            sql => InvitationTable.Add(sql, invitation, InvitationCode.Hash(code), nowMs), ResidentData.LockName);
        return new CreateInvitationResponse { Invitation = invitation, Code = code, Link = InvitationCode.ToLink(code, site) };
    }

    /// <summary>Lists the invitations, the last to expire first.</summary>
    public Task<List<ResidentInvitation>> List(CancellationToken cancellation) =>
        store.Read(InvitationTable.List, cancellation);

    /// <summary>Ends the invitation with this id, link or code.</summary>
    /// <exception cref="CallRefusedException">INVITATION_INVALID.</exception>
    public async Task<ResidentInvitation> Revoke(string invitation)
    {
        var id = InvitationCode.ToId(invitation);
        return await store.Commit(sql => InvitationTable.Revoke(sql, id), ResidentData.LockName)
            ?? throw ErrorReason.InvitationInvalid.Because($"no invitation has the id {id}; see: vivim resident invitations");
    }
}
