using System.Net.NetworkInformation;

namespace Vivim.Faults.Network;

/// <summary>Finds ports for servers that must know their port before they start, or that restart on it.</summary>
/// <remarks>The ports lie below 32,768. The system gives higher ones to any new socket, so it could take one away.</remarks>
public static class FreePort
{
    private const int First = 20_000, Count = 12_000;

    private static int taken = Random.Shared.Next(Count);

    /// <summary>A port that nobody listens on, and that no other caller in this process has received.</summary>
    public static int Next()
    {
        var busy = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(listener => listener.Port).ToHashSet();
        return Enumerable.Range(0, Count).Select(_ => First + (Interlocked.Increment(ref taken) % Count))
            .First(port => !busy.Contains(port));
    }
}
