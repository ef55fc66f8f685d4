using System.Net;
using Vivim.Client;
using Vivim.Faults.Network;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Releases;

/// <summary>The bootstrap peer and one operator run the latest release, and so answer no search for an operator.</summary>
[SoakTest(SoakPart.Releases)]
public sealed class MixedNetworkTests
{
    [ReleaseFact]
    public async Task A_released_operator_is_found_and_a_late_one_gets_its_post_after_it_has_gone()
    {
        using var folder = new TemporaryFolder();
        using NodeFiles hubFiles = new(), releasedFiles = new(), currentFiles = new(), lateFiles = new();
        await using var hub = await NodeProcess.StartAsync(new NodeStart(hubFiles)
        {
            Assembly = Release.Latest.Gateway,
            Settings = $"genesis.block-interval = 250ms, peers.relay.serve = true, {Listen()}",
        });
        var address = (await new CliProcess(hubFiles).RunAsync(hub, "peers list"))["ownAddresses"]![0];
        var joining = $"peers.bootstrap = \"{address}\", peers.discovery.degree = 1";
        await using var released = await NodeProcess.StartAsync(
            Prepare(releasedFiles, $"peers.connect = \"{address}\", {Listen()}") with { Assembly = Release.Latest.Gateway });
        using var bob = await Resident.Register(released.Grpc, released.Http, folder);
        await using var current = await NodeProcess.StartAsync(Prepare(currentFiles, joining));
        using var alice = await Resident.Register(current.Grpc, current.Http, folder);
        var cli = new CliProcess(currentFiles);
        await Eventually.ValueAsync(
            () => cli.RunAsync(current, "peers list"),
            list => list["peers"]!.AsArray().Count == 1,
            list => $"the first lookup's link stays: {list}",
            TimeSpan.FromMinutes(2));

        await alice.Send(bob.Name, "hello");
        await bob.Receives(alice.Name, "hello");
        var circle = await bob.Device.CreateCircle(Vivim.Protocol.V1.CircleKind.Private);
        await bob.Device.Change(circle, Vivim.Protocol.V1.RosterAction.Invite, alice.Device);
        await alice.Join(circle);
        await alice.Send(circle, "joined");
        await bob.Receives(circle, "joined");
        var post = await bob.Post("before the lights went out");
        await alice.Finds(post);
        Assert.Equal(HttpStatusCode.OK, await alice.View(post));
        var seen = (await new CliProcess(releasedFiles).RunAsync(released, "peers list"))["peers"]!.AsArray();
        Assert.All(seen, peer => Assert.Equal("0", $"{peer!["score"]}"));

        await released.KillAsync();
        await using var late = await NodeProcess.StartAsync(Prepare(lateFiles, joining));
        using var carol = await Resident.Register(late.Grpc, late.Http, folder);
        await carol.Finds(post);
        Assert.Equal(HttpStatusCode.OK, await carol.View(post));

        NodeStart Prepare(NodeFiles files, string settings)
        {
            Resident.PrepareFollower(hubFiles.Data, files.Data);
            return new NodeStart(files) { Settings = settings };
        }
    }

    private static string Listen() => $"peers.listen = \"/ip4/127.0.0.1/tcp/{FreePort.Next()}\"";
}
