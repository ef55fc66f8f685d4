using Microsoft.Data.Sqlite;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Sources;
using Vivim.Storage.Content;
using Vivim.Storage.Sqlite;
using static Vivim.Tests.Social.Content.ContentCluster;

namespace Vivim.Tests.Social.Content;

/// <summary>Downloads from several nodes, repairs, and the gc.</summary>
public sealed class ReplicaTests
{
    private static readonly SampleFile Large = new((4 * UnixFs.LeafBytes) + 5);
    private static readonly SampleFile Small = new(100_000, seed: 2);

    [Fact]
    public async Task A_node_that_sends_a_wrong_leaf_is_named_and_repairs_its_copy()
    {
        using var cluster = new ContentCluster();
        await Task.WhenAll(cluster[1].Put(Large), cluster[3].Put(Large));
        SampleFile.Flip(cluster[3].PathOf(Large), UnixFs.LeafOffset(3));

        Assert.Equal([new RefusedSender("node3", "leaf 3 does not have its hash")], await cluster[2].Get(Large));

        await Eventually.Async(async () => await cluster.Holders() is ["node1"]);
        await cluster[3].Content.Replication.Run(default);
        Assert.Equal(Large.Bytes, await File.ReadAllBytesAsync(cluster[3].PathOf(Large)));
        Assert.Equal(["node1", "node3"], await cluster.Holders());
    }

    [Fact]
    public async Task A_visitor_gets_a_pinned_file_of_another_member()
    {
        using var cluster = new ContentCluster();
        var cid = Cid.Of(CidCodec.Raw, Small.Bytes);
        Assert.Null(await cluster[2].Content.OpenPinned(cid, default));
        await cluster[1].Put(Small);

        var reader = await cluster[2].Content.OpenPinned(cid, default);

        Assert.Equal(Small.Bytes, await reader!.ReadLeaf(0, default));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_that_lies_about_the_tree_or_the_size_gets_no_honest_node_blamed(bool isLarge)
    {
        using var cluster = new ContentCluster();
        var file = isLarge ? Large : Small;
        await Task.WhenAll(cluster[1].Put(file), cluster[3].Put(file));
        cluster.Tamper =
            (from, message) => from == "node1" && message.Body.Length > 100 ? message with { Body = message.Body[..^1] } : message;

        Assert.Equal("node1", Assert.Single(await cluster[2].Get(file)).Node);
        // The blamed node checks its copy, and finds it whole.
        Assert.Equal(["node1", "node3"], await cluster.Holders());

        cluster.Tamper = (_, message) => message.Body.Length > 100 ? message with { Body = message.Body[..^1] } : message;
        await Refused(ErrorReason.ContentUnavailable, () => cluster[2].Get(file));
    }

    [Fact]
    public async Task Two_copies_that_are_damaged_in_different_leaves_are_found_by_the_scrub_and_heal_each_other()
    {
        using var cluster = new ContentCluster();
        await Task.WhenAll(cluster[1].Put(Large), cluster[2].Put(Large));
        foreach (var number in new[] { 1, 2 })
        {
            SampleFile.Flip(cluster[number].PathOf(Large), UnixFs.LeafOffset(number));
            Assert.EndsWith("1 files are damaged or gone", await cluster[number].Content.Scrub.Run(default), StringComparison.Ordinal);
        }

        Assert.Empty(await cluster.Holders());
        await cluster.Replicate();
        foreach (var number in new[] { 1, 2 }) Assert.Equal(Large.Bytes, await File.ReadAllBytesAsync(cluster[number].PathOf(Large)));
    }

    [Fact]
    public async Task A_file_without_a_replica_is_reported_with_since_when_and_who_was_asked()
    {
        using var cluster = new ContentCluster();
        await cluster[1].Put(Small);
        File.Delete(cluster[1].PathOf(Small));
        await cluster.Replicate();
        cluster.Clock.Advance(TimeSpan.FromHours(1));
        await cluster.Replicate();

        var missing = cluster[2].Content.Replication.Missing[Small.Cid];
        Assert.Equal((DateTimeOffset.UnixEpoch, "0 of 2, asked: node1, node2, node3"), (missing.Since, missing.Detail));
        await Refused(ErrorReason.ContentUnknown, () => cluster[2].Get(Small));
        await cluster[1].Content.Pins.Remove(Ann, Small.Cid, null, default);
        await cluster.Replicate();
        Assert.Equal(0, cluster[2].Content.Summary.Missing);
    }

    [Fact]
    public async Task An_interrupted_copy_fetches_only_the_leaves_that_it_lacks()
    {
        using var cluster = new ContentCluster(usual => usual with { Replicas = 3 });
        await cluster[1].Put(Large);
        cluster.Tamper = (_, message) => message is { Kind: ContentMessageKind.Leaf, Leaf: >= 3 } ? message with { Leaf = 0 } : message;
        Assert.Equal(0, (await cluster[2].Content.Replication.Run(default)).Copied);
        var asked = new System.Collections.Concurrent.ConcurrentBag<int>();
        cluster.Tamper = (_, message) =>
        {
            if (message.Kind == ContentMessageKind.Leaf) asked.Add(message.Leaf);
            return message;
        };

        await cluster.Restart(2).Sweep();
        Assert.Equal(1, (await cluster[2].Content.Replication.Run(default)).Copied);

        Assert.Equal([3, 4], asked.Order());
    }

    [Fact]
    public async Task Fetching_for_a_caller_counts_against_the_quota_until_the_session_ends()
    {
        using var cluster = new ContentCluster(usual => usual with { Quota = new Quota(Large.Bytes.Length, 100) });
        await cluster[1].Put(Large);
        await cluster[2].Get(Large);
        var (id, _) = await cluster[2].Content.Downloads.Create(Bob, Large.Cid, default);

        await Refused(ErrorReason.StorageQuotaExceeded, () => cluster[1].Begin(Small, Bob));
        await Refused(ErrorReason.SessionUnknown, () => Task.FromResult(cluster[2].Content.Downloads.Find(Ann, id)));
        var (second, _) = await cluster[2].Content.Downloads.Create(Bob, Large.Cid, default);
        await cluster[2].Content.Downloads.End(Bob, second, default);
        await Refused(ErrorReason.StorageQuotaExceeded, () => cluster[1].Begin(Small, Bob));
        await cluster[2].Content.Downloads.End(Bob, id, default);
        await cluster[1].Put(Small, Bob);
        await Refused(ErrorReason.StorageQuotaExceeded, () => cluster[2].Content.Downloads.Create(Bob, Large.Cid, default));
        await cluster[1].Content.Downloads.Create(Bob, Large.Cid, default);
    }

    [Fact]
    public async Task The_gc_frees_only_orphans_beside_an_upload_a_download_and_a_new_pin()
    {
        var grace = TimeSpan.FromMinutes(5);
        using var cluster = new ContentCluster(usual => usual with { Grace = grace });
        var (node, orphan, read) = (cluster[1], new SampleFile(70_000, seed: 3), new SampleFile(80_000, seed: 4));
        foreach (var file in new[] { Small, orphan, read })
        {
            await node.Put(file);
            await node.Content.Pins.Remove(Ann, file.Cid, null, default);
        }

        var id = await node.Begin(Large);
        await node.Send(id, Large, Enumerable.Range(0, 5));
        Assert.StartsWith("freed 0 bytes", await node.Sweep(), StringComparison.Ordinal);
        cluster.Clock.Advance(grace);
        await cluster[2].Content.Pins.Add(Bob, Small.Cid, "", default);
        await node.Content.Downloads.Create(Ann, read.Cid, default);

        Assert.StartsWith("freed 70000 bytes: 1 files", await node.Sweep(), StringComparison.Ordinal);

        await node.Send(id, Large, Enumerable.Range(5, Large.Parts - 5));
        await node.Uploads.Complete(Ann, id, default);
        foreach (var file in new[] { Small, read, Large }) await node.Get(file);
        Assert.Equal(3, Directory.GetFiles(node.Folder.Files).Length);
    }

    /// <summary>The pin arrives at the worst moment: the gc has read the pins, and has not deleted yet.</summary>
    [Fact]
    public async Task A_pin_that_is_accepted_while_the_gc_runs_keeps_its_file()
    {
        using var cluster = new ContentCluster();
        await cluster[1].Put(Small);
        await cluster[1].Content.Pins.Remove(Ann, Small.Cid, null, default);
        Task? pinning = null;
        cluster.Tamper = (from, message) =>
        {
            if (from != "node1" || message.Kind != ContentMessageKind.Holdings || pinning is not null) return message;
            pinning = Task.Run(() => cluster[2].Content.Pins.Add(Bob, Small.Cid, "", default));
            SpinWait.SpinUntil(() => pinning.IsCompleted);
            return message;
        };

        Assert.StartsWith("freed 0 bytes", await cluster[1].Sweep(), StringComparison.Ordinal);

        await pinning!;
        await cluster[3].Get(Small);
    }

    [Fact]
    public async Task Surplus_replicas_and_expired_uploads_are_freed_even_if_all_nodes_sweep_at_once()
    {
        using var cluster = new ContentCluster();
        await Task.WhenAll(cluster.Nodes.Select(node => node.Put(Small)));
        await cluster[1].Send(await cluster[1].Begin(Large), Large, [0]);
        cluster.Clock.Advance(TimeSpan.FromDays(1));

        await Task.WhenAll(cluster.Nodes.Select(node => node.Sweep()));

        Assert.Equal(2, (await cluster.Holders()).Count);
        Assert.Empty(Directory.GetFiles(cluster[1].Folder.Uploads));
    }

    [Fact]
    public async Task A_chain_of_downloads_does_not_keep_a_file_without_a_pin_for_ever()
    {
        using var cluster = new ContentCluster();
        await cluster[1].Put(Small);
        await Refused(ErrorReason.NotAnOperator, () => cluster[1].Content.Pins.Remove(Bob, Small.Cid, Ann.Owner, default));
        Assert.True(await cluster[1].Content.Pins.Remove(Bob with { IsOperator = true }, Small.Cid, Ann.Owner, default));
        foreach (var freed in new[] { 0, 0, Small.Bytes.Length })
        {
            await cluster[1].Content.Downloads.Create(Ann, Small.Cid, default);
            Assert.StartsWith($"freed {freed} bytes", await cluster[1].Sweep(), StringComparison.Ordinal);
            cluster.Clock.Advance(TimeSpan.FromMinutes(40));
        }
    }

    [Fact]
    public async Task A_node_frees_nothing_if_its_pins_were_in_another_database()
    {
        using var cluster = new ContentCluster();
        await cluster[1].Sweep();
        await cluster[1].Put(Small);
        cluster.LoseClaims();

        await Assert.ThrowsAsync<InvalidOperationException>(cluster.Restart(1).Sweep);

        await cluster[1].Get(Small);
        File.Delete(cluster[1].Folder.PinsId);
        Assert.StartsWith($"freed {Small.Bytes.Length} bytes", await cluster[1].Sweep(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_entry_of_a_lost_copy_goes_only_when_other_nodes_have_replaced_it()
    {
        using var cluster = new ContentCluster();
        await Task.WhenAll(cluster[1].Put(Small), cluster[2].Put(Small));
        File.Delete(cluster[1].PathOf(Small));
        await cluster[1].Sweep();
        Assert.Equal(1, cluster[1].Content.Summary.Files);

        await cluster[3].Put(Small);
        await cluster[1].Sweep();

        Assert.Equal(0, cluster[1].Content.Summary.Files);
    }

    [Fact]
    public async Task A_copy_whose_index_is_damaged_is_found_by_the_scrub_and_repaired()
    {
        using var cluster = new ContentCluster();
        await Task.WhenAll(cluster[1].Put(Small), cluster[2].Put(Small));
        using (var database = SqliteDatabase.OpenWriter(cluster[1].Folder.Database))
        using (var damage = new SqliteCommand("UPDATE file SET checksums = x'00'", database))
            damage.ExecuteNonQuery();

        await cluster[1].Content.Scrub.Run(default);
        Assert.Equal(["node2"], await cluster.Holders());
        await cluster[1].Content.Replication.Run(default);

        Assert.EndsWith("0 files are damaged or gone", await cluster[1].Content.Scrub.Run(default), StringComparison.Ordinal);
    }
}
