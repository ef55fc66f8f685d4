using Microsoft.Extensions.Logging;
using Vivim.Actors.Peers;
using Vivim.Actors.Telemetry;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Documents;
using Vivim.Social.Content.Outsiders;
using Vivim.Social.Content.Workers;

namespace Vivim.Social.Content.Sources;

/// <summary>Requests and answers on the peer channel <c>content</c>. Thread-safe.</summary>
/// <param name="members">The other members that can be reached now.</param>
/// <param name="link">The link to outsiders, or null while the node has none.</param>
internal sealed class ContentPeers(
    Action<PeerId, ContentMessage> send,
    Func<IEnumerable<(string Name, PeerId Id)>> members,
    Func<IPeerLink?> link,
    ActivityMeter meter,
    TimeProvider clock,
    ILoggerFactory loggers) : IDisposable
{
    /// <summary>The lane has more places than an honest outsider's requests take, so these requests never delay its answers.</summary>
    public static readonly PeerLane Lane =
        new("content", ContentMessage.MaxBodyBytes + 1_024) { MessagesPerSecond = 2_000, Concurrency = 32 };

    /// <summary>Leaves share their connection with votes and heartbeats, so few may be under way.</summary>
    private const int MaxFetches = 8;

    private const int MaxServed = 256;

    private static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FetchLimit = TimeSpan.FromSeconds(10);

    private readonly PeerRequests<ContentMessage> requests = new(meter, clock);
    private readonly SemaphoreSlim fetches = new(MaxFetches);
    private readonly ILogger log = loggers.CreateLogger<ContentPeers>();
    private int served;
    private (IContentSource Local, Replication Replication, OutsiderClient Relay, OutsiderServer Outsiders) server;
    private DocumentSpread documents = null!;

    public TimeProvider Clock => clock;

    public ILoggerFactory Loggers => loggers;

    public IPeerLink? Link => link();

    public IEnumerable<PeerId> Members => members().Select(member => member.Id).Distinct();

    /// <summary>The other members that can be reached now, each name once.</summary>
    public IEnumerable<(string Name, PeerId Id)> NamedMembers => members().DistinctBy(member => member.Name);

    /// <summary>The other members that can be asked now.</summary>
    public IReadOnlyList<IContentSource> Sources => [.. members().Select(member => new PeerSource(member.Name, member.Id, this))];

    /// <summary>Returns the member of a name, or null if it cannot be asked now.</summary>
    public PeerSource? Find(string name) =>
        members().Where(member => member.Name == name).Select(member => new PeerSource(name, member.Id, this)).FirstOrDefault();

    /// <summary>Says from where to answer other nodes.</summary>
    public void Serve(
        IContentSource local, Replication replication, OutsiderClient relay, OutsiderServer outsiders, DocumentSpread spread)
    {
        server = (local, replication, relay, outsiders);
        documents = spread;
    }

    /// <summary>Handles a message without blocking. Call <see cref="Serve"/> first.</summary>
    /// <returns>A task that holds an outsider's place in the lane.</returns>
    public Task Receive(PeerId peer, ContentMessage message)
    {
        if (message is { Kind: ContentMessageKind.Answer, Leaf: ContentMessage.Ahead, Files: [var early] })
            documents.Receive(peer, early, message.Body.Span);
        else if (message is { Kind: ContentMessageKind.Answer, Files: [var document] })
            server.Relay.Exchange.Receive(peer, document, message.Body.Span);
        else if (message.Kind is ContentMessageKind.Answer or ContentMessageKind.Nothing or ContentMessageKind.Unavailable)
            requests.Complete(peer, message.Id, message);
        else if (!peer.IsMember) return server.Outsiders.Answer(peer, message);
        else if (message is { Kind: ContentMessageKind.Hold, Files: [var held] }) _ = HoldDocument(peer, message, held);
        else if (message.Kind == ContentMessageKind.Outsiders || !message.Body.IsEmpty) return server.Relay.Relay(peer, message);
        else if (message is { Kind: ContentMessageKind.Wanted, Id: 0, Files: [var file] }) server.Replication.Notice(file);
        else return Answer(peer, message, server.Local);
        return Task.CompletedTask;
    }

    /// <summary>Tells the members of these names of a new pin. The message may get lost.</summary>
    public void Announce(Cid file, IReadOnlyCollection<string> names)
    {
        foreach (var member in members().Where(member => names.Contains(member.Name)))
        {
            Tell(member.Id, new ContentMessage(ContentMessageKind.Wanted, 0, [file]));
        }
    }

    /// <summary>Sends a message that has no answer.</summary>
    public void Tell(PeerId peer, ContentMessage message) => send(peer, message);

    /// <summary>Answers a request.</summary>
    public void Reply(PeerId peer, ContentMessage request, ContentMessageKind kind, ReadOnlyMemory<byte> body = default) =>
        send(peer, new ContentMessage(kind, request.Id, [], 0, body));

    /// <summary>Asks a member for a small answer.</summary>
    /// <returns>Null if the peer has nothing, or is silent.</returns>
    public async Task<ReadOnlyMemory<byte>?> Ask(
        PeerId peer, ContentMessageKind kind, IReadOnlyList<Cid> files, CancellationToken cancellation) =>
        BodyOf(await Request(peer, new ContentMessage(kind, 0, files), AskLimit, cancellation));

    /// <summary>Waits for a turn, then asks a member for a large answer.</summary>
    /// <returns>Null if the peer has nothing, or is silent.</returns>
    public async Task<ReadOnlyMemory<byte>?> Fetch(PeerId peer, ContentMessageKind kind, Cid file, int leaf, CancellationToken cancellation)
    {
        await fetches.WaitAsync(cancellation);
        try
        {
            // Not cancelled: the answer comes anyway, and a caller who hangs up must not free its turn before that.
            return BodyOf(await Request(peer, new ContentMessage(kind, 0, [file], leaf), FetchLimit, CancellationToken.None));
        }
        finally
        {
            fetches.Release();
        }
    }

    /// <summary>Gives a request its id, sends it, and waits for the answer.</summary>
    /// <returns>Null if the peer is silent, or cannot tell now.</returns>
    public async Task<ContentMessage?> Request(PeerId peer, ContentMessage request, TimeSpan limit, CancellationToken cancellation)
    {
        var answer = await requests.Ask(peer, id => send(peer, request with { Id = id }), limit, cancellation);
        return answer?.Kind == ContentMessageKind.Unavailable ? null : answer;
    }

    public void Dispose() => fetches.Dispose();

    private static ReadOnlyMemory<byte>? BodyOf(ContentMessage? answer) =>
        answer?.Kind == ContentMessageKind.Answer ? answer.Body : default(ReadOnlyMemory<byte>?);

    private async Task Answer(PeerId peer, ContentMessage request, IContentSource local)
    {
        try
        {
            if (Interlocked.Increment(ref served) > MaxServed) Drop(peer, request, "too many requests are under way");
            else if (request is { Kind: ContentMessageKind.Blame, Files: [var file] })
                await local.Blame(file, request.Leaf, CancellationToken.None);
            else if (request is { Kind: ContentMessageKind.Wanted, Files: [var upload] })
                Reply(peer, request, await TryHold(peer, upload) ? ContentMessageKind.Answer : ContentMessageKind.Nothing);
            else if (await PeerSource.Answer(request, local) is { } body) Reply(peer, request, ContentMessageKind.Answer, body);
            else Reply(peer, request, ContentMessageKind.Nothing);
        }
        catch (Exception e)
        {
            // The peer turns to another node when its request times out.
            log.LogWarning("a request of {Peer} for content has failed: {Failure}", peer, e.Message);
        }
        finally
        {
            Interlocked.Decrement(ref served);
        }
    }

    private async Task HoldDocument(PeerId peer, ContentMessage request, Cid cid)
    {
        try
        {
            await documents.Hold(cid, request.Body.Span);
            Reply(peer, request, ContentMessageKind.Answer);
        }
        catch (Exception e)
        {
            log.LogWarning("the document {File} of {Peer} cannot be stored: {Failure}", cid, peer, e.Message);
            Reply(peer, request, ContentMessageKind.Nothing);
        }
    }

    private async Task<bool> TryHold(PeerId peer, Cid file)
    {
        try
        {
            await server.Replication.Hold(file, new PeerSource($"{peer}", peer, this), CancellationToken.None);
            return true;
        }
        catch (Exception e) when (e is CallRefusedException or IOException or UnauthorizedAccessException)
        {
            log.LogWarning("the upload {File} cannot be copied from {Peer}: {Failure}", file, peer, e.Message);
            return false;
        }
    }

    private void Drop(PeerId peer, ContentMessage message, string why) =>
        log.LogDebug("dropped a content message {Kind} of {Peer}: {Why}", message.Kind, peer, why);
}
