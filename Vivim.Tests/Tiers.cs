using Xunit.v3;

namespace Vivim.Tests;

/// <summary>The parts of <c>./test.sh system</c> that have xunit tests.</summary>
internal enum SystemPart
{
    Node, Ai, Mcp, Messages, Chat, Cluster, Clients, Web, Release, Transports, Discovery, WebRtc, Work,

    /// <summary>
    /// Tests that give this machine an address. Chromium then fails the requests that wait for a connection, so these
    /// never run beside a browser.
    /// </summary>
    Network,
}

/// <summary>The parts of <c>./test.sh soak</c> that have xunit tests.</summary>
internal enum SoakPart
{
    Actors, Nodes, Scenarios, Crashes, Clusters, Peers, Outages, Floods, Tor, WebRtc, Work, Releases, Histories,
}

/// <summary>
/// Moves a test from the quick tier to the system tier, because it needs a node or another program.
/// On a method, it overrides the <see cref="SoakTestAttribute"/> of the class.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method, AllowMultiple = true)]
internal sealed class SystemTestAttribute(SystemPart part) : Attribute, ITraitAttribute
{
    public SystemPart Part => part;

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Tier", "system"), new("System", $"{part}")];
}

/// <summary>Moves a test from the quick tier to the soak tier, because it takes long.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class SoakTestAttribute(SoakPart part) : Attribute, ITraitAttribute
{
    public SoakPart Part => part;

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Tier", "soak"), new("Soak", $"{part}")];
}
