using Vivim.Client;
using Vivim.Protocol.Content;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Social.Content;
using Vivim.Social.Content.Sessions;
using Vivim.Social.Feeds;
using Vivim.Tests.Ledger;
using Vivim.Tests.Social.Content;
using Vivim.Tests.Social.Feeds;

namespace Vivim.Tests.Gateway.Content;

/// <summary>Two operators each run a whole node. Only their chain and their link to outsiders join them.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Peers)]
public sealed class ForeignPostTests : IAsyncLifetime
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-foreign-");
    private readonly OperatorNode[] nodes;

    public ForeignPostTests()
    {
        var (network, keys) = (new PeerNetwork(seed: 1), new[] { Person.KeyOf("operator 0"), Person.KeyOf("operator 1") });
        var genesis = TestChain.GenesisWith(new ChainParameters { BlockIntervalMs = 250, EmptyBlockIntervalMs = 1_000 }) with
        {
            RulesVersion = 2,
            Validators = [.. keys.Select(key => new GenesisValidator(Did.OfKey(key.PublicKey).ToString(), 1))],
        };
        nodes = [.. keys.Select((key, i) => OperatorNode.Prepare(i, folder, network, genesis, key))];
    }

    public async ValueTask InitializeAsync() => await Task.WhenAll(nodes.Select(node => node.Start(("storage.min-free-bytes", "0"))));

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes) await node.DisposeAsync();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_post_made_at_one_operator_is_found_at_the_other_with_its_text_and_picture()
    {
        var (author, picture) = (new Person("author"), new SampleFile(200_000));
        var draft = new Draft("greetings from afar") { Attachments = [new Attachment(picture.Cid, new Caption("image/png", ""))] };
        var document = new SampleFile(draft.ToDocument(author.Did, 0).ToBytes());
        await nodes[0].Submit(author.Register());
        await nodes[0].Commits(author.Register());
        await Task.WhenAll(Upload(picture), Upload(document));
        var files = new PostFiles(document.Cid, [picture.Cid]).ToMessage();

        await nodes[0].Submit(author.Sign(new() { Post = new() { Files = files } }, author.Did, nonce: 0));

        var (feeds, viewer) = (nodes[1].Node.Offers.Require<FeedQueries>(), FeedNode.ViewerOf(author));
        await Eventually.Async(async () =>
            (await feeds.Posts(viewer, FeedQueries.Search("afar"), null, 1, default)).Items is [{ Document.Text: "greetings from afar" }]);
        var (_, reader) = await nodes[1].Node.Offers.Require<NodeContent>().Downloads.Create(ContentCluster.Bob, picture.Cid, default);
        Assert.Equal(picture.Bytes, await reader.ReadLeaf(0, default));
    }

    private async Task Upload(SampleFile file)
    {
        var (uploads, caller) = (nodes[0].Node.Offers.Require<NodeContent>().Uploads, ContentCluster.Ann);
        var id = (await uploads.Create(caller, new NewUpload((ulong)file.Bytes.Length), default)).Id;
        await (await uploads.Open(caller, id, default)).Put(0, file.Bytes, Part.Checksum(file.Bytes), default);
        await uploads.Complete(caller, id, default);
    }
}
