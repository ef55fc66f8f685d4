using System.Text.Json;
using Vivim.Faults.Peers;
using Vivim.Sync.Ranges;

namespace Vivim.Tests.Sync;

/// <summary>The negentropy of nostr-tools only initiates. So it reads our answers, and we read its first frames.</summary>
[SystemTest(SystemPart.Clients)]
public sealed class NostrToolsTests
{
    [Theory]
    [InlineData(0, 1, 1)]
    [InlineData(20, 3, 7)]
    [InlineData(20_000, 997, 1_201)]
    [InlineData(20_000, 1, 50)]
    [InlineData(20_000, 7, 11)]
    public async Task It_finds_the_differences_to_our_set(int count, int theyLackEvery, int weLackEvery)
    {
        Need.NodeJs();
        var theyLack = Enumerable.Range(0, count).Where(n => n % theyLackEvery == 0).ToList();
        var weLack = Enumerable.Range(0, count).Where(n => n % weLackEvery == 1).ToList();
        var ours = RangeSet.Of(Enumerable.Range(0, count).Except(weLack).Select(NegentropyTests.Item));
        using var nostr = new PeerProcess(Interop.Node, Repository.PathOfScript("interop", "negentropy.mjs"));
        await nostr.Ask("load", new { count, without = theyLack });

        HashSet<string> have = [];
        HashSet<string> need = [];
        var step = await nostr.Ask("initiate");
        var theirs = RangeSet.Of(Enumerable.Range(0, count).Except(theyLack).Select(NegentropyTests.Item));
        Assert.Null(NegentropyCore.Continue(
            theirs, Convert.FromHexString(step.GetProperty("frame").GetString()!), new Differences()));
        while (step.GetProperty("frame").GetString() is { } frame)
        {
            var answer = NegentropyCore.Answer(ours, Convert.FromHexString(frame));
            step = await nostr.Ask("reconcile", new { frame = Convert.ToHexStringLower(answer) });
            have.UnionWith(step.GetProperty("have").Deserialize<string[]>()!);
            need.UnionWith(step.GetProperty("need").Deserialize<string[]>()!);
        }

        Assert.True(have.SetEquals(weLack.Except(theyLack).Select(n => $"{NegentropyTests.Item(n).Id}")));
        Assert.True(need.SetEquals(theyLack.Except(weLack).Select(n => $"{NegentropyTests.Item(n).Id}")));
    }
}
