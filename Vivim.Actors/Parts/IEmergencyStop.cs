namespace Vivim.Actors.Parts;

/// <summary>Lets another part stop the cluster's autonomous agents. Only an operator can resume them.</summary>
public interface IEmergencyStop
{
    /// <summary>
    /// Sets the stop, unless it holds or has been set or lifted since the order was given. So a repeated order does not
    /// overrule an operator who has resumed the agents.
    /// </summary>
    /// <param name="by">Who has given the order, for the decision log.</param>
    /// <param name="orderedMs">When it was given, in milliseconds since 1970 (UTC).</param>
    /// <returns>Whether this call has set the stop.</returns>
    Task<bool> StopOnce(string reason, string by, long orderedMs, CancellationToken cancellation);
}
