using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Social.Residents;

/// <summary>Decides who may move in, and words the refusals.</summary>
internal sealed class ResidenceCore(OperatorTerms terms, long maxPeople)
{
    private string Operator => terms.Name.Length > 0 ? terms.Name : "this operator";

    public bool MayLiveHere(Residence residence) =>
        residence.State == ResidenceState.Resident
        || (residence.State == ResidenceState.Unspecified && terms.Policy == ResidentPolicy.Open);

    /// <summary>Whether an invitation can let a person in who needs one.</summary>
    public bool TakesInvitation(Residence residence) =>
        residence.State == ResidenceState.Unspecified && terms.Policy == ResidentPolicy.Invitation;

    /// <exception cref="CallRefusedException">NOT_A_RESIDENT.</exception>
    public void RequireWelcome(Residence residence)
    {
        if (MayLiveHere(residence)) return;
        var cause = (residence.State, terms.Policy) switch
        {
            (ResidenceState.Removed, _) =>
                $"{Operator} has removed you ({residence.Reason}): export your account, and move it to another operator",
            (_, ResidentPolicy.Invitation) =>
                $"{Operator} keeps posts, files and messages only for invited people: ask for an invitation link",
            _ => $"{Operator} takes no new people: keep your posts, files and messages at another operator",
        };
        throw Refuse(ErrorReason.NotAResident, cause);
    }

    /// <exception cref="CallRefusedException">INVITATION_INVALID.</exception>
    public ResidentInvitation RequireValid(ResidentInvitation? invitation, long nowMs)
    {
        if (invitation is null)
        {
            throw Refuse(ErrorReason.InvitationInvalid, $"this invitation has ended, or is not from {Operator}");
        }

        if (invitation.IsRevoked) throw RefuseEnded("has been revoked");
        if (invitation.Uses >= invitation.MaxUses) throw RefuseEnded("is used up");
        if (invitation.ExpiresAtMs <= nowMs) throw RefuseEnded("has expired");
        return invitation;
    }

    /// <exception cref="CallRefusedException">RESIDENTS_LIMITED.</exception>
    public void RequireVacancy(long residents)
    {
        if (residents < maxPeople) return;
        throw Refuse(ErrorReason.ResidentsLimited, $"{Operator} is full: it has reached residents.max-people");
    }

    private CallRefusedException RefuseEnded(string how) =>
        Refuse(ErrorReason.InvitationInvalid, $"this invitation {how}: ask for a new one");

    private CallRefusedException Refuse(ErrorReason reason, string cause) =>
        reason.Because(terms.Contact.Length > 0 ? $"{cause} (contact: {terms.Contact})" : cause);
}
