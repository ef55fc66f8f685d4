using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Social.Moderation.Review;

/// <summary>The agents' decisions about posts and reported persons. A moderator can settle these, and no others.</summary>
public sealed class ProposalReview
{
    private readonly IDecisionReview decisions;

    internal ProposalReview(IDecisionReview decisions) => this.decisions = decisions;

    /// <summary>Approves or denies a proposal that waits.</summary>
    public async Task<Decision> Decide(DecideProposalRequest request, string by, CancellationToken cancellation)
    {
        if (await Find(request.Id, cancellation) is not { State: DecisionState.AwaitingApproval })
        {
            throw ErrorReason.DecisionUnknown.Because($"no proposal {request.Id} waits in the moderation queue");
        }

        return request.Approve
            ? await decisions.Approve(new() { Id = request.Id, Digest = request.Digest }, by)
            : await decisions.Deny(new() { Id = request.Id }, by);
    }

    /// <summary>Lists closed decisions, newest first, except those to do nothing.</summary>
    public Task<ListDecisionsResponse> ListClosed(ListClosedDecisionsRequest request, CancellationToken cancellation) =>
        decisions.ListClosedOfModeration(request, cancellation);

    /// <summary>Overrides a decision, and schedules the call that undoes its act.</summary>
    public async Task<Decision> Undo(UndoDecisionRequest request, string by, CancellationToken cancellation)
    {
        if (await Find(request.Id, cancellation) is null)
        {
            throw ErrorReason.DecisionUnknown.Because($"there is no decision {request.Id} about a post or a reported person");
        }

        return await decisions.Override(new() { Id = request.Id, Reason = request.Reason }, by);
    }

    /// <summary>The id of the post or the DID that a decision is about, or an empty text.</summary>
    internal static string GetTarget(Decision decision) =>
        decision.Task?.BoundArguments is { } bound
            ? bound.GetValueOrDefault("post") ?? bound.GetValueOrDefault("person") ?? ""
            : "";

    private async Task<Decision?> Find(long id, CancellationToken cancellation) =>
        await decisions.Find(id, cancellation) is { } decision && GetTarget(decision).Length > 0 ? decision : null;
}
