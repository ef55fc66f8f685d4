using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Social.Moderation.Review;

/// <summary>The agents' decisions about posts and reported persons. A moderator can settle these, and no others.</summary>
public sealed class ProposalReview
{
    private const uint PageSize = 100;

    private readonly IDecisionReview decisions;

    internal ProposalReview(IDecisionReview decisions) => this.decisions = decisions;

    /// <summary>Approves or denies a proposal that waits.</summary>
    public async Task<Decision> Decide(DecideProposalRequest request, string by, CancellationToken cancellation)
    {
        if (!(await ListWaiting(cancellation)).Exists(decision => decision.Id == request.Id))
        {
            throw ErrorReason.DecisionUnknown.Because($"no proposal {request.Id} waits in the moderation queue");
        }

        return request.Approve
            ? await decisions.Approve(new() { Id = request.Id, Digest = request.Digest }, by)
            : await decisions.Deny(new() { Id = request.Id }, by);
    }

    /// <summary>The id of the post or the DID that a decision is about, or an empty text.</summary>
    internal static string GetTarget(Decision decision) =>
        decision.Task?.BoundArguments is { } bound
            ? bound.GetValueOrDefault("post") ?? bound.GetValueOrDefault("person") ?? ""
            : "";

    /// <summary>Reads a decision with the texts of all the posts that it covers.</summary>
    internal Task<Decision> Show(long id, CancellationToken cancellation) => decisions.Get(id, cancellation);

    internal async Task<List<Decision>> ListWaiting(CancellationToken cancellation)
    {
        List<Decision> waiting = [];
        var request = new ListDecisionsRequest { Open = true, Limit = PageSize };
        while (true)
        {
            var page = (await decisions.List(request, cancellation)).Decisions;
            waiting.AddRange(page.Where(one => one.State == DecisionState.AwaitingApproval && GetTarget(one).Length > 0));
            if (page.Count < PageSize) return waiting;
            request.Before = page[^1].Id;
        }
    }
}
