namespace Vivim.Protocol.Errors;

/// <summary>A call is not served. Any part may throw this; each face of the gateway tells it to its caller in its own form.</summary>
public sealed class CallRefusedException(ErrorReason reason, string message, TimeSpan? retryAfter) : Exception(message)
{
    /// <summary>What a program acts on.</summary>
    public ErrorReason Reason { get; } = reason;

    /// <summary>When another try is worth it; null where nobody knows.</summary>
    public TimeSpan? RetryAfter { get; } = retryAfter;
}
