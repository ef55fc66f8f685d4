using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Input;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Media;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// Posts, reposts, edits and the profile (docs/spec/social.md). Each action waits for its receipt.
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
        var caption = PixelSize.AddTo(new Caption(uploaded.File.MediaType, options.Alt), bytes);
        return new Attachment(uploaded.File.Cid, caption) { Metadata = metadata };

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

    /// <summary>
    /// Publishes a post. The receipt's transaction id is the post's id. An empty quote is a repost, and a repost's id stands
    /// for its original.
    /// </summary>
    /// <param name="mentions">Whom to mention beside those of the draft.</param>
    /// <exception cref="MalformedException">
    /// The draft breaks a limit of <see cref="Document"/>, or is empty and quotes nothing.
    /// </exception>
    public async Task<V1.TransactionReceipt> PostAsync(
        Draft draft, IEnumerable<Did>? mentions = null, Hash256? replyTo = null, Hash256? quote = null,
        CancellationToken cancellationToken = default)
    {
        if (draft.IsEmpty && quote is null) throw RefuseEmpty();
        if (draft.IsEmpty && replyTo is null) return await RepostAsync(quote.GetValueOrDefault(), cancellationToken).ConfigureAwait(false);

        draft = draft with { Mentions = [.. mentions ?? [], .. draft.Mentions ?? []] };
        draft = await AddCardAsync(draft, cancellationToken).ConfigureAwait(false);
        return await RespondAsync(
                [replyTo, quote], posts => PublishPostAsync(draft, posts[0], posts[1], cancellationToken), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Passes a post on to the followers, once. The receipt has the repost's id, and deleting that takes it back.</summary>
    public async Task<V1.TransactionReceipt> RepostAsync(Hash256 post, CancellationToken cancellationToken = default)
    {
        var hasAction = await HasRulesAsync(RepostAction.RulesVersion, cancellationToken).ConfigureAwait(false);
        return await RespondAsync([post], posts => SendAsync(posts[0]), cancellationToken).ConfigureAwait(false);

        Task<V1.TransactionReceipt> SendAsync(Hash256? original) => hasAction
            ? ExecuteNextAsync(Did, new() { Repost = new() { Post = BytesOf(original) } }, cancellationToken)
            : PublishPostAsync(new Draft(""), replyTo: null, original, cancellationToken);
    }

    /// <summary>
    /// Reads what a post says now. An edit of the result keeps the language, the warning, the attachments and their alt texts.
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
    /// Nodes no longer serve the earlier text, nor the files that it leaves out. Before rules-version 5, the mentions stay.
    /// </summary>
    /// <exception cref="MalformedException">The draft breaks a limit of <see cref="Document"/>, or says nothing.</exception>
    public async Task<V1.TransactionReceipt> EditAsync(Hash256 post, Draft draft, CancellationToken cancellationToken = default)
    {
        var shown = await client.Feeds(key).FindAsync(post, cancellationToken).ConfigureAwait(false);
        if (draft.IsEmpty && shown is not { Quote.Length: > 0 }) throw RefuseEmpty();

        // The card and the mentions that came from the earlier text go with it.
        var earlierText = shown?.Text ?? "";
        if (draft.Card is { } card && card.ToMessage().Equals(shown?.Card) && HasLostLink(card, earlierText, draft.Text))
        {
            draft = draft with { Card = null };
        }

        var present = shown is null ? null : Mentions.Find(string.Join(' ', shown.Mentions), needsSign: false);
        var dropped = Mentions.Find(earlierText, needsSign: false).Except(Mentions.Find(draft.Text, needsSign: false));
        draft = draft with { Mentions = draft.Mentions ?? present?.Except(dropped).ToList() };
        var wanted = draft.ToDocument(Did, nonce: 0).Mentions;
        var changesMentions = draft.Mentions is not null && !(present?.ToHashSet().SetEquals(wanted) ?? false)
            && await HasRulesAsync(RepostAction.RulesVersion, cancellationToken).ConfigureAwait(false);
        var edit = new V1.EditPost
        {
            Post = BytesOf(post),
            Mentions = changesMentions ? new V1.MentionList { Persons = { wanted.Select(did => $"{did}") } } : null,
        };
        if (LinkCard.FindLink(draft.Text) != LinkCard.FindLink(earlierText) || shown?.Card is not null)
        {
            draft = await AddCardAsync(draft, cancellationToken).ConfigureAwait(false);
        }

        return await PublishAsync(draft, files => new() { EditPost = new(edit) { Files = files } }, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Replaces the profile.</summary>
    /// <exception cref="MalformedException">The draft breaks a limit of <see cref="Document"/>.</exception>
    public Task<V1.TransactionReceipt> SetProfileAsync(Draft draft, CancellationToken cancellationToken = default)
    {
        if (draft.Name is null)
        {
            var split = ProfileText.Parse(PastedText.NormalizeLines(draft.Text));
            draft = draft with { Name = split.Name.Replace('\t', ' '), Text = split.About, IsAgent = draft.IsAgent || split.IsAgent };
        }

        return PublishAsync(draft, files => new() { SetProfile = new() { Files = files } }, cancellationToken);
    }

    private static MalformedException RefuseEmpty() => new("a post needs a text or a file");

    /// <summary>The app also makes a card for a link without a scheme, which only its host gives away.</summary>
    private static bool HasLostLink(LinkCard card, string earlier, string text) =>
        LinkCard.FindLink(earlier) != LinkCard.FindLink(text)
        || (Uri.TryCreate(card.Url, UriKind.Absolute, out var url) && earlier.Contains(url.Host, StringComparison.OrdinalIgnoreCase)
            && !text.Contains(url.Host, StringComparison.OrdinalIgnoreCase));

    private async Task<bool> HasRulesAsync(uint version, CancellationToken cancellationToken) =>
        (await client.GetStatusAsync(cancellationToken).ConfigureAwait(false)).RulesVersion >= version;

    /// <summary>A post is worth more than its card, so it goes without one that cannot be had, or does not fit.</summary>
    private async Task<Draft> AddCardAsync(Draft draft, CancellationToken cancellationToken)
    {
        if (draft is not { Card: null, OmitsCard: false } || LinkCard.FindLink(draft.Text) is not { } link) return draft;
        try
        {
            var card = await client.Feeds(key).MakeLinkCardAsync(link, cancellationToken).ConfigureAwait(false);
            var withCard = draft with { Card = card with { Url = link } };
            withCard.ToDocument(Did, nonce: 0).Check();
            return withCard;
        }
        catch (Exception e) when (e is VivimException or MalformedException)
        {
            return draft;
        }
    }

    /// <summary>
    /// Acts on some posts. The rules know the original of a repost, but only the node knows that of an empty quote from
    /// before rules-version 5. So if the action fails in a way that such a repost explains, it is repeated on the originals.
    /// </summary>
    private async Task<V1.TransactionReceipt> RespondAsync(
        Hash256?[] posts, Func<Hash256?[], Task<V1.TransactionReceipt>> act, CancellationToken cancellationToken)
    {
        try
        {
            return await act(posts).ConfigureAwait(false);
        }
        catch (VivimException e) when (e.Reason == ErrorReason.PostIsRepost.Name || e.Reason == "NOT_REACTED")
        {
            var shown = await client.Feeds(key).FindAllAsync(posts.OfType<Hash256>().Select(id => $"{id}"), cancellationToken)
                .ConfigureAwait(false);
            var originals = Array.ConvertAll(posts, id =>
                shown.FirstOrDefault(post => post.IsRepost && post.Id == $"{id}") is { } repost ? Hash256.FromHex(repost.Quote) : id);
            if (originals.SequenceEqual(posts)) throw;
            return await act(originals).ConfigureAwait(false);
        }
    }

    private Task<V1.TransactionReceipt> PublishPostAsync(Draft draft, Hash256? replyTo, Hash256? quote, CancellationToken cancellationToken)
    {
        var post = new V1.Post
        {
            Mentions = { (draft.Mentions ?? []).Union(Mentions.Find(draft.Text)).Select(did => $"{did}") },
            ReplyTo = BytesOf(replyTo),
            Quote = BytesOf(quote),
            ReplyLimit = draft.ReplyLimit,
        };
        return PublishAsync(draft, files => new() { Post = new(post) { Files = files } }, cancellationToken);
    }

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
