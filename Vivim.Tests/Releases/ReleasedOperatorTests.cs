using Vivim.Faults.Network;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Protocol.V1;
using Vivim.Storage.Sqlite;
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

        // The released home refuses a batch, and so gets its messages singly.
        var circle = await bob.CreateCircle(CircleKind.Private);
        await bob.Change(circle, RosterAction.Invite, alice);
        await Eventually.Async(async () =>
        {
            await alice.Sync();
            return alice.Device.History.ListCircles().Any(known => known.Conversation == circle);
        });
        await alice.Change(circle, RosterAction.Join);
        var batches = 0;
        alice.Node.OnBatch = (_, append) =>
        {
            batches++;
            return append();
        };
        await BatchTests.WriteOffline(alice, circle);
        await Eventually.Async(async () =>
            (await alice.Read(circle)).Count > 0 && (await bob.Read(circle)).SequenceEqual(BatchTests.Texts));
        Assert.Equal(1, batches);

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

    /// <summary>Each has half of the power, so no block commits unless both have received it.</summary>
    [ReleaseFact]
    public async Task A_released_validator_gets_whole_blocks_and_compact_ones_after_its_upgrade()
    {
        using NodeFiles currentFiles = new(), releasedFiles = new();
        var founding = new NodeStart(currentFiles) { Settings = "genesis { validators = 2, block-interval = 500ms }" };
        await using (var founder = await NodeProcess.StartAsync(founding with { Assembly = Release.Latest.Gateway }))
        {
            await founder.StopAsync();
        }

        MoveSecondValidator(currentFiles.Data, releasedFiles.Data);
        using var peerKey = SigningKey.Generate();
        peerKey.WriteTo(Path.Combine(currentFiles.Data, "keys", PeerFile.KeyName(null)));
        var address = $"/ip4/127.0.0.1/tcp/{FreePort.Next()}";
        var start = new NodeStart(releasedFiles) { Settings = $"peers.connect = \"{address}/p2p/{PeerId.Of(peerKey.PublicKey)}\"" };
        await using var current = NodeProcess.Launch(new NodeStart(currentFiles) { Settings = $"peers.listen = \"{address}\"" });
        await using var released = await NodeProcess.StartAsync(start with { Assembly = Release.Latest.Gateway });
        await current.ReadyAsync();

        for (var i = 0; i < 3; i++) await Task.WhenAll(current.RegisterPeopleAsync(150), released.RegisterPeopleAsync(150));
        Assert.False(await HasRebuiltBlocks(current));
        var peers = (await new CliProcess(releasedFiles).RunAsync(released, "peers list"))["peers"]!.AsArray();
        Assert.Equal("0", $"{Assert.Single(peers)!["score"]}");

        await released.StopAsync();
        await using var upgraded = await NodeProcess.StartAsync(start);
        await Eventually.Async(async () =>
        {
            await Task.WhenAll(current.RegisterPeopleAsync(150), upgraded.RegisterPeopleAsync(150));
            return await HasRebuiltBlocks(upgraded);
        });

        static async Task<bool> HasRebuiltBlocks(NodeProcess node) =>
            (await MetricNames.ScrapeAsync(node)).ContainsKey("vivim_blocks_compact_total counter");
    }

    /// <summary>Gives another folder the chain, and moves the second validator's key and signer row there.</summary>
    private static void MoveSecondValidator(string from, string to)
    {
        Directory.CreateDirectory(Path.Combine(to, "keys"));
        foreach (var file in Directory.GetFiles(from, "*.db*").Append(Path.Combine(from, "genesis")))
        {
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        }

        File.Copy(Path.Combine(from, "keys", "operator.key"), Path.Combine(to, "keys", "operator.key"));
        File.Move(Path.Combine(from, "keys", "validator-2.key"), Path.Combine(to, "keys", "validator.key"));
        foreach (var folder in new[] { from, to })
        {
            using var key = SigningKey.ReadFrom(Path.Combine(folder, "keys", "validator.key"));
            using var signers = SqliteDatabase.OpenWriter(Path.Combine(folder, "signer.db"));
            using var command = signers.CreateCommand();
            command.CommandText = "DELETE FROM signer WHERE key <> $key";
            command.Parameters.AddWithValue("$key", key.PublicKey.Bytes.ToArray());
            Assert.Equal(1, command.ExecuteNonQuery());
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
