using Xunit.Abstractions;
using Xunit.Sdk;

namespace Vivim.Tests;

/// <summary>Keeps tests out of <c>./test.sh fast</c>, because they start a process or a server, or run for many seconds.</summary>
[TraitDiscoverer("Vivim.Tests.SlowAttribute+Discoverer", "Vivim.Tests")]
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class SlowAttribute : Attribute, ITraitAttribute
{
    public sealed class Discoverer : ITraitDiscoverer
    {
        public IEnumerable<KeyValuePair<string, string>> GetTraits(IAttributeInfo traitAttribute) => [new("Speed", "Slow")];
    }
}
