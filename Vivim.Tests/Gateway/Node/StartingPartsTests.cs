using System.Runtime.CompilerServices;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Gateway.Node;

namespace Vivim.Tests.Gateway.Node;

/// <summary>The order in which parts go through the stages.</summary>
public sealed class StartingPartsTests
{
    [Fact]
    public async Task A_stage_is_over_for_all_parts_before_the_next_and_a_part_that_asks_for_a_past_stage_is_named()
    {
        var ran = new List<string>();
        await using var starting = new StartingParts(TestSettings.CreateContext(TestSettings.Of()));
        await starting.Begin(new Part("a", ran, NodeStage.Stores, NodeStage.Sync), CancellationToken.None);
        await starting.Begin(
            new Part("b", ran, NodeStage.Stores, NodeStage.Cluster, NodeStage.Serve, NodeStage.Sync), CancellationToken.None);

        foreach (var stage in Enum.GetValues<NodeStage>().SkipLast(1)) await starting.Run(stage);

        Assert.Equal(["a Stores", "b Stores", "b Cluster", "a Sync"], ran);
        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => starting.Run(NodeStage.Serve));
        Assert.Equal("the part b waits for the stage Sync after Serve", refused.Message);
    }

    /// <summary>Does nothing but note its stages.</summary>
    internal sealed class Part(string name, List<string> ran, params NodeStage[] stages) : INodePart
    {
        public PartDeclaration Declaration { get; } = new(name);

        public void CheckSettings(SettingsReader settings)
        {
        }

        public async IAsyncEnumerable<NodeStage> Start(PartContext node, [EnumeratorCancellation] CancellationToken cancellation)
        {
            foreach (var stage in stages)
            {
                yield return stage;
                ran.Add($"{name} {stage}");
            }
        }
    }
}
