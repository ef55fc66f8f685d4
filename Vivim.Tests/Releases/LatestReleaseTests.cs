using Vivim.Faults.Network;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Protocol.V1;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Cli;
using Vivim.Tests.Gateway;
using Vivim.Tests.Social.Messaging;

namespace Vivim.Tests.Releases;

/// <summary>Operators and people upgrade at their own times, so this build works beside the latest release's programs.</summary>
[SoakTest(SoakPart.Releases)]
public sealed class LatestReleaseTests
{
    public LatestReleaseTests() => LatestRelease.Require();

    /// <summary>Each has half of the power, so no block commits unless both have received it.</summary>
    [Fact]
    public async Task A_released_operator_shares_large_blocks_messages_and_receipts()
    {
        using var folder = new TemporaryFolder();
        using var currentFiles = new NodeFiles();
        using var releasedFiles = new NodeFiles();
        var founding = new NodeStart(currentFiles) { Settings = "genesis { validators = 2, block-interval = 500ms }" };
        await using (var founder = await NodeProcess.StartAsync(founding with { Assembly = LatestRelease.Gateway }))
        {
            await founder.StopAsync();
        }

        MoveSecondValidator(currentFiles.Data, releasedFiles.Data);
        using var peerKey = SigningKey.Generate();
        peerKey.WriteTo(Path.Combine(currentFiles.Data, "keys", PeerFile.KeyName(null)));
        var address = $"/ip4/127.0.0.1/tcp/{FreePort.Next()}";
        await using var current = NodeProcess.Launch(founding with { Settings = $"peers.listen = \"{address}\"" });
        await using var released = await NodeProcess.StartAsync(new NodeStart(releasedFiles)
        {
            Assembly = LatestRelease.Gateway,
            Settings = $"peers.connect = \"{address}/p2p/{PeerId.Of(peerKey.PublicKey)}\"",
        });
        await current.ReadyAsync();
        await Eventually.Async(async () =>
        {
            await Task.WhenAll(current.RegisterPeopleAsync(150), released.RegisterPeopleAsync(150));
            return (await MetricNames.ScrapeAsync(released)).ContainsKey("vivim_blocks_compact_total counter");
        });

        using var alice = await TestDevice.Register(current.Client, folder);
        using var bob = await TestDevice.Register(released.Client, folder);
        await bob.Sync();
        await Eventually.Async(async () => (await current.Client.GetIdentityAsync(bob.Did)).Endpoints.Count > 0);
        await alice.Send(bob, "hello");
        await Eventually.Async(async () => await bob.Read(alice) is ["hello"]);
        await bob.Send(alice, "answer");
        await Eventually.Async(async () =>
        {
            await alice.Sync();
            await bob.Sync();
            return ListStates(alice) is [DeliveryState.Delivered] && ListStates(bob) is [DeliveryState.Delivered];
        });

        foreach (var (files, node) in new[] { (currentFiles, current), (releasedFiles, released) })
        {
            var peers = (await new CliProcess(files).RunAsync(node, "peers list"))["peers"]!.AsArray();
            Assert.Equal("0", $"{Assert.Single(peers)!["score"]}");
        }
    }

    [Fact]
    public async Task The_released_command_line_compacts_logs_that_two_devices_have_written()
    {
        using var files = new NodeFiles();
        await using var node = await NodeProcess.StartAsync(files, "genesis.block-interval = 250ms");
        var current = new CliProcess(files);
        var released = new CliProcess(files) { Program = ["dotnet", LatestRelease.Cli] };
        await RunAsync(released, "key new ann", "id register --key ann");
        var request = (await current.RunAsync(node, "device add phone --for ann"))["request"];
        var approval = $"device approve phone {request} --allow message --key ann";
        // It would put the device's name on the chain.
        Assert.Contains("upgrade this program to 0.3.0", await released.FailAsync(node, approval), StringComparison.Ordinal);
        await RunAsync(current, approval);
        await RunAsync(current, "draft set gone text --key phone", "draft set kept text --key phone", "sync --key phone");
        await RunAsync(released, "sync --key ann", "draft remove gone --key ann");

        var compacted = await released.RunAsync(node, "sync compact --key ann");

        Assert.Equal(2, (int?)compacted["dropped"]);
        await RunAsync(current, "sync --key phone");
        var drafts = (await current.RunAsync(node, "draft list --key phone"))["drafts"]!.AsArray();
        Assert.Equal(["kept"], drafts.Select(draft => $"{draft!["name"]}"));

        async Task RunAsync(CliProcess cli, params string[] commands)
        {
            foreach (var command in commands) await cli.RunAsync(node, command);
        }
    }

    /// <summary>Gives another folder the chain, and moves the second validator's key and signer row there.</summary>
    private static void MoveSecondValidator(string from, string to)
    {
        Directory.CreateDirectory(Path.Combine(to, "keys"));
        foreach (var file in Directory.GetFiles(from, "*.db*").Append(Path.Combine(from, "genesis")))
        {
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        }

        // Each operator needs a home key of its own.
        foreach (var file in Directory.GetFiles(to, "messages.db*")) File.Delete(file);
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
