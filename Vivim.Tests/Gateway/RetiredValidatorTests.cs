using Vivim.Actors.Parts;
using Vivim.Gateway.Init;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Gateway;

/// <summary>A node starts without the key of a retired validator, even while that validator is in the set.</summary>
[Collection(ClusterCollection.Name)]
[Slow]
public sealed class RetiredValidatorTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-retired-");

    public void Dispose() => folder.Delete(recursive: true);

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public async Task A_lost_key_stops_the_node_until_its_validator_is_retired(int number)
    {
        var keys = Enumerable.Range(1, 4).Select(n => Person.KeyOf($"validator {n}")).ToList();
        var genesis = TestChain.GenesisWith(new ChainParameters { BlockIntervalMs = 250, EmptyBlockIntervalMs = 250 }) with
        {
            Validators = [.. keys.Select(key => new GenesisValidator(Did.OfKey(key.PublicKey).ToString(), 1))],
        };
        await using var node = OperatorNode.Prepare(0, folder, network: null, genesis, keys);
        var (data, lost) = (Path.Combine(folder.FullName, "node-0"), Did.OfKey(keys[number - 1].PublicKey).ToString());
        File.Delete(Path.Combine(data, "keys", $"validator-{number}.key"));

        var refusal = await Assert.ThrowsAsync<StartException>(() => node.Start());
        Assert.EndsWith($"init --retire-validator {lost}", refusal.Message, StringComparison.Ordinal);
        await node.Stop();

        var said = await NetworkInit.RetireValidator(TestSettings.Of(("data", data)), lost);
        Assert.Contains($"validator-{number}.retired", said, StringComparison.Ordinal);
        var stranger = Did.OfKey(Person.KeyOf("stranger").PublicKey).ToString();
        refusal = await Assert.ThrowsAsync<StartException>(() => NetworkInit.RetireValidator(TestSettings.Of(("data", data)), stranger));
        Assert.Contains($"this operator's validators are: {lost}", refusal.Message, StringComparison.Ordinal);
        Assert.StartsWith("Validator 5 ", await NetworkInit.AddValidator(TestSettings.Of(("data", data))), StringComparison.Ordinal);
        await node.Start();
        await node.Reaches(2);
        await node.Stop();

        File.Copy(Path.Combine(data, "keys", "validator.key"), Path.Combine(data, "keys", $"validator-{number}.key"));
        refusal = await Assert.ThrowsAsync<StartException>(() => node.Start());
        Assert.Contains("would hide the key of another validator", refusal.Message, StringComparison.Ordinal);
    }
}
