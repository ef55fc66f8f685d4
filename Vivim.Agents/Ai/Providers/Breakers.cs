using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Providers;

/// <summary>
/// A node's circuit breakers, by name. A breaker opens after five failures in a row, or for as long as a provider asks by Retry-After.
/// When its rest is over, it lets one call a second through until one succeeds. Thread-safe.
/// </summary>
[Deterministic]
internal sealed class Breakers
{
    private const int FailuresToOpen = 5, MaxNames = 10_000;
    private const long RestMs = 30_000, LongestRestMs = 3_600_000, ProbeMs = 1_000;

    private readonly Lock gate = new();
    private readonly Dictionary<string, (int Failures, long RestsUntilMs, CallRefusedException Cause)> failing = [];

    /// <summary>The last failure, with the time that the rest still takes. Null if the breaker is not resting.</summary>
    public CallRefusedException? Resting(string name, long nowMs)
    {
        lock (gate)
        {
            return failing.TryGetValue(name, out var state) && nowMs < state.RestsUntilMs
                ? state.Cause.Reason.Because(state.Cause.Message, retryAfter: TimeSpan.FromMilliseconds(state.RestsUntilMs - nowMs))
                : null;
        }
    }

    /// <summary>As <see cref="Resting"/>, for any breaker whose name begins with a text.</summary>
    public CallRefusedException? RestingUnder(string prefix, long nowMs)
    {
        lock (gate)
        {
            return failing.Keys.Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
                .Select(name => Resting(name, nowMs)).FirstOrDefault(resting => resting is not null);
        }
    }

    /// <summary>As <see cref="Resting"/>, for a call that is about to begin.</summary>
    public CallRefusedException? Pass(string name, long nowMs)
    {
        lock (gate)
        {
            if (Resting(name, nowMs) is { } resting) return resting;
            if (failing.TryGetValue(name, out var state) && state.Failures >= FailuresToOpen)
                failing[name] = state with { RestsUntilMs = nowMs + ProbeMs };
            return null;
        }
    }

    public void Succeeded(string name)
    {
        lock (gate) failing.Remove(name);
    }

    public void Failed(string name, CallRefusedException cause, long nowMs)
    {
        lock (gate)
        {
            // Callers choose the models, and so some of the names.
            if (failing.Count >= MaxNames) failing.Clear();
            var failures = failing.GetValueOrDefault(name).Failures + 1;
            var askedMs = Math.Min(LongestRestMs, (cause.RetryAfter?.Ticks ?? 0) / TimeSpan.TicksPerMillisecond);
            // Every temporary reason asks for a second. One failure must not keep all other calls out for that.
            var isAsked = cause.Reason == ErrorReason.ProviderRateLimited || askedMs > ProbeMs;
            failing[name] = (failures, nowMs + Math.Max(isAsked ? askedMs : 0, failures >= FailuresToOpen ? RestMs : 0), cause);
        }
    }
}
