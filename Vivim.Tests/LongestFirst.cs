using Xunit.Abstractions;

[assembly: TestCollectionOrderer("Vivim.Tests.LongestFirst", "Vivim.Tests")]

namespace Vivim.Tests;

/// <summary>Starts the collections of many classes first. They take minutes, and single classes run while they wait.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) =>
        testCollections.OrderBy(collection => collection.CollectionDefinition is null);
}
