using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Merkle;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// Threads, reactions, anchors, blocks and moderation (docs/spec/social.md). Each action waits for its receipt.
// Each throws VivimException if the node refuses the transaction, or if the receipt has another code than OK.
public sealed partial class Person
{
    /// <summary>Changes who may reply in an own thread. It needs rules-version 4, and everybody can see the choice.</summary>
    /// <param name="post">The thread's first post.</param>
    public Task<V1.TransactionReceipt> LimitRepliesAsync(
        Hash256 post, V1.ReplyLimit limit, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, new() { LimitReplies = new() { Post = BytesOf(post), Limit = limit } }, cancellationToken);

    /// <summary>Hides a reply in an own thread from all readers. It needs rules-version 4, and everybody can see the choice.</summary>
    public Task<V1.TransactionReceipt> HideReplyAsync(Hash256 reply, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, new() { HideReply = new() { Reply = BytesOf(reply) } }, cancellationToken);

    /// <summary>Shows a hidden reply again.</summary>
    public Task<V1.TransactionReceipt> UnhideReplyAsync(Hash256 reply, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, new() { UnhideReply = new() { Reply = BytesOf(reply) } }, cancellationToken);

    /// <summary>Marks an own post as deleted.</summary>
    public Task<V1.TransactionReceipt> DeleteAsync(Hash256 post, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, new() { DeletePost = new() { Post = BytesOf(post) } }, cancellationToken);

    /// <summary>
    /// Reacts to a post with an emoji of up to 64 bytes, or 32 under rules-version 2.
    /// A person has one reaction to it.
    /// </summary>
    public Task<V1.TransactionReceipt> ReactAsync(Hash256 post, string emoji, CancellationToken cancellationToken = default) =>
        RespondAsync(
            [post],
            posts => ExecuteNextAsync(Did, new() { React = new() { Post = BytesOf(posts[0]), Emoji = emoji } }, cancellationToken),
            cancellationToken);

    /// <summary>Takes back the reaction to a post.</summary>
    public Task<V1.TransactionReceipt> UnreactAsync(Hash256 post, CancellationToken cancellationToken = default) =>
        RespondAsync(
            [post],
            posts => ExecuteNextAsync(Did, new() { Unreact = new() { Post = BytesOf(posts[0]) } }, cancellationToken),
            cancellationToken);

    /// <summary>
    /// Anchors a batch. The receipt's transaction id is the anchor's id. Keep the batch, because each proof needs all of it.
    /// </summary>
    /// <param name="items">The SHA-256 hashes of the objects.</param>
    public Task<V1.TransactionReceipt> AnchorAsync(string kind, IReadOnlyList<Hash256> items, CancellationToken cancellationToken = default)
    {
        var root = MerkleTree.Root([.. items.Select(item => MerkleTree.LeafHash(item.Bytes))]);
        return ExecuteNextAsync(
            Did, new() { Anchor = new() { Root = BytesOf(root), Count = (uint)items.Count, Kind = kind } }, cancellationToken);
    }

    /// <summary>Labels a post or a person.</summary>
    /// <param name="target">A post's id, or the identifier of a did:vivim.</param>
    public Task<V1.TransactionReceipt> LabelAsync(
        Hash256 target, string value, string reason, Cid? evidence = null, uint policyVersion = 0,
        CancellationToken cancellationToken = default)
    {
        var label = new V1.Label
        {
            Target = BytesOf(target),
            Value = value,
            Reason = reason,
            Evidence = $"{evidence}",
            PolicyVersion = policyVersion,
        };
        return ExecuteNextAsync(Did, new() { Label = label }, cancellationToken);
    }

    /// <summary>Negates an own label.</summary>
    public Task<V1.TransactionReceipt> UnlabelAsync(Hash256 target, string value, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, new() { Unlabel = new() { Target = BytesOf(target), Value = value } }, cancellationToken);

    /// <summary>Reports a post or a person to this operator's moderators alone. The receipt has no transaction id.</summary>
    /// <param name="target">A post's id, or the identifier of a did:vivim.</param>
    public async Task<V1.TransactionReceipt> ReportAsync(
        Hash256 target, V1.ReportReason reason, CancellationToken cancellationToken = default)
    {
        var person = await client.GetIdentityAsync(new Did(DidMethod.Vivim, target), cancellationToken).ConfigureAwait(false);
        var request = new V1.SubmitReportRequest { Target = person.Found ? person.Did : $"{target}", Reason = reason };
        await client.Moderation(key).SubmitReportAsync(request, cancellationToken).ConfigureAwait(false);
        return new V1.TransactionReceipt { Code = Succeeded, Height = person.Height };
    }

    /// <summary>Reports a post or a person to all labelers. Everybody can see the report and its sender, for good.</summary>
    public Task<V1.TransactionReceipt> ReportPubliclyAsync(
        Hash256 target, V1.ReportReason reason, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, new() { Report = new() { Target = BytesOf(target), Reason = reason } }, cancellationToken);

    /// <summary>Appeals a label on oneself, or on an own post.</summary>
    public Task<V1.TransactionReceipt> AppealAsync(
        Hash256 target, Did labeler, string value, string reason, CancellationToken cancellationToken = default)
    {
        var appeal = new V1.Appeal { Target = BytesOf(target), Labeler = $"{labeler}", Value = value, Reason = reason };
        return ExecuteNextAsync(Did, new() { Appeal = appeal }, cancellationToken);
    }

    /// <summary>
    /// Blocks a person at every operator: the chain refuses their follows, mentions, replies, quotes, reposts and reactions.
    /// It needs rules-version 5, and everybody can see it, for good. A private block is a preference of <see cref="FeedClient"/>.
    /// </summary>
    public Task<V1.TransactionReceipt> BlockPubliclyAsync(Did person, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, new() { BlockPerson = new() { Person = $"{person}" } }, cancellationToken);

    /// <summary>Lifts a public block.</summary>
    public Task<V1.TransactionReceipt> UnblockPubliclyAsync(Did person, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, new() { UnblockPerson = new() { Person = $"{person}" } }, cancellationToken);

    private static ByteString BytesOf(Hash256? hash) => hash is { } present ? ByteString.CopyFrom(present.Bytes) : ByteString.Empty;
}
