using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Cache;
using Vivim.Social.Content.Outsiders;
using Vivim.Social.Content.Sources;
using Vivim.Social.Takedowns;

namespace Vivim.Tests.Social.Content;

/// <summary>Public texts and files beyond one hop. The nodes stand in a line: here, middle, origin.</summary>
public sealed class SharingTests : IDisposable
{
    private const int CacheBytes = 10 * UnixFs.LeafBytes;

    private static readonly SampleFile Large = new(UnixFs.LeafBytes + 5), Small = new(100_000, seed: 2), Text = new(300, seed: 3);
    private static readonly Did Author = new(DidMethod.Vivim, Hash256.Zero);

    private readonly ContentCluster here = new(settings => settings with { CacheBytes = CacheBytes }, nodes: 1);
    private readonly ContentCluster middle = new(nodes: 1), origin = new(nodes: 1);
    private FileUse use = new([Author], IsRetracted: false);

    public SharingTests()
    {
        here[1].Connect(middle[1], isProtected: false);
        middle[1].Connect(origin[1], isProtected: false);
        here[1].Content.Public.FindUse = (_, _) => Task.FromResult(use);
        middle[1].Content.Public.FindUse = here[1].Content.Public.FindUse;
    }

    public void Dispose()
    {
        here.Dispose();
        middle.Dispose();
        origin.Dispose();
    }

    [Fact]
    public async Task A_neighbour_fetches_for_a_node_that_cannot_dial_and_the_copy_outlasts_a_restart()
    {
        await Task.WhenAll(origin[1].Put(Large), origin[1].Put(Small));
        await Task.WhenAll(here[1].Get(Large), here[1].Get(Small));

        here.Restart(1).Content.Public.FindUse = middle[1].Content.Public.FindUse;

        Assert.Empty(here[1].Link.Peers);
        await Task.WhenAll(here[1].Get(Large), here[1].Get(Small));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_operator_of_the_author_or_the_sender_is_dialled_and_only_a_public_file_is_kept(bool isPublic)
    {
        if (!isPublic) use = FileUse.None;
        await origin[1].Put(Large);
        here[1].Content.Outsiders.GetFinder = () => new Finder(here[1], origin[1]);

        await here[1].Get(Large);

        Assert.Equal(isPublic, here[1].Content.Public.CachedBytes > 0);
        Assert.Equal(isPublic, await here[1].Content.OpenPublic(ContentCluster.Ann, Large.Cid, default) is not null);
        Assert.Equal(0, middle[1].Content.Public.CachedBytes);
    }

    [Fact]
    public async Task A_takedown_ends_open_downloads_and_no_neighbour_gets_the_file_or_has_it_fetched()
    {
        await Task.WhenAll(middle[1].Put(Large), middle[1].Put(Text), origin[1].Put(Small));
        var (_, open) = await middle[1].Content.Downloads.Create(ContentCluster.Bob, Large.Cid, default);
        var filter = middle[1].Content.Sources.Takedowns;

        filter.Apply(TakedownList.Empty with { Files = new HashSet<Cid> { Large.Cid, Small.Cid, Text.Cid } });

        await ContentCluster.Refused(ErrorReason.ContentUnknown, () => open.ReadLeaf(1, default));
        await Assert.ThrowsAsync<CallRefusedException>(() => here[1].Get(Large));
        await Assert.ThrowsAsync<CallRefusedException>(() => here[1].Get(Small));
        Assert.Null(await here[1].Content.Posts.Fetch(Text.Cid, Author, Reach.Strangers, default));
        Assert.Equal(0, middle[1].Content.Public.CachedBytes);
        filter.Apply(TakedownList.Empty);
        await Task.WhenAll(here[1].Get(Large), here[1].Get(Small));
    }

    [Fact]
    public async Task A_deletion_ends_the_copies_although_another_post_names_the_file()
    {
        await origin[1].Put(Large);
        await here[1].Get(Large);

        use = use with { IsRetracted = true };

        await ContentCluster.Refused(ErrorReason.ContentUnknown, () => here[1].Get(Large));
        await here[1].Content.Public.Purge(default);
        Assert.Empty(Directory.GetFileSystemEntries(here[1].Folder.Cache));
    }

    [Theory]
    [InlineData("tree")]
    [InlineData("1")]
    [InlineData(null)]
    public async Task A_damaged_or_removed_copy_is_fetched_again(string? damaged)
    {
        await origin[1].Put(Large);
        await here[1].Get(Large);

        if (damaged is null) Directory.Delete(here[1].Folder.Cache, recursive: true);
        else SampleFile.Flip(Path.Combine(here[1].Folder.Cache, $"{Large.Cid}", damaged), 3);

        Assert.Empty(await here[1].Get(Large));
    }

    [Fact]
    public void The_least_recently_read_copy_goes_first_and_a_long_file_gets_only_a_share()
    {
        var cache = new FileCache(here[1].Folder.Cache, CacheBytes);
        var files = Enumerable.Range(0, 12).Select(seed => new SampleFile(1_000_000, seed)).ToList();
        foreach (var file in files)
        {
            cache.Add(file.Tree, 0, file.Bytes);
            Assert.NotNull(cache.ReadTree(files[0].Cid));
        }

        Assert.Equal([files[1].Cid, files[2].Cid], files.Select(file => file.Cid).Except(cache.List()));
        var video = new SampleFile(4 * UnixFs.LeafBytes);
        for (var leaf = 0; leaf < 4; leaf++) cache.Add(video.Tree, leaf, video.Leaf(leaf).Span);
        Assert.Equal([0, 1], Enumerable.Range(0, 4).Where(leaf => cache.ReadLeaf(video.Tree, leaf) is not null));
        Assert.InRange(cache.Bytes, CacheBytes - UnixFs.LeafBytes, CacheBytes);
        Assert.Empty(new FileCache(here[1].Folder.Cache, maxBytes: 0).List());
    }

    [Fact]
    public async Task A_neighbour_that_gets_a_text_later_sends_it_unasked_but_only_to_those_who_expect_it()
    {
        List<byte[]> taken = [];
        var exchange = here[1].Content.Outsiders.Exchange;
        exchange.Expect(Text.Cid, taken.Add);
        Assert.Null(await here[1].Content.Posts.Fetch(Text.Cid, Author, Reach.Strangers, default));
        var (silent, inbox) = middle[1].Link.AddSilent(isProtected: false);
        await middle[1].Receive(silent, new ContentMessage(ContentMessageKind.Document, 1, [Text.Cid]));
        Assert.Throws<MalformedException>(() => exchange.Receive(silent, Text.Cid, [1]));

        middle[1].Content.Outsiders.Exchange.Spread(Text.Cid, Text.Bytes);

        Assert.Equal(Text.Bytes, Assert.Single(taken));
        Assert.Equal(ContentMessageKind.Nothing, Assert.Single(inbox).Kind);
    }

    [Fact]
    public async Task Only_the_widest_attempt_for_a_text_dials_its_operator()
    {
        await origin[1].Put(Text);
        here[1].Content.Outsiders.GetFinder = () => new Finder(here[1], origin[1]);

        Assert.Null(await here[1].Content.Posts.Fetch(Text.Cid, Author, Reach.Strangers, default));
        Assert.Equal(Text.Bytes, await here[1].Content.Posts.Fetch(Text.Cid, Author, Reach.Network, default));
    }

    private sealed class Finder(ContentCluster.Node node, ContentCluster.Node target) : IOperatorFinder
    {
        public bool CanDial => true;

        public Task<List<string>> ListOperators(IReadOnlyList<Did> persons, CancellationToken cancellation) =>
            Task.FromResult(persons.Select(_ => "origin").ToList());

        public Task<List<Did>> ListSenders(string reader, CancellationToken cancellation) => Task.FromResult<List<Did>>([Author]);

        public List<PeerId> ListPeers(string name) => [.. node.Link.Peers.Intersect([target.Link.Self])];

        public Task Connect(string name, CancellationToken cancellation) =>
            Task.Run(() => node.Connect(target, isProtected: false), cancellation);

        public Task Explore(CancellationToken cancellation) => Task.CompletedTask;
    }
}
