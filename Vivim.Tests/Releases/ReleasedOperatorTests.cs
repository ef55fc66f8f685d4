using Vivim.Faults.Network;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;
using Vivim.Tests.Messaging;

namespace Vivim.Tests.Releases;

/// <summary>Alice is at an operator with this build, and Bob at one with the latest release.</summary>
[SoakTest(SoakPart.Releases)]
public sealed class ReleasedOperatorTests
{
    [ReleaseFact]
    public async Task Messages_cross_to_a_released_operator_and_their_receipts_follow_its_upgrade()
    {
        using var folder = new TemporaryFolder();
        using NodeFiles currentFiles = new(), releasedFiles = new();
        // The release founds the chain, because it lacks the newest rules.
        var founding = new NodeStart(currentFiles) { Settings = "genesis.block-interval = 250ms" };
        await using (var founder = await NodeProcess.StartAsync(founding with { Assembly = Release.Latest.Gateway }))
        {
            await founder.StopAsync();
        }

        await using var current = await NodeProcess.StartAsync(new NodeStart(currentFiles)
        {
            Settings = $"genesis.block-interval = 250ms, peers.listen = \"/ip4/127.0.0.1/tcp/{FreePort.Next()}\"",
        });
        var address = (await new CliProcess(currentFiles).RunAsync(current, "peers list"))["ownAddresses"]![0];
        Directory.CreateDirectory(Path.Combine(releasedFiles.Data, "keys"));
        File.Copy(Path.Combine(currentFiles.Data, "genesis"), Path.Combine(releasedFiles.Data, "genesis"));
        using var operatorKey = SigningKey.Generate();
        operatorKey.WriteTo(Path.Combine(releasedFiles.Data, "keys", "operator.key"));
        var start = new NodeStart(releasedFiles) { Settings = $"peers.connect = \"{address}\"" };
        await using var released = await NodeProcess.StartAsync(start with { Assembly = Release.Latest.Gateway });
        using var alice = await TestDevice.Register(current.Client, folder);
        using var bob = await TestDevice.Register(current.Client, folder);
        await Eventually.Async(async () => (await released.Client.GetIdentityAsync(bob.Did)).Found);
        await bob.Open(released.Client);

        // Each of Alice's receipts would cost her operator a quarter of its score, if it came as a malformed push.
        List<string> texts = [(await alice.Send(bob, "hello")).Content.Text];
        for (var i = 0; i < 6; i++)
        {
            await Eventually.Async(async () => (await bob.Read(alice)).SequenceEqual(texts));
            texts.Add((await bob.Send(alice, $"answer {i}")).Content.Text);
            await Eventually.Async(async () => (await alice.Read(bob)).SequenceEqual(texts));
        }

        Assert.All([alice, bob], device => Assert.Equal([DeliveryState.Sent], ListStates(device)));
        await released.StopAsync();
        await using var upgraded = await NodeProcess.StartAsync(start);
        await bob.Open(upgraded.Client);

        foreach (var device in new[] { bob, alice })
        {
            await Eventually.Async(async () =>
            {
                await device.Sync();
                return ListStates(device) is [DeliveryState.Delivered];
            });
        }
    }

    private static List<DeliveryState> ListStates(TestDevice device) =>
    [
        .. device.Device.History.ListCircles()
            .SelectMany(known => device.Device.History.List(new() { Conversation = known.Conversation }))
            .Where(message => message.Delivery is not null)
            .Select(message => message.Delivery.State)
            .Distinct(),
    ];
}
