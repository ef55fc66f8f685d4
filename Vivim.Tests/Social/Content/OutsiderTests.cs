using System.Collections.Concurrent;
using Vivim.Actors.Peers;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Outsiders;
using Vivim.Social.Content.Sources;
using static Vivim.Tests.Social.Content.ContentCluster;

namespace Vivim.Tests.Social.Content;

/// <summary>Content between the clusters of operators who do not trust each other. The clocks move only when a test moves them.</summary>
public sealed class OutsiderTests : IDisposable
{
    private static readonly SampleFile Large = new((2 * UnixFs.LeafBytes) + 5), Small = new(100_000, seed: 2), Text = new(300, seed: 3);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly ContentCluster here = new(nodes: 2), there = new(nodes: 2), third = new(nodes: 1);

    public void Dispose()
    {
        here.Dispose();
        there.Dispose();
        third.Dispose();
    }

    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(2, 2, true)]
    [InlineData(2, 2, false)]
    public async Task A_file_is_read_at_another_operator_whichever_members_hold_it_and_want_it(int holder, int reader, bool isProtected)
    {
        here[1].Connect(there[1], isProtected);
        foreach (var file in new[] { Large, Small, Text })
        {
            await Refused(ErrorReason.ContentUnknown, () => here[reader].Get(file));
            await there[holder].Put(file);
            Assert.Empty(await here[reader].Get(file));
        }

        Assert.Equal(Text.Bytes, await here[reader].Content.Posts.Fetch(Text.Cid, null, Reach.Strangers, default));
        Assert.Equal(isProtected, await here[reader].Content.Posts.Fetch(Text.Cid, null, Reach.ProtectedPeers, default) is not null);
        Assert.Null(await here[reader].Content.Posts.Fetch(Small.Cid, null, Reach.Strangers, default));
        Assert.Empty(here[1].Link.Penalties.Concat(there[1].Link.Penalties));
    }

    [Fact]
    public async Task A_deleted_posts_file_reaches_nobody_once_its_last_pin_is_gone()
    {
        here[1].Connect(there[1]);
        await there[2].Put(Text);
        foreach (var node in here.Nodes.Concat(there.Nodes))
        {
            node.Content.Deleted.IsWithdrawn = (_, _) => Task.FromResult(true);
        }

        Assert.Empty(await here[1].Get(Text));

        await there[2].Content.Pins.Remove(Ann, Text.Cid, null, default);

        await Refused(ErrorReason.ContentUnknown, () => here[1].Get(Text));
        await Refused(ErrorReason.ContentUnknown, () => there[1].Get(Text));
        Assert.Null(await here[1].Content.Posts.Fetch(Text.Cid, null, Reach.Strangers, default));
    }

    [Theory]
    [InlineData(1, "leaf")]
    [InlineData(2, "leaf")]
    [InlineData(2, "tree")]
    [InlineData(2, "only leaf")]
    public async Task An_outsider_that_lies_is_penalized_once_and_another_is_asked(int reader, string wrong)
    {
        var file = wrong == "only leaf" ? Small : Large;
        await Task.WhenAll(third[1].Put(file), there[1].Put(file));
        here[1].Connect(third[1]);
        here[1].Connect(there[1], isProtected: false);
        third.Tamper = (_, message) => message.Body.Length > (wrong == "tree" ? 0 : 1_000) ? Flipped(message) : message;

        Assert.Equal(third[1].Link.Self.Value, Assert.Single(await here[reader].Get(file)).Node);

        Assert.Equal([(third[1].Link.Self, Penalty.Major)], here[1].Link.Penalties);
        there.Tamper = third.Tamper;
        await Refused(ErrorReason.ContentUnavailable, () => here[reader].Get(file));
    }

    [Fact]
    public async Task A_wrong_document_is_refused_and_its_sender_penalized()
    {
        await there[1].Put(Text);
        here[1].Connect(there[1]);
        there.Tamper = (_, message) => Flipped(message);

        Assert.Null(await here[2].Content.Posts.Fetch(Text.Cid, null, Reach.Strangers, default));

        Assert.Equal([(there[1].Link.Self, Penalty.Major)], here[1].Link.Penalties);
    }

    [Fact]
    public async Task A_damaged_disk_costs_its_node_no_penalty()
    {
        await Task.WhenAll(there[1].Put(Large), there[2].Put(Large));
        SampleFile.Flip(there[1].PathOf(Large), UnixFs.LeafOffset(1));
        here[1].Connect(there[1]);

        Assert.Empty(await here[1].Get(Large));
    }

    [Fact]
    public async Task Silent_outsiders_delay_no_read_and_strangers_hear_nothing_of_it()
    {
        await Task.WhenAll(there[1].Put(Large), there[1].Put(Text));
        here[1].Link.AddSilent(isProtected: true);
        var stranger = here[1].Link.AddSilent(isProtected: false);
        here[1].Connect(there[1]);

        await here[2].Get(Large).WaitAsync(Patience);
        Assert.NotNull(await here[2].Content.Posts.Fetch(Text.Cid, null, Reach.ProtectedPeers, default).WaitAsync(Patience));

        Assert.Empty(stranger.Inbox);
    }

    [Fact]
    public async Task A_holder_that_stalls_gets_few_requests_and_takes_no_turn_of_members()
    {
        await here[2].Put(Small);
        var stalled = AddStaller();
        for (var i = 0; i < 12; i++) _ = here[1 + (i % 2)].Get(Text);
        await Eventually.Async(() => Task.FromResult(stalled.Count >= 4));

        await here[1].Get(Small).WaitAsync(Patience);

        Assert.Equal(4, stalled.Count);
    }

    [Fact]
    public async Task A_holder_that_stalls_loses_its_lead()
    {
        await there[1].Put(Large);
        var stalled = AddStaller();
        here[1].Connect(there[1], isProtected: false);
        var reading = here[1].Get(Large);
        await Eventually.Async(() => Task.FromResult(!stalled.IsEmpty));
        here.Timeouts.Advance(OutsiderFile.HeadStart);

        await reading.WaitAsync(Patience);
        Assert.Equal(ContentMessageKind.Tree, Assert.Single(stalled).Kind);
    }

    [Fact]
    public async Task An_unknown_file_is_sought_at_few_strangers_and_only_a_protected_peer_leaves_a_doubt()
    {
        var strangers = Enumerable.Range(0, 100).Select(i => here[1 + (i % 2)].Link.AddSilent(isProtected: false).Inbox).ToList();
        var reading = here[1].Get(Small);
        await Eventually.Async(() => Task.FromResult(strangers.Sum(inbox => inbox.Count) >= OutsiderClient.MaxStrangers));
        here.Timeouts.Advance(OutsiderClient.AskLimit);

        await Refused(ErrorReason.ContentUnknown, () => reading.WaitAsync(Patience));
        Assert.Equal(OutsiderClient.MaxStrangers, strangers.Sum(inbox => inbox.Count));

        var silent = third[1].Link.AddSilent(isProtected: true).Inbox;
        reading = third[1].Get(Small);
        await Eventually.Async(() => Task.FromResult(!silent.IsEmpty));
        third.Timeouts.Advance(OutsiderClient.AskLimit);
        await Refused(ErrorReason.ContentUnavailable, () => reading.WaitAsync(Patience));
    }

    [Fact]
    public async Task A_request_of_an_outsider_goes_to_no_other_outsider()
    {
        await third[1].Put(Text);
        here[1].Connect(there[1]);
        there[1].Connect(third[1]);
        there[2].Connect(third[1]);

        await Refused(ErrorReason.ContentUnknown, () => here[1].Get(Text));
        Assert.Null(await here[1].Content.Posts.Fetch(Text.Cid, null, Reach.Strangers, default));
        var (id, inbox) = there[1].Link.AddSilent(isProtected: true);
        await there[1].Receive(id, new ContentMessage(ContentMessageKind.Leaf, 1, [Text.Cid]));
        Assert.Equal(ContentMessageKind.Nothing, Assert.Single(inbox).Kind);
    }

    [Fact]
    public async Task An_outsider_cannot_act_as_a_member()
    {
        await here[1].Put(Small);
        var (id, inbox) = here[1].Link.AddSilent(isProtected: true);
        var other = here[1].Link.AddSilent(isProtected: true);
        var otherId = System.Text.Encoding.UTF8.GetBytes(other.Id.Value);
        ContentMessage[] forbidden =
        [
            new(ContentMessageKind.Holdings, 1, [Small.Cid]), new(ContentMessageKind.Keep, 2, [Small.Cid]),
            new(ContentMessageKind.Wanted, 3, [Small.Cid]), new(ContentMessageKind.Blame, 4, [Small.Cid]),
            new(ContentMessageKind.Outsiders, 5, []), new(ContentMessageKind.Find, 6, [Small.Cid, Large.Cid]),
            new(ContentMessageKind.Leaf, 7, [Small.Cid], 0, otherId), new(ContentMessageKind.Blame, 8, [Small.Cid], 0, otherId),
        ];

        foreach (var request in forbidden) await here[1].Receive(id, request);

        Assert.Equal(forbidden.Select(_ => (id, Penalty.Major)), here[1].Link.Penalties);
        Assert.Empty(inbox.Concat(other.Inbox));
        Assert.False(here[1].Content.Replication.Notices.TryRead(out _));
    }

    [Fact]
    public async Task A_flood_of_strangers_gets_its_rate_and_starves_neither_members_nor_protected_peers()
    {
        const int each = 40;
        await there[2].Put(Large);
        here[1].Connect(there[1]);
        var strangers = Enumerable.Range(0, 20).Select(_ => there[1].Link.AddSilent(isProtected: false)).ToList();
        foreach (var (id, _) in strangers)
        {
            for (var i = 0UL; i < each; i++) _ = there[1].Receive(id, new ContentMessage(ContentMessageKind.Leaf, i, [Large.Cid]));
        }

        int Count(ContentMessageKind kind) => strangers.Sum(stranger => stranger.Inbox.Count(answer => answer.Kind == kind));
        const int burst = OutsiderServer.StrangerBytesPerSecond / UnixFs.LeafBytes;
        await Eventually.Async(() => Task.FromResult(Count(ContentMessageKind.Answer) >= burst));
        await Task.WhenAll(here[1].Get(Large), there[1].Get(Large)).WaitAsync(Patience);

        Assert.Equal(burst, Count(ContentMessageKind.Answer));
        Assert.InRange((each * strangers.Count) - burst - Count(ContentMessageKind.Unavailable), OutsiderServer.MaxWaiting, 1 + 128);
    }

    [Fact]
    public async Task A_pin_copies_a_foreign_file_and_no_outsider_counts_as_a_replica()
    {
        await there[2].Put(Large);
        here[1].Connect(there[1]);
        there.Tamper = (_, message) => message.Body.Length == 5 ? new(ContentMessageKind.Unavailable, message.Id, []) : message;
        await Refused(ErrorReason.ContentUnavailable, () => here[2].Content.Pins.Add(Ann, Large.Cid, "", default));
        Assert.Empty(await here.Holders());
        await here[2].Sweep();
        // The second call needs only the tree and the last leaf.
        there.Tamper = (_, message) => message.Body.Length > 1_000 ? new(ContentMessageKind.Unavailable, message.Id, []) : message;

        Assert.Equal(["node2"], (await here[2].Content.Pins.Add(Ann, Large.Cid, "", default)).Holders);

        there.Tamper = (_, _) => null;
        await here.Replicate();
        Assert.Equal(["node1", "node2"], await here.Holders());
        await here[1].Get(Large);
    }

    private static ContentMessage Flipped(ContentMessage message)
    {
        var body = message.Body.ToArray();
        body[body.Length / 2] ^= 1;
        return message with { Body = body };
    }

    /// <summary>Connects a protected peer that claims every file and sends none.</summary>
    /// <returns>The requests that it has not answered.</returns>
    private ConcurrentQueue<ContentMessage> AddStaller()
    {
        var (id, stalled) = (ContentLink.NewId(), new ConcurrentQueue<ContentMessage>());
        here[1].Link.Add(id, isProtected: true, request =>
        {
            if (request.Kind != ContentMessageKind.Find) stalled.Enqueue(request);
            else _ = here[1].Receive(id, new ContentMessage(ContentMessageKind.Answer, request.Id, []));
        });
        return stalled;
    }
}
