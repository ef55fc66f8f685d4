using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Workers;
using static Vivim.Tests.Social.Content.ContentCluster;

namespace Vivim.Tests.Social.Content;

/// <summary>What a cluster holds when it acknowledges an upload. No worker runs here, so nothing else makes a copy.</summary>
public sealed class SecondHolderTests
{
    private static readonly SampleFile Picture = new(UnixFs.LeafBytes + 5);

    private static readonly Cid Absent = new SampleFile(1).Cid;

    /// <summary>The other members, in the order in which the first node asks them.</summary>
    private static readonly string[] Ranking = [.. Placement.Additions(Picture.Cid, [], ["node2", "node3"], wanted: 2)];

    [Theory]
    [InlineData(300)]
    [InlineData(UnixFs.LeafBytes + 5)]
    public async Task An_acknowledged_upload_outlives_its_node(int size)
    {
        using var cluster = new ContentCluster();
        var file = new SampleFile(size);

        await cluster[1].Upload(file);

        Assert.Equal(2, (await cluster.Holders()).Count);
        cluster.Nodes[0].Dispose();
        cluster.Nodes.RemoveAt(0);
        foreach (var survivor in cluster.Nodes) await survivor.Get(file);
    }

    [Fact]
    public async Task A_member_that_cannot_copy_is_passed_over()
    {
        using var cluster = new ContentCluster();
        cluster.Tamper = (from, message) =>
            from == Ranking[0] && message.Kind == ContentMessageKind.Tree ? message with { Files = [Absent] } : message;

        await cluster[1].Upload(Picture);

        Assert.Equal(["node1", Ranking[1]], await cluster.Holders());
    }

    [Fact]
    public async Task An_upload_is_acknowledged_alone_if_no_member_can_copy_it_or_one_replica_is_wanted()
    {
        using var unable = new ContentCluster();
        unable.Tamper = (_, message) => message.Kind == ContentMessageKind.Tree ? message with { Files = [Absent] } : message;
        using var single = new ContentCluster(usual => usual with { Replicas = 1 });

        foreach (var cluster in new[] { unable, single })
        {
            await cluster[1].Upload(Picture);
            Assert.Equal(["node1"], await cluster.Holders());
        }
    }

    [Fact]
    public async Task A_member_that_takes_the_request_for_a_notice_counts_once_it_has_its_copy()
    {
        using var cluster = new ContentCluster(nodes: 2);
        cluster.Tamper = TurnRequestsIntoNotices;

        var upload = cluster[1].Upload(Picture);
        var noticed = await cluster[2].Content.Replication.Notices.ReadAsync();
        Assert.False(upload.IsCompleted);
        await cluster[2].Content.Replication.Run(noticed, default);
        await PassTime(cluster, upload);

        await upload;
        Assert.Equal(["node1", "node2"], await cluster.Holders());
    }

    [Fact]
    public async Task An_upload_is_not_acknowledged_while_its_copy_is_due_and_a_second_call_completes_it()
    {
        using var cluster = new ContentCluster(nodes: 2);
        var id = await cluster[1].Begin(Picture);
        await cluster[1].Send(id, Picture, Enumerable.Range(0, Picture.Parts));
        cluster.Tamper = TurnRequestsIntoNotices;

        var first = cluster[1].Uploads.Complete(Ann, id, default);
        await cluster[2].Content.Replication.Notices.ReadAsync();
        await PassTime(cluster, first);
        await Refused(ErrorReason.ContentUnavailable, () => first);
        cluster.Tamper = (_, message) => message;
        await cluster[1].Uploads.Complete(Ann, id, default);

        Assert.Equal(["node1", "node2"], await cluster.Holders());
    }

    /// <summary>So a node of 0.2.0 reads them.</summary>
    private static ContentMessage TurnRequestsIntoNotices(string from, ContentMessage message) =>
        message.Kind == ContentMessageKind.Wanted ? message with { Id = 0 } : message;

    /// <summary>Time stands still while a poll is under way, which would otherwise time out on a busy machine.</summary>
    private static async Task PassTime(ContentCluster cluster, Task until)
    {
        var polls = 0;
        var tamper = cluster.Tamper;
        cluster.Tamper = (from, message) =>
        {
            if (message.Kind == ContentMessageKind.Holdings) Interlocked.Increment(ref polls);
            if (message.Kind == ContentMessageKind.Answer) Interlocked.Decrement(ref polls);
            return tamper(from, message);
        };
        await Eventually.Async(() =>
        {
            if (Volatile.Read(ref polls) <= 0) cluster.Timeouts.Advance(TimeSpan.FromSeconds(1));
            return Task.FromResult(until.IsCompleted);
        });
    }
}
