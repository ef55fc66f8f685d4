using Vivim.Protocol.V1;

namespace Vivim.Social.Moderation.Review;

/// <summary>Changes whenever a decision begins or ceases to await an approval.</summary>
/// <param name="Decisions">How many await one.</param>
/// <param name="Sequence">The newest entry of the log that is about one of them, or 0.</param>
public sealed record WaitingStamp(long Decisions, long Sequence);

/// <summary>Reads and settles the agents' decisions, for other parts. <c>by</c> names who decides.</summary>
public interface IDecisionReview
{
    /// <summary>Shows one decision, with the texts that it is about.</summary>
    Task<Decision> Get(long id, CancellationToken cancellation);

    /// <summary>Finds one decision, without its texts.</summary>
    Task<Decision?> Find(long id, CancellationToken cancellation);

    /// <summary>Reads the stamp of the decisions that await an approval.</summary>
    Task<WaitingStamp> ReadWaitingStamp(CancellationToken cancellation);

    /// <summary>Lists the ids of all decisions that await an operator's approval.</summary>
    Task<List<long>> ListWaitingIds(CancellationToken cancellation);

    /// <summary>Lists the moderation agents' closed decisions, newest first, except those to do nothing.</summary>
    Task<ListDecisionsResponse> ListClosedOfModeration(ListClosedDecisionsRequest request, CancellationToken cancellation);

    /// <summary>Permits one run of a call.</summary>
    Task<Decision> Approve(ApproveDecisionRequest request, string by);

    /// <summary>Closes a decision that has not begun, or is in doubt.</summary>
    Task<Decision> Deny(DenyDecisionRequest request, string by);

    /// <summary>Cancels a decision, or schedules the call that undoes it.</summary>
    Task<Decision> Override(OverrideDecisionRequest request, string by);
}
