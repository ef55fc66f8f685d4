using Vivim.Client;
using Vivim.Protocol.Keys;
using Vivim.Sync.Logs;
using Vivim.Tests.Social.Moderation;

namespace Vivim.Tests.Social.Replicas;

public sealed partial class SyncNodeTests
{
    [Fact]
    public async Task A_deleted_text_leaves_the_operators_files_and_no_export_move_or_new_key_brings_it_back()
    {
        await net.Register("lena");
        await net.AddDevice("lena", "lenas-phone");
        await net.AddDevice("lena", "lenas-robot", "--allow message --purpose agent");
        await net.Run("draft set gone regretted --key lena");
        var stale = net.Folder.PathOf("stale-export");
        await net.Run($"account export {stale} --key lena");
        await net.Run("sync --key lenas-phone");
        using var signer = net.Keys.Open("lena");
        var stored = (await net.Clients[0].Sync(signer).GetChangesAsync(new())).Operations.Single();
        var ciphertext = Operation.Decode(stored).Body.Ciphertext.ToByteArray();
        Assert.NotEmpty(ModeratedNode.FindCopies(net.Folder.PathOf("node0"), ciphertext));
        await net.Run("draft remove gone --key lena");
        await net.Run("draft set kept lasting --key lena");
        await net.Run("draft set away unsent --key lenas-phone");

        Assert.Equal(2, (int)(await net.Run("sync compact --key lena"))["dropped"]!);

        Assert.Empty(ModeratedNode.FindCopies(net.Folder.PathOf("node0"), ciphertext));
        Assert.Equal(0, (int)(await net.Run("sync compact --key lena"))["dropped"]!);
        await OfferCheckpointByAi(signer);
        // The nodes of one process share their counters.
        var metrics = await net.Nodes[0].Http.GetStringAsync(new Uri("/metrics", UriKind.Relative));
        Assert.All(
            ["compactions", "compaction_failures", "dropped_bytes"],
            name => Assert.Matches($"\nvivim_sync_{name}_total[{{}}]* [1-9]", metrics));

        // The new operator first gets the deleted text, from an export that is older than the checkpoint.
        var key = Directory.GetFiles(net.Keys.Folder, "lena.*").Single();
        await RunOnceCaughtUp($"account import {stale} --key {key}", "lenas-new-machine");
        await RunOnceCaughtUp("sync --key lenas-phone", "keys");
        await net.Run("sync --key lena", node: 1);
        Assert.Empty(ModeratedNode.FindCopies(net.Folder.PathOf("node1"), ciphertext));
        Assert.Equal(["away", "kept"], await SyncDrafts("lenas-phone", "keys"));
        Assert.Equal(["away", "kept"], await SyncDrafts(key, "lenas-new-machine"));

        // The checkpoint's key is a former one now, and its successor takes the checkpoint over.
        await net.Run($"id recover lena --recovery {net.Folder.PathOf("lena.recovery")}", keys: "lenas-recovery");
        await RunOnceCaughtUp("messages move --key lena", "lenas-recovery");
        await net.Run($"messages restore --recovery {net.Folder.PathOf("lena.recovery")} --key lena", 1, "lenas-recovery");
        Assert.Equal(["away", "kept"], await SyncDrafts("lena", "lenas-recovery"));
        var compacted = await net.Run("sync compact --key lena", node: 1, keys: "lenas-recovery");
        Assert.Equal((1, 3), ((int)compacted["dropped"]!, (int)compacted["operations"]!));
    }

    /// <summary>On an idle chain, <see cref="SyncOperators.CatchUp"/> would wait for an empty block.</summary>
    private Task RunOnceCaughtUp(string command, string keys) => Eventually.ValueAsync(
        () => net.Invoke(command, node: 1, keys), result => result.ExitCode == 0, result => $"{command}: {result.Error}");

    private async Task OfferCheckpointByAi(SigningKey signer)
    {
        using var phone = net.Keys.Open("lenas-phone");
        using var robot = net.Keys.Open("lenas-robot");
        var body = Operation.Decode((await net.Clients[0].Sync(signer).GetChangesAsync(new())).Operations[^1]).Body.Clone();
        body.Key = $"{Did.OfKey(robot.PublicKey)}";
        var foreign = Operation.Sign(body, robot, (await net.Clients[0].GetGenesisAsync()).ChainId);
        var refusal = await Assert.ThrowsAsync<VivimException>(
            () => net.Clients[0].Sync(phone).ApplyChangesAsync(new() { Operations = { foreign.Message } }));
        Assert.Equal("SIGNER_NOT_AUTHORIZED", refusal.Reason);
    }

    private async Task<IEnumerable<string>> SyncDrafts(string key, string keys)
    {
        Assert.True((bool)(await net.Run($"sync --key {key}", node: 1, keys))["isEqual"]!);
        return (await net.Run($"draft list --key {key}", node: 1, keys))["drafts"]!.AsArray().Select(one => $"{one!["name"]}");
    }
}
