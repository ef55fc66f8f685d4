using Vivim.Actors.Parts;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Gateway;

/// <summary>A node that never had a validator follows the chain. A node that has lost a validator's key must not pass for one.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Peers)]
public sealed class NodeWithoutValidatorTests : IAsyncLifetime
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-operators-");
    private readonly SigningKey[] keys = [Person.KeyOf("operator 0"), Person.KeyOf("operator 1")];
    private readonly PeerNetwork network = new(seed: 1);
    private readonly GenesisFile genesis;
    private readonly OperatorNode validating;

    public NodeWithoutValidatorTests()
    {
        genesis = TestChain.GenesisWith(new ChainParameters { BlockIntervalMs = 250, EmptyBlockIntervalMs = 250 }) with
        {
            Validators = [.. keys.Select(key => new GenesisValidator(Did.OfKey(key.PublicKey).ToString(), 1))],
        };
        validating = OperatorNode.Prepare(0, folder, network, genesis, keys);
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await validating.DisposeAsync();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_node_with_only_a_genesis_makes_its_operator_key_and_follows()
    {
        var data = folder.CreateSubdirectory("follower");
        await File.WriteAllBytesAsync(Path.Combine(data.FullName, "genesis"), genesis.ToJson());
        await using var follower = new OperatorNode(1, data, network);

        await Task.WhenAll(validating.Start(), follower.Start());
        var height = (await follower.Reaches(3)).Height;

        await validating.Reaches(height);
        Assert.Equal(validating.Chain.Read(height)!.Block, follower.Chain.Read(height)!.Block);
        Assert.True(File.Exists(Path.Combine(data.FullName, "keys", "operator.key")));
        Assert.Empty(data.GetFiles("validator*", SearchOption.AllDirectories));
    }

    [Theory]
    [InlineData("validator.key", "validator.key")]
    [InlineData("validator-2.key", "validator-2.key")]
    [InlineData("*.key", "validator.key")]
    [InlineData("validator.key signer.db", "validator.key")]
    public async Task A_node_that_has_lost_a_validators_key_refuses_to_start(string lost, string named)
    {
        foreach (var file in lost.Split(' ').SelectMany(pattern => folder.GetFiles(pattern, SearchOption.AllDirectories))) file.Delete();

        var refusal = await Assert.ThrowsAsync<StartException>(() => validating.Start());

        Assert.Contains($"{named} is missing: put it back", refusal.Message, StringComparison.Ordinal);
    }
}
