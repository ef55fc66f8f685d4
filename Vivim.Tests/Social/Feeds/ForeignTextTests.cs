using Vivim.Client;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Social.Projections;
using Vivim.Social.Tables;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Social.Content;

namespace Vivim.Tests.Social.Feeds;

public sealed class ForeignTextTests : IDisposable
{
    private readonly TemporaryFolder folder = new();
    private readonly FeedChain chain = new(persons: 2);

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task A_new_neighbour_is_asked_for_a_text_whose_next_attempt_is_far_away()
    {
        using ContentCluster here = new(nodes: 1), there = new(nodes: 1);
        using var node = new FeedNode(folder.PathOf("feeds.db"), chain);
        chain.IsSilent = true;
        chain.Post(chain.Persons[0], "late");
        var (cid, bytes) = chain.Documents.Single();
        await node.CatchUp();
        await node.Store.Write(feeds => feeds.Execute("UPDATE missing SET due_at_ms = $0", long.MaxValue - 1), default);
        await there[1].Put(new SampleFile(bytes));

        here[1].Connect(there[1], isProtected: false);
        await new TextCatchUp(node.Store, node.Texts, here[1].Content.Outsiders).Advance(default);
        await node.Texts.Advance(default);

        Assert.Equal(bytes, await node.Store.FindDocument(cid, default));
    }

    [Fact]
    public async Task Only_who_has_deleted_a_picture_brings_it_back_into_the_caches()
    {
        using var node = new FeedNode(folder.PathOf("feeds.db"), chain);
        var picture = new SampleFile(10).Cid;
        var post = chain.Post(chain.Persons[0], "with a typo", picture);
        chain.Post(chain.Persons[1], "copied", picture);
        chain.Send(chain.Persons[0], new() { DeletePost = new() { Post = FeedChain.BytesOf(post) } });
        await node.CatchUp();
        Assert.False((await node.Store.FindUse(picture, default)).IsCacheable);

        chain.Post(chain.Persons[0], "corrected", picture);
        await node.CatchUp();
        Assert.True((await node.Store.FindUse(picture, default)).IsCacheable);
    }

    [Fact]
    public async Task A_profiles_picture_is_public_after_an_upgrade_and_until_it_is_replaced()
    {
        var ann = chain.Persons[0];
        var picture = new SampleFile(10).Cid;
        chain.Send(ann, new() { SetProfile = new() { Files = chain.Files(ann, "Ann", picture) } });
        using (var earlier = new FeedNode(folder.PathOf("feeds.db"), chain))
        {
            await earlier.CatchUp();
            Assert.Equal([ann.Did], (await earlier.Store.FindUse(picture, default)).Authors);
            await earlier.Store.Write(
                feeds => feeds.Connection.Execute($"DROP TABLE profile_file; {ProfileFileTable.Schema}"), default);
        }

        using var node = new FeedNode(folder.PathOf("feeds.db"), chain);
        Assert.Equal([ann.Did], (await node.Store.FindUse(picture, default)).Authors);
        chain.Send(ann, new() { SetProfile = new() { Files = chain.Files(ann, "Ann") } });
        await node.CatchUp();
        Assert.Empty((await node.Store.FindUse(picture, default)).Authors);
    }
}
