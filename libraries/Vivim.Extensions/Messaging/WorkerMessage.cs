namespace Vivim.Extensions;

/// <summary>Determines the order in which a worker handles queued messages.</summary>
public enum MessagePriority
{
    /// <summary>Handled first.</summary>
    High,

    /// <summary>The usual priority.</summary>
    Normal,

    /// <summary>Handled last.</summary>
    Low,
}

/// <summary>
/// A message from one worker to one or more others.
/// Delivery is at most once: a dying node, a restarting worker or a full inbox loses the message.
/// Use a durable task for work that must not be lost.
/// </summary>
/// <param name="Id">A unique message id.</param>
/// <param name="From">The sender's worker id.</param>
/// <param name="To">A worker id, or <see cref="Everyone"/>.</param>
/// <param name="Type">The name by which the receiver recognises the payload.</param>
/// <param name="Payload">At most <see cref="MaxPayload"/> bytes.</param>
/// <param name="TimeToLive">
/// How long the message stays valid, counted from its arrival at the receiver.
/// Node clocks differ, so <paramref name="Timestamp"/> does not affect expiry.
/// </param>
/// <param name="CorrelationId">In an answer, the id of the request.</param>
/// <param name="Timestamp">When it was sent, by the sender's clock.</param>
public sealed record WorkerMessage(
    string Id,
    string From,
    string To,
    string Type,
    ReadOnlyMemory<byte> Payload,
    MessagePriority Priority,
    TimeSpan TimeToLive,
    string? CorrelationId,
    DateTimeOffset Timestamp)
{
    /// <summary>The recipient of a message addressed to many workers.</summary>
    public const string Everyone = "*";

    /// <summary>The maximum payload size, in bytes.</summary>
    public const int MaxPayload = 64 << 10;

    private const int MaxName = 128;

    private static readonly TimeSpan MaxTimeToLive = TimeSpan.FromHours(1);

    /// <summary>The bytes that the message counts against an inbox's limit.</summary>
    internal int Size => Payload.Length + 256;

    /// <summary>Returns a sentence that names the invalid field, or null if the message can be sent.</summary>
    public string? Problem() =>
        !IsName(Id) ? $"id must have 1 to {MaxName} characters"
        : !IsName(From) ? $"from must be a worker's id of 1 to {MaxName} characters"
        : !IsName(To) ? $"to must be a worker's id of 1 to {MaxName} characters, or {Everyone}"
        : !IsName(Type) ? $"type must have 1 to {MaxName} characters"
        : Payload.Length > MaxPayload ? $"payload has {Payload.Length} bytes, at most {MaxPayload} are allowed"
        : !Enum.IsDefined(Priority) ? "priority must be high, normal or low"
        : TimeToLive <= TimeSpan.Zero
            || TimeToLive > MaxTimeToLive ? $"ttl must be more than 0 and at most {MaxTimeToLive.TotalMilliseconds:F0} ms"
        : CorrelationId is { Length: 0 or > MaxName } ? $"correlationId must have 1 to {MaxName} characters"
        : null;

    private static bool IsName(string text) => text.Length is > 0 and <= MaxName;
}

/// <summary>Why a worker has not answered a request.</summary>
public enum RequestFailure
{
    /// <summary>No worker with this id is running.</summary>
    Absent,

    /// <summary>The worker's inbox is full. Retry later.</summary>
    InboxFull,

    /// <summary>The request expired while it waited in the inbox.</summary>
    Expired,

    /// <summary>The worker stopped before it answered. How much of the request it handled is unknown.</summary>
    Died,

    /// <summary>The worker did not answer in time. The outcome is unknown.</summary>
    TimedOut,

    /// <summary>The worker's handler failed. The error message gives the reason.</summary>
    Failed,

    /// <summary>This node has too many pending requests. Retry later.</summary>
    Busy,
}

/// <summary>A request was not answered.</summary>
public sealed class WorkerRequestException(RequestFailure failure, string message) : Exception(message)
{
    /// <summary>Why it was not.</summary>
    public RequestFailure Failure { get; } = failure;
}
