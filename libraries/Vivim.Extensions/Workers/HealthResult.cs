namespace Vivim.Extensions;

/// <summary>A worker's health. The numbers are on the wire.</summary>
public enum HealthStatus
{
    /// <summary>Not probed yet.</summary>
    Unknown = 0,

    /// <summary>The worker does its work.</summary>
    Healthy = 1,

    /// <summary>The worker is working, but impaired.</summary>
    Degraded = 2,

    /// <summary>The worker cannot do its work.</summary>
    Unhealthy = 3,
}

/// <summary>What a probe has found.</summary>
/// <param name="Message">A human-readable description.</param>
public sealed record HealthResult(HealthStatus Status, string Message)
{
    /// <summary>The figures by which agents judge the worker, and their own acts on it.</summary>
    public IReadOnlyList<Sign> Signs { get; init; } = [];
}
