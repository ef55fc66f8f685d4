using Vivim.Actors.Peers;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Sources;
using Vivim.Storage.Content;

namespace Vivim.Social.Content.Outsiders;

/// <summary>
/// Answers outsiders from the whole cluster, and from this node's feeds and cache. Thread-safe.
/// It sends only verified bytes, because outsiders would ban this node for a damaged disk, and the ban would cut the chain off too.
/// </summary>
internal sealed class OutsiderServer(ContentSources sources, IPostContent posts, TimeProvider clock) : IDisposable
{
    /// <summary>What all strangers together get.</summary>
    internal const int StrangerBytesPerSecond = 8 << 20;

    /// <summary>The requests of one kind and peer that may wait. An honest peer sends fewer.</summary>
    internal const int MaxWaiting = 16;

    /// <summary>What a request counts for besides its answer.</summary>
    private const int RequestBytes = 16 << 10;

    /// <summary>Building a file's tree costs about as much as sending a thousandth of the file.</summary>
    private const int TreeShare = 1_024;

    // Together the reads take at most five of this node's eight turns for fetching from members.
    private readonly OutsiderShare ofProtected = new(
        asks: new KeyedLimiter(perKey: 4, inAll: 16, MaxWaiting),
        reads: new KeyedLimiter(perKey: 2, inAll: 4, MaxWaiting),
        64 << 20,
        clock);

    private readonly OutsiderShare ofStrangers = new(
        asks: new KeyedLimiter(perKey: 1, inAll: 2, MaxWaiting, waitingInAll: 256),
        reads: new KeyedLimiter(perKey: 1, inAll: 1, MaxWaiting, waitingInAll: 128),
        StrangerBytesPerSecond,
        clock);

    /// <summary>Answers a request. The task ends with the answer, so a peer that asks too much is read more slowly.</summary>
    public async Task Answer(PeerId peer, ContentMessage request)
    {
        var isRead = request.Kind is ContentMessageKind.Tree or ContentMessageKind.Leaf;
        if (request is not { Files: [var file], Body.IsEmpty: true }
            || !(isRead || request.Kind is ContentMessageKind.Find or ContentMessageKind.Document))
        {
            sources.Peers.Link?.Penalize(peer, Penalty.Major, $"sent a content request {request.Kind} that no outsider may send");
            return;
        }

        if (request is { Kind: ContentMessageKind.Find, Leaf: ContentMessage.IfMissing })
        {
            // If that fails, the answer below says that the file is not here.
            await sources.Public.FetchFor(peer, file).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // Before the lookup, so that a text that arrives meanwhile is not missed.
        var exchange = sources.Outsiders.Exchange;
        if (request is { Kind: ContentMessageKind.Document, Leaf: ContentMessage.IfMissing }) exchange.AddWant(peer, file);

        var share = sources.Peers.Link?.IsProtected(peer) == true ? ofProtected : ofStrangers;
        using var turn = await (isRead ? share.Reads : share.Asks).Take(peer.Value, CancellationToken.None);
        var (kind, body) = (ContentMessageKind.Unavailable, (byte[]?)null);
        try
        {
            if (turn is null) return;
            await share.Pace();
            sources.Takedowns.RequireReadable(file);
            // Anybody can attach a present post's text to a post and delete that, so the feeds' texts are never withheld.
            var text = await sources.Texts.Read(file, CancellationToken.None);
            if (text is null && await sources.Deleted.IsWithheld(file, CancellationToken.None))
            {
                throw ErrorReason.ContentUnknown.Because();
            }

            body = isRead ? await Read(request, file, share) : await Look(request, file, text);
            kind = body is null ? ContentMessageKind.Nothing : ContentMessageKind.Answer;
        }
        catch (CallRefusedException e)
        {
            share.Forget(file);
            if (e.Reason == ErrorReason.ContentUnknown) kind = ContentMessageKind.Nothing;
        }
        finally
        {
            if (turn is not null) share.Charge(RequestBytes + (body?.Length ?? 0));
            if (body is not null) exchange.RemoveWant(peer, file);
            sources.Peers.Reply(peer, request, kind, body);
        }
    }

    public void Dispose()
    {
        ofProtected.Dispose();
        ofStrangers.Dispose();
    }

    /// <param name="text">The file, if the feeds have it.</param>
    private async Task<byte[]?> Look(ContentMessage request, Cid file, byte[]? text)
    {
        if (request.Kind == ContentMessageKind.Document) return text ?? await ReadDocument(file);
        if (text is not null) return [];
        if (await sources.Local.Inventory([file], keep: false, CancellationToken.None) is { Holdings: [Holding.Whole] }) return [];
        if (await sources.Public.OpenWhole(file, CancellationToken.None) is not null) return [];
        var survey = await sources.Survey([file], keep: false, CancellationToken.None);
        return survey.Holders(file).Count > 0 ? [] : throw survey.Unknown(file);
    }

    private async Task<byte[]?> ReadDocument(Cid cid)
    {
        try
        {
            return (await posts.ReadOwn([cid], CancellationToken.None))[0]
                ?? await posts.Fetch(cid, author: null, Reach.Cluster, CancellationToken.None);
        }
        catch (MalformedException)
        {
            return null;
        }
    }

    private async Task<byte[]?> Read(ContentMessage request, Cid file, OutsiderShare share)
    {
        if (share.ReaderOf(file) is not { } reader)
        {
            reader = await sources.Open(file, Reach.Cluster, CancellationToken.None);
            // Opening a file of one leaf may have fetched that leaf.
            share.Charge(file.Codec == CidCodec.Raw && !reader.IsLocal ? reader.Tree.Size : reader.Tree.Size / TreeShare);
            share.Remember(reader);
        }

        if (request.Kind == ContentMessageKind.Tree) return PeerSource.WriteTree(new ClaimedTree(reader.Tree.Size, reader.Tree.Nodes));
        return request.Leaf < reader.Tree.Leaves.Count ? await reader.ReadLeaf(request.Leaf, CancellationToken.None) : null;
    }
}
