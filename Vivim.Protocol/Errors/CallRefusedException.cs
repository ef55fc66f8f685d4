namespace Vivim.Protocol.Errors;

/// <summary>
/// The node refuses a call. Any part may throw this exception, and each interface of the gateway reports it in its own format.
/// </summary>
public sealed class CallRefusedException(ErrorReason reason, string message, TimeSpan? retryAfter) : Exception(message)
{
    /// <summary>The machine-readable reason.</summary>
    public ErrorReason Reason { get; } = reason;

    /// <summary>How long the caller should wait before retrying, or null if unknown.</summary>
    public TimeSpan? RetryAfter { get; } = retryAfter;
}
