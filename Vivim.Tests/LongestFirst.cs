using Xunit.Abstractions;

[assembly: TestCollectionOrderer("Vivim.Tests.LongestFirst", "Vivim.Tests")]

namespace Vivim.Tests;

/// <summary>Starts the collections that take minutes first, so that none of them runs alone at the end.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly string[] LongClasses = [nameof(Simulator.SimulationTests), nameof(Cli.HostileNodeTests)];

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderByDescending(collection => collection.CollectionDefinition is not null
            || LongClasses.Any(name => collection.DisplayName.EndsWith(name, StringComparison.Ordinal)));
}
