using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Media;
using Vivim.Protocol.Merkle;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// Posts, reactions, friendships, anchors and moderation (docs/spec/social.md). Each action waits for its receipt.
// Each throws VivimException if the node refuses the transaction, or if the receipt has another code than OK.
public sealed partial class Person
{
    /// <summary>
    /// Receives the document of each post, edit and profile that has succeeded. Its salt is random, so only these bytes
    /// can bring the text back if the operator loses it.
    /// </summary>
    public Action<byte[]>? OnPublished { get; set; }

    /// <inheritdoc cref="AttachAsync(Stream, AttachOptions, CancellationToken)"/>
    /// <param name="alt">Describes the file for people who cannot see it.</param>
    /// <param name="isForProfile">A profile's file stays pinned until its owner unpins it.</param>
    public Task<Attachment> AttachAsync(
        Stream file, string alt = "", bool isForProfile = false, CancellationToken cancellationToken = default) =>
        AttachAsync(file, new AttachOptions { Alt = alt, IsForProfile = isForProfile }, cancellationToken);

    /// <summary>
    /// Uploads a file for a post, by default without metadata such as a GPS position.
    /// The node unpins it when the last post that uses it is deleted.
    /// </summary>
    /// <param name="file">Must be seekable.</param>
    /// <exception cref="VivimException">
    /// METADATA_NOT_REMOVABLE, before any upload: the file is a picture, video or sound that cannot be cleaned.
    /// </exception>
    public async Task<Attachment> AttachAsync(
        Stream file, AttachOptions options, CancellationToken cancellationToken = default)
    {
        var reason = options.IsForProfile ? PostFiles.ProfilePinReason : PostFiles.PinReason;
        var (bytes, metadata) = options.KeepMetadata ? new CleanedFile(file, MetadataState.Kept) : Clean(file);
        var uploaded = await content
            .PutViewAsync(bytes, original: file, key: "", resume: false, reason, progress: null, cancellationToken)
            .ConfigureAwait(false);
        return new Attachment(uploaded.File.Cid, new Caption(uploaded.File.MediaType, options.Alt)) { Metadata = metadata };

        static CleanedFile Clean(Stream file)
        {
            try
            {
                return MetadataRemover.Clean(file, (file as FileStream)?.Name);
            }
            catch (UncleanableFileException e)
            {
                var message = e.Explain("the file", "AttachOptions.KeepMetadata");
                throw new VivimException(UncleanableFileException.Reason, message, e);
            }
        }
    }

    /// <summary>Publishes a post. The receipt's transaction id is the post's id.</summary>
    /// <exception cref="MalformedException">
    /// The draft breaks a limit of <see cref="Document"/>, or is empty and quotes nothing.
    /// </exception>
    public Task<V1.TransactionReceipt> PostAsync(
        Draft draft, IEnumerable<Did>? mentions = null, Hash256? replyTo = null, Hash256? quote = null,
        CancellationToken cancellationToken = default)
    {
        if (draft.IsEmpty && quote is null) return RefuseEmpty();
        var post = new V1.Post
        {
            Mentions = { (mentions ?? []).Distinct().Select(did => $"{did}") },
            ReplyTo = BytesOf(replyTo),
            Quote = BytesOf(quote),
            ReplyLimit = draft.ReplyLimit,
        };
        return PublishAsync(draft, files => new() { Post = new(post) { Files = files } }, cancellationToken);
    }

    /// <summary>Passes a post on to the followers, as a quote without a text. Deleting that quote takes it back.</summary>
    public Task<V1.TransactionReceipt> RepostAsync(Hash256 post, CancellationToken cancellationToken = default) =>
        PostAsync(new Draft(""), quote: post, cancellationToken: cancellationToken);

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

    /// <summary>
    /// Reads what a post says now. An edit of the result keeps the language, the attachments and their alt texts.
    /// </summary>
    /// <returns>Null if the post is unknown or deleted, or the cluster lacks its text.</returns>
    public async Task<Draft?> ReadDraftAsync(
        Hash256 post, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        await client.AwaitCertifiedAsync(cancellationToken).ConfigureAwait(false);
        var facts = await client.ProveFactsAsync([SocialKey.Post(post)], genesis, cancellationToken).ConfigureAwait(false);
        if (facts.PostOf(post) is not { IsDeleted: false } record) return null;
        var document = await content.ReadDocumentAsync(record.Latest, record.Author, cancellationToken)
            .ConfigureAwait(false);
        return document is null ? null : Draft.Of(document, record.Latest.Files);
    }

    /// <summary>
    /// Replaces all that an own post says: start from <see cref="ReadDraftAsync"/> to keep some of it.
    /// Nodes no longer serve the earlier text, nor the files that it leaves out.
    /// </summary>
    /// <exception cref="MalformedException">The draft is empty, or breaks a limit of <see cref="Document"/>.</exception>
    public Task<V1.TransactionReceipt> EditAsync(Hash256 post, Draft draft, CancellationToken cancellationToken = default) =>
        draft.IsEmpty
            ? RefuseEmpty()
            : PublishAsync(
                draft, files => new() { EditPost = new() { Post = BytesOf(post), Files = files } }, cancellationToken);

    /// <summary>Replaces the profile. The first line of the text is the display name.</summary>
    public Task<V1.TransactionReceipt> SetProfileAsync(Draft draft, CancellationToken cancellationToken = default) =>
        PublishAsync(draft, files => new() { SetProfile = new() { Files = files } }, cancellationToken);

    /// <summary>Marks an own post as deleted.</summary>
    public Task<V1.TransactionReceipt> DeleteAsync(Hash256 post, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, new() { DeletePost = new() { Post = BytesOf(post) } }, cancellationToken);

    /// <summary>
    /// Reacts to a post with an emoji of up to 64 bytes, or 32 under rules-version 2.
    /// A person has one reaction to it.
    /// </summary>
    public Task<V1.TransactionReceipt> ReactAsync(Hash256 post, string emoji, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, new() { React = new() { Post = BytesOf(post), Emoji = emoji } }, cancellationToken);

    /// <summary>Takes back the reaction to a post.</summary>
    public Task<V1.TransactionReceipt> UnreactAsync(Hash256 post, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, new() { Unreact = new() { Post = BytesOf(post) } }, cancellationToken);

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

    private static Task<V1.TransactionReceipt> RefuseEmpty() =>
        Task.FromException<V1.TransactionReceipt>(new MalformedException("a post needs a text or a file"));

    private static ByteString BytesOf(Hash256? hash) => hash is { } present ? ByteString.CopyFrom(present.Bytes) : ByteString.Empty;

    private async Task<V1.TransactionReceipt> PublishAsync(
        Draft draft, Func<V1.PostCids, V1.TransactionBody> bodyOf, CancellationToken cancellationToken)
    {
        byte[] document = [];
        var receipt = await ExecuteAsync(Did, CreateAction, () => document, cancellationToken).ConfigureAwait(false);
        OnPublished?.Invoke(document);
        return receipt;

        Task<V1.TransactionBody> CreateAction(ulong nonce)
        {
            document = draft.ToDocument(Did, nonce).ToBytes();
            var files = new PostFiles(Cid.Of(CidCodec.Raw, document), [.. draft.Attachments.Select(one => one.Cid)]);
            return Task.FromResult(bodyOf(files.ToMessage()));
        }
    }
}
