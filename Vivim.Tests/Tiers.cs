using Xunit.Abstractions;
using Xunit.Sdk;

namespace Vivim.Tests;

/// <summary>The parts of <c>./test.sh system</c> that have xunit tests.</summary>
internal enum SystemPart
{
    Node, Ai, Mcp, Messages, Chat, Cluster, Clients, Web, Release, Transports, Discovery, WebRtc, Work,
}

/// <summary>The parts of <c>./test.sh soak</c> that have xunit tests.</summary>
internal enum SoakPart { Actors, Nodes, Crashes, Clusters, Outages, Floods, Tor, WebRtc, Work, Releases, Histories }

/// <summary>
/// Moves a test from the quick tier to the system tier, because it needs a node or another program.
/// On a method, it overrides the <see cref="SoakTestAttribute"/> of the class.
/// </summary>
[TraitDiscoverer("Vivim.Tests.TierDiscoverer", "Vivim.Tests")]
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method, AllowMultiple = true)]
internal sealed class SystemTestAttribute(SystemPart part) : Attribute, ITraitAttribute
{
    public SystemPart Part => part;
}

/// <summary>Moves a test from the quick tier to the soak tier, because it takes long.</summary>
[TraitDiscoverer("Vivim.Tests.TierDiscoverer", "Vivim.Tests")]
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class SoakTestAttribute(SoakPart part) : Attribute, ITraitAttribute
{
    public SoakPart Part => part;
}

/// <summary>Turns the attributes into the traits by which test.sh filters.</summary>
internal sealed class TierDiscoverer : ITraitDiscoverer
{
    public IEnumerable<KeyValuePair<string, string>> GetTraits(IAttributeInfo traitAttribute) =>
        ((IReflectionAttributeInfo)traitAttribute).Attribute switch
        {
            SystemTestAttribute system => [new("Tier", "system"), new("System", $"{system.Part}")],
            SoakTestAttribute soak => [new("Tier", "soak"), new("Soak", $"{soak.Part}")],
            SeededPropertyAttribute => [new("Kind", "property")],
            _ => [],
        };
}
