using Vivim.Protocol.V1;

namespace Vivim.Social.Moderation.Review;

/// <summary>Reads and settles the agents' decisions, for other parts. <c>by</c> names who decides.</summary>
public interface IDecisionReview
{
    /// <summary>Shows one decision, with the texts that it is about.</summary>
    Task<Decision> Get(long id, CancellationToken cancellation);

    /// <summary>Lists decisions, newest first, without their texts.</summary>
    Task<ListDecisionsResponse> List(ListDecisionsRequest request, CancellationToken cancellation);

    /// <summary>Permits one run of a call.</summary>
    Task<Decision> Approve(ApproveDecisionRequest request, string by);

    /// <summary>Closes a decision that has not begun, or is in doubt.</summary>
    Task<Decision> Deny(DenyDecisionRequest request, string by);
}
