namespace Vivim.Social.Messaging.Queries;

/// <summary>Another operator that has lacked a message of this one for five minutes or more.</summary>
/// <param name="Cause">What this node knows of the reason. It may quote a peer.</param>
/// <param name="Peer">A peer that has spoken for the operator, or empty.</param>
/// <param name="CanRetry">Whether this node is connected to the operator, or may dial it.</param>
public sealed record StuckDelivery(string Operator, string Cause, string Peer, bool CanRetry);

/// <summary>The messages that wait for other operators, for a part that looks after the node. Thread-safe.</summary>
public interface IDeliveries
{
    /// <summary>Lists those of the last look at the tables, which is up to 30 s old. The longest wait comes first.</summary>
    IReadOnlyList<StuckDelivery> ListStuck();

    /// <summary>
    /// Returns an operator's delivery if it is stuck, by a look at the tables that is at most a second old.
    /// </summary>
    Task<StuckDelivery?> Check(string @operator, CancellationToken cancellation);

    /// <summary>Ends the pauses before the next search for an operator and the next push. It waits for neither.</summary>
    void Retry(string @operator);
}
