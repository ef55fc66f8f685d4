using FsCheck.Xunit;
using Xunit.v3;

namespace Vivim.Tests;

/// <summary>
/// A property test that tries the same cases in every run.
/// <c>./test.sh soak properties</c> sets PROPERTY_SEED, and so tries ten times as many other cases.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SeededPropertyAttribute : PropertyAttribute, ITraitAttribute
{
    private const int SoakFactor = 10;

    // The increment of FsCheck's SplitMix generator. It must be odd, and this is the usual one.
    private const ulong Gamma = 0x9E3779B97F4A7C15;

    public SeededPropertyAttribute(int cases = 100)
    {
        var soakSeed = Environment.GetEnvironmentVariable("PROPERTY_SEED");
        MaxTest = soakSeed is null ? cases : SoakFactor * cases;
        Replay = $"{soakSeed ?? "1"},{Gamma}";
    }

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Kind", "property")];
}
