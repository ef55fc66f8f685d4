using Vivim.Client;
using Vivim.Protocol.Keys;
using Vivim.Tests.Cli;

namespace Vivim.Tests.Gateway;

/// <summary>What must still work while a node with the default interval makes blocks as fast as it may.</summary>
[SystemTest(SystemPart.Node)]
public sealed class BusyChainTests
{
    private const int Followers = 120;

    [Fact]
    public async Task A_newcomer_pays_for_a_registration_proves_a_long_list_and_verifies_the_chain()
    {
        using var files = new NodeFiles();
        await using var node = await NodeProcess.StartAsync(new NodeStart(files) { Settings = "genesis.registration-work-bits = 14" });
        var client = node.Client;
        var people = Enumerable.Range(0, Followers + 1).Select(i => client.As(Person.KeyOf($"person {i}"))).ToList();
        foreach (var some in people.Chunk(16)) await Task.WhenAll(some.Select(person => person.RegisterAsync()));
        var star = people[0];
        foreach (var some in people[1..].Chunk(16)) await Task.WhenAll(some.Select(person => person.FollowAsync(star.Did)));
        var genesis = await client.GetGenesisAsync();
        var before = await client.GetStatusAsync();
        using var done = new CancellationTokenSource();
        var load = Task.WhenAll(people[1..5].Select(async person =>
        {
            while (!done.IsCancellationRequested) await person.PostAsync(new Draft("busy"));
        }));

        try
        {
            using var key = SigningKey.Generate();
            await client.As(key).RegisterAsync();
            var proven = await client.ProveFollowersAsync(star.Did, genesis);
            var verified = await new CliProcess(files).RunAsync(node, "chain verify --genesis @data/genesis");

            Assert.Equal(Followers, proven.Neighbors.Count);
            Assert.True((bool)verified["matches"]!);
        }
        finally
        {
            await done.CancelAsync();
            await load;
        }

        var after = await client.GetStatusAsync();
        Assert.True(after.Height - before.Height > after.Slot - before.Slot, "the chain has made several blocks in a slot");
    }
}
