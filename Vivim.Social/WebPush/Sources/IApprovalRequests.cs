namespace Vivim.Social.WebPush.Sources;

/// <summary>The persons whose clients have newly asked for an approval.</summary>
/// <param name="Through">The sequence of the decision log up to which the list is complete.</param>
public sealed record AskedOwners(IReadOnlyList<string> Owners, long Through);

/// <summary>Whom the AI clients wait for, for other parts. Thread-safe.</summary>
public interface IApprovalRequests
{
    /// <summary>Lists who has been asked after a sequence of the decision log, and has yet to answer.</summary>
    Task<AskedOwners> ListAskedOwners(long after, CancellationToken cancellation);
}
