namespace Vivim.Tests.Gateway;

/// <summary>Tests that start several nodes run one after another, because two clusters starve each other.</summary>
[CollectionDefinition(Name)]
public sealed class ClusterCollection
{
    public const string Name = "clusters";
}
