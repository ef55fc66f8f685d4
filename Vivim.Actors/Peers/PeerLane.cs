namespace Vivim.Actors.Peers;

/// <summary>
/// What one outsider may send on a channel. Each channel has a stream and a queue of its own, so a full lane delays no other lane.
/// A peer that sends faster than a rate is read more slowly.
/// </summary>
/// <param name="Channel">One word in lower case.</param>
public sealed record PeerLane(string Channel, int MaxMessageBytes)
{
    /// <summary>The sustained rate. A burst may have as many messages again.</summary>
    public int MessagesPerSecond { get; init; } = 200;

    /// <summary>The number of one peer's messages that the listener handles at once.</summary>
    public int Concurrency { get; init; } = 1;

    /// <summary>
    /// Whether the link repeats a message for a minute, over any transport, so that it arrives once. A peer then gets
    /// one message at a time. One over 64 KiB, or one that finds the queue full, is sent as on any lane.
    /// </summary>
    public bool IsAcknowledged { get; init; }
}

/// <summary>What two nodes tell each other before they open lanes, to find out whether they belong to one network.</summary>
/// <param name="Hello">This node's hello, at most <see cref="MaxBytes"/>.</param>
/// <param name="Refusal">Reads the other node's hello. Returns why that node does not belong here, or null if it does.</param>
public sealed record PeerGreeting(ReadOnlyMemory<byte> Hello, Func<ReadOnlyMemory<byte>, string?> Refusal)
{
    /// <summary>The largest hello.</summary>
    public const int MaxBytes = 1_024;
}
