using Vivim.Client;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Transactions;
using Vivim.Social.Content.Documents;
using Vivim.Storage.Content;
using static Vivim.Tests.Social.Content.ContentCluster;

namespace Vivim.Tests.Social.Content;

/// <summary>Documents that come with their transactions, in a cluster where no worker runs.</summary>
public sealed class PublisherTests
{
    private static readonly Person Author = new("author");

    [Fact]
    public async Task A_document_is_on_two_disks_and_in_every_memory_before_the_pool_sees_its_transaction()
    {
        using var cluster = new ContentCluster();
        var post = Write("hello");
        List<ContentMessageKind> sent = [];
        cluster.Tamper = (_, message) =>
        {
            lock (sent) sent.Add(message.Kind);
            return message;
        };

        var messages = await Publish(cluster[1], post, () => Task.FromResult(sent.Count));

        Assert.Equal(3, messages);
        Assert.Equal(2, (await cluster.Holders()).Count);
        Assert.All(cluster.Nodes, node => Assert.Equal(post.Document.Bytes, node.Content.Arrived.Take(post.Document.Cid)));
        Assert.Empty(Directory.GetFiles(cluster[1].Folder.Uploads));
        cluster.Nodes[0].Dispose();
        cluster.Nodes.RemoveAt(0);
        foreach (var survivor in cluster.Nodes) await survivor.Get(post.Document);
    }

    [Fact]
    public async Task A_member_that_ignores_the_document_copies_it_as_an_upload()
    {
        using var cluster = new ContentCluster(nodes: 2);
        var asked = new TaskCompletionSource();
        cluster.Tamper = (_, message) => message.Kind == ContentMessageKind.Hold && asked.TrySetResult() ? null : message;

        var publishing = Publish(cluster[1], Write("hello"));
        await asked.Task;
        await Eventually.Async(() =>
        {
            if (!publishing.IsCompleted) cluster.Timeouts.Advance(TimeSpan.FromMilliseconds(100));
            return Task.FromResult(publishing.IsCompleted);
        });

        await publishing;
        Assert.Equal(["node1", "node2"], await cluster.Holders());
    }

    [Fact]
    public async Task Only_a_protected_peer_gets_a_document_and_passes_it_to_its_members()
    {
        using ContentCluster home = new(nodes: 1), partner = new(nodes: 2), stranger = new(nodes: 1);
        home[1].Connect(partner[1]);
        home[1].Connect(stranger[1], isProtected: false);
        var post = Write("hello");
        var refused = Write("never", nonce: 1);

        await Publish(home[1], post);
        await Refused(ErrorReason.BadSignature, () => Publish(home[1], refused, () => throw ErrorReason.BadSignature.Because()));
        var offer = new ContentMessage(
            ContentMessageKind.Answer, 0, [refused.Document.Cid], ContentMessage.Ahead, refused.Document.Bytes);
        await home[1].Receive(stranger[1].Link.Self, offer);

        Assert.All(partner.Nodes, node => Assert.NotNull(node.Content.Arrived.Take(post.Document.Cid)));
        Assert.Null(stranger[1].Content.Arrived.Take(post.Document.Cid));
        Assert.Null(partner[1].Content.Arrived.Take(refused.Document.Cid));
        Assert.Null(home[1].Content.Arrived.Take(refused.Document.Cid));
    }

    [Fact]
    public async Task A_refusal_unpins_a_document_only_if_no_attempt_can_have_reached_the_pool()
    {
        using var cluster = new ContentCluster(nodes: 1);
        var (refused, delayed, repeated) = (Write("refused"), Write("delayed"), Write("repeated"));
        await Publish(cluster[1], repeated);

        foreach (var (post, reason) in new[]
        {
            (refused, ErrorReason.BadSignature), (delayed, ErrorReason.OutcomeUnknown), (repeated, ErrorReason.BadSignature),
        })
        {
            await Refused(reason, () => Publish(cluster[1], post, () => throw reason.Because()));
        }

        var pins = (await cluster[1].Content.Pins.List(Ann, false, null, default)).Pins;
        Assert.Equivalent(new[] { delayed.Document.Cid, repeated.Document.Cid }, pins.Select(pin => pin.Pin.Cid), strict: true);
    }

    [Fact]
    public async Task Concurrent_documents_fill_a_quota_exactly_and_one_beyond_it_is_not_submitted()
    {
        using var cluster = new ContentCluster(usual => usual with { Quota = new Quota(1 << 20, 50) }, nodes: 1);
        var submitted = 0;

        var failures = await Task.WhenAll(Enumerable.Range(0, 60).Select(async number => await Record.ExceptionAsync(() =>
            Publish(cluster[1], Write($"post {number}"), () => Task.FromResult(Interlocked.Increment(ref submitted))))));

        Assert.Equal(50, submitted);
        Assert.Equal(50, cluster[1].Content.Summary.Files);
        Assert.Equal(10, failures.Count(e => e is CallRefusedException { Reason.Name: "STORAGE_QUOTA_EXCEEDED" }));
    }

    [Fact]
    public async Task A_document_that_does_not_fit_its_transaction_is_refused_and_not_stored()
    {
        using var cluster = new ContentCluster(nodes: 1);
        var post = Write("hello");
        Post[] wrong =
        [
            post with { Document = Write("other").Document },
            post with { Document = new SampleFile(Document.MaxSize + 1) },
            post with { Transaction = Sign(new() { Follow = new() { Followee = $"{Author.Did}" } }, nonce: 0) },
            Name(post.Document, nonce: 1),
            Name(new SampleFile(100), nonce: 0),
        ];

        foreach (var one in wrong) await Refused(ErrorReason.InvalidArgument, () => Publish(cluster[1], one));

        Assert.Equal(0, cluster[1].Content.Summary.Files);
    }

    [Fact]
    public void Arrived_documents_are_bounded_in_bytes_and_in_time()
    {
        using var cluster = new ContentCluster(nodes: 1);
        var arrived = new ArrivedDocuments(cluster.Clock);
        var bytes = new byte[Document.MaxSize];
        var cids = Enumerable.Range(0, ArrivedDocuments.MaxBytes / bytes.Length)
            .Select(number => Cid.Of(CidCodec.Raw, BitConverter.GetBytes(number))).ToList();

        cids.ForEach(cid => arrived.Add(cid, bytes));
        arrived.Sweep();
        Assert.Null(arrived.Take(cids[0]));
        Assert.NotNull(arrived.Take(cids[^1]));

        cluster.Clock.Advance(ArrivedDocuments.Lifetime * 2);
        arrived.Sweep();
        Assert.Null(arrived.Take(cids[^2]));
    }

    private static Post Write(string text, ulong nonce = 0) =>
        Name(new SampleFile(new Draft(text).ToDocument(Author.Did, nonce).ToBytes()), nonce);

    private static Post Name(SampleFile document, ulong nonce) =>
        new(Sign(new() { Post = new() { Files = new PostFiles(document.Cid, []).ToMessage() } }, nonce), document);

    private static Transaction Sign(Vivim.Protocol.V1.TransactionBody body, ulong nonce)
    {
        Assert.True(Transaction.TryDecode(Author.Sign(body, Author.Did, nonce), out var transaction, out _));
        return transaction;
    }

    private static Task<int> Publish(Node node, Post post, Func<Task<int>>? submit = null) =>
        node.Content.Publisher.Publish(Ann, post.Transaction, post.Document.Bytes, slot: 1, submit ?? (() => Task.FromResult(0)));

    private sealed record Post(Transaction Transaction, SampleFile Document);
}
