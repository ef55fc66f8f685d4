using Vivim.Client;
using Vivim.Faults.Cluster;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Benchmarks.Drills;

/// <summary>The faults of links, and those that several operators see.</summary>
internal static class NetworkDrills
{
    private const string Spam = "Claim your free prize now, only today and only for you, at https://prize.example/win";

    public static IEnumerable<Drill> All =>
    [
        new("cut link in a long back-off", "cut off from peer.*although it dials it", CutLink) { Prepare = AddPeer },
        new("wrongly banned peer", "by an automatic ban", ProvokeBan) { Prepare = AddPeer },
        new("lagging node", "slots behind|cut off from peer", FreezeNode)
        {
            Operators = Operators.Four,
            Prepare = stage => stage.BackOff("p2pconnect"),
        },
        new("silent validator elsewhere", "another operator's validator.*75 % of the power.*validators propose", KillValidator)
        {
            Operators = Operators.Four,
        },
        new("flood of spam across two operators", "a wave of spam.*% of the power", Flood)
        {
            Operators = Operators.Four,
            Prepare = stage =>
            {
                stage.Set("agents.moderation.autostart", stage.HasAgents ? "on" : "off");
                return Task.CompletedTask;
            },
        },
    ];

    private static Task<bool> IsLinked(DrillStage stage) => Task.FromResult(stage.Peer!.Transport.Connections.Count > 0);

    private static async Task AddPeer(DrillStage stage)
    {
        var peer = stage.Own(new TransportPeer());
        stage.Peer = peer;

        // The node's own hello, sent back, is that of a node of its network.
        peer.Transport.Handle("/vivim/hello/1", 1, (stream, cancellation) => stream.CopyToAsync(stream, cancellation));
        stage.Set("peers.connect", $"\"{await peer.Start("/ip4/127.0.0.1/tcp/0")}\"");
        await stage.BackOff("p2pconnect");
    }

    private static async Task<Func<Task<bool>>> CutLink(DrillStage stage)
    {
        await DrillStage.Await(() => IsLinked(stage), "the node dials its peer");
        await Task.Delay(TimeSpan.FromSeconds(2));
        await stage.Peer!.Transport.Connections[0].Close("the cable is pulled");
        await DrillStage.Await(async () => !await IsLinked(stage), "the link is cut");
        return () => IsLinked(stage);
    }

    /// <summary>The peer has a passing defect, and sends broken gossip until the node bans it.</summary>
    private static async Task<Func<Task<bool>>> ProvokeBan(DrillStage stage)
    {
        await DrillStage.Await(() => IsLinked(stage), "the node dials its peer");
        await Task.Delay(TimeSpan.FromSeconds(2));
        var connection = stage.Peer!.Transport.Connections[0];
        await DrillStage.Await(
            async () =>
            {
                await SendBrokenGossip().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return !await IsLinked(stage);
            },
            "the node bans its peer");
        return () => IsLinked(stage);

        async Task SendBrokenGossip()
        {
            await using var stream = await connection.OpenStream("/meshsub/1.1.0", default);
            await stream.WriteAsync(new byte[] { 3, 0xff, 0xff, 0xff });
            await stream.FlushAsync();
            await Task.Delay(200);
        }
    }

    /// <summary>A machine is suspended for a minute, while the others go on and lose their links to it.</summary>
    private static async Task<Func<Task<bool>>> FreezeNode(DrillStage stage)
    {
        await stage.StartPosting();
        var lagging = stage.Network[4];
        await lagging.FreezeAsync();
        await Task.Delay(TimeSpan.FromMinutes(1));
        var height = (await stage.Node.Client.GetStatusAsync()).Height;
        await lagging.ThawAsync();
        return async () => (await lagging.Client.GetStatusAsync()).Height >= height;
    }

    private static async Task<Func<Task<bool>>> KillValidator(DrillStage stage)
    {
        await stage.StartPosting();
        await stage.Network[4].KillForGoodAsync();
        var silent = $"{Did.OfKey(stage.Network.ValidatorOf(4))}";
        return async () => (await stage.Node.Client.ListValidatorsAsync()).Validators.All(one => one.Validator != silent);
    }

    private static async Task<Func<Task<bool>>> Flood(DrillStage stage)
    {
        await stage.Register(stage.Node);
        var spammers = await Task.WhenAll(Enumerable.Range(0, 8).Select(i => stage.Register(stage.Network[1 + (i % 2)])));
        var posts = await Task.WhenAll(spammers.Select(spammer => spammer.PostAsync(new Draft(Spam))));
        var feeds = stage.Node.Client.Feeds(stage.GetKey(stage.Node));
        await DrillStage.Await(async () => await CountShown() == posts.Length, "the spam shows");
        return async () => await CountShown() == 0;

        async Task<int> CountShown() => (await feeds.ListAsync(FeedKind.Public)).Posts.Count;
    }
}
