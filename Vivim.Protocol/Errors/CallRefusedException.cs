namespace Vivim.Protocol.Errors;

/// <summary>
/// The node refuses a call. Any part may throw this exception, and each interface of the gateway reports it in its own format.
/// </summary>
public sealed class CallRefusedException(ErrorReason reason, string message, ErrorMetadata metadata, TimeSpan? retryAfter)
    : Exception(message)
{
    /// <summary>The machine-readable reason.</summary>
    public ErrorReason Reason { get; } = reason;

    /// <summary>The values that the reason comes with.</summary>
    public ErrorMetadata Metadata { get; } = metadata;

    /// <summary>How long the caller should wait before retrying, or null if waiting does not help.</summary>
    public TimeSpan? RetryAfter { get; } = retryAfter;
}
