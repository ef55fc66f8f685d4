using System.Diagnostics.Metrics;
using Vivim.Extensions;

namespace Vivim.Actors.Messaging;

/// <summary>The outcome of a message at its receiver.</summary>
internal enum BusOutcome
{
    Handled,
    Failed,
    Expired,
    Refused,
}

/// <summary>Counts messages of the bus on this node, by outcome and priority.</summary>
public static class BusMeter
{
    /// <summary>The name of the meter.</summary>
    public const string Name = "Vivim.Bus";

    private static readonly Meter Meter = new(Name);
    private static readonly Counter<long> Messages = Meter.CreateCounter<long>(
        "vivim.bus.messages",
        description: "Messages between workers that reached an inbox on this node, by `priority` and by "
            + "`outcome`: handled, failed, expired or refused");

    internal static void Count(BusOutcome outcome, MessagePriority priority) => Messages.Add(
        1,
        new KeyValuePair<string, object?>("outcome", outcome.ToString().ToLowerInvariant()),
        new KeyValuePair<string, object?>("priority", priority.ToString().ToLowerInvariant()));
}
