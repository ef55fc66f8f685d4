namespace Vivim.Tests.Gateway;

/// <summary>Tests that start a node run one after another, beside those of other collections: mostly they wait.</summary>
[CollectionDefinition(Name)]
public sealed class NodeCollection
{
    public const string Name = "nodes";
}

/// <summary>Tests that kill a node or spoil its files run one after another.</summary>
[CollectionDefinition(Name)]
public sealed class BrokenNodeCollection
{
    public const string Name = "broken nodes";
}

/// <summary>Most tests that start several nodes run one after another. A few run among the single nodes, to save time.</summary>
[CollectionDefinition(Name)]
public sealed class ClusterCollection
{
    public const string Name = "clusters";
}
