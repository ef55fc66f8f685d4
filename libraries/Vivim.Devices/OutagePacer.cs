using Vivim.Client;
using Vivim.Devices.Circles;

namespace Vivim.Devices;

/// <summary>Paces the attempts while a node cannot serve, without a limit, and warns once of each outage.</summary>
internal sealed class OutagePacer(TimeProvider clock, Action<string> warn)
{
    private Backoff? backoff;

    /// <summary>Whether the same call may succeed later.</summary>
    public static bool IsPassing(VivimException failure) => !LogWriter.IsFinal(failure);

    /// <summary>Pauses after a failed attempt.</summary>
    public async Task WaitAsync(VivimException failure, CancellationToken cancellation)
    {
        if (backoff is null) warn($"waiting for the node: {failure.Message}");
        backoff ??= new Backoff(clock, TimeSpan.MaxValue);
        await backoff.TryWaitAsync(cancellation, failure.RetryAfter);
    }

    /// <summary>Notes that the node serves again.</summary>
    public void End() => backoff = null;
}
