using Vivim.Actors.Parts;
using Vivim.Gateway.Init;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Gateway;

/// <summary>A node starts without the key of a retired validator, even while that validator is in the set.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Peers)]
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

    [Fact]
    public async Task The_lost_key_of_an_added_validator_is_named_and_keeps_its_number()
    {
        var key = Person.KeyOf("validator 1");
        var genesis = TestChain.GenesisWith(new ChainParameters()) with
        {
            Validators = [new GenesisValidator(Did.OfKey(key.PublicKey).ToString(), 1)],
        };
        await using var node = OperatorNode.Prepare(0, folder, network: null, genesis, [key]);
        var settings = TestSettings.Of(("data", Path.Combine(folder.FullName, "node-0")));
        var (second, third) = (await Add(), await Add());

        Lose(2);
        Assert.EndsWith(second, await Refusal(() => node.Start()), StringComparison.Ordinal);
        await node.Stop();
        var stranger = Did.OfKey(Person.KeyOf("stranger").PublicKey).ToString();
        Assert.EndsWith(second, await Refusal(() => NetworkInit.RetireValidator(settings, stranger)), StringComparison.Ordinal);
        await NetworkInit.RetireValidator(settings, second);

        Lose(3);
        Assert.EndsWith(third, await Refusal(Add), StringComparison.Ordinal);
        await NetworkInit.RetireValidator(settings, third);
        Assert.StartsWith("Validator 4 ", await NetworkInit.AddValidator(settings), StringComparison.Ordinal);

        async Task<string> Add() => (await NetworkInit.AddValidator(settings)).Split(' ')[5].TrimEnd('.');
        void Lose(int number) => File.Delete(Path.Combine(settings.Data, "keys", $"validator-{number}.key"));
    }

    [Fact]
    public async Task A_folder_without_signer_rows_gets_no_validator_and_is_not_created()
    {
        var settings = TestSettings.Of(("data", Path.Combine(folder.FullName, "mistyped")));
        Assert.Contains("has no signer.db", await Refusal(() => NetworkInit.AddValidator(settings)), StringComparison.Ordinal);
        Assert.False(Directory.Exists(settings.Data));
    }

    private static async Task<string> Refusal(Func<Task> act) => (await Assert.ThrowsAsync<StartException>(act)).Message;
}
