using System.Text;
using Vivim.Actors.Peers;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Social.Content.Sources;

namespace Vivim.Social.Content.Outsiders;

/// <summary>A node of another operator that the cluster is connected to.</summary>
/// <param name="Via">The member that holds the connection, or null for this node.</param>
internal sealed record Outsider(PeerId Id, bool IsProtected, PeerId? Via = null);

/// <summary>
/// Asks outsiders, over this node's connections or those of other members. The node that holds a connection limits its use.
/// The node that wants a file verifies it. No request to an outsider takes a turn of the requests to members. Thread-safe.
/// </summary>
internal sealed class OutsiderClient(ContentPeers peers, TimeProvider clock) : IDisposable
{
    /// <summary>The most peers of each kind that one lookup asks.</summary>
    internal const int MaxProtected = 64, MaxStrangers = 8;

    /// <summary>The most peers that are asked to send a document later. It bounds the copies that a node receives.</summary>
    private const int MaxLateSenders = 8;

    /// <summary>The timeout of a small answer: a few round trips around the world.</summary>
    internal static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(3);

    /// <summary>The timeout of a tree or a leaf. Four leaves at once then need about 1 Mbit/s.</summary>
    internal static readonly TimeSpan FetchLimit = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan RelayMargin = TimeSpan.FromSeconds(1);

    /// <summary>How long silent outsiders can hold up a document that another one has.</summary>
    private static readonly TimeSpan WaveInterval = TimeSpan.FromMilliseconds(300);

    // An outsider's queue for this node holds 8 MiB and drops the rest, so few leaves may be under way.
    private readonly KeyedLimiter protectedFetches = new(perKey: 4, inAll: 32, waitingPerKey: 128);
    private readonly KeyedLimiter strangerFetches = new(perKey: 2, inAll: 8, waitingPerKey: 32, waitingInAll: 128);
    private readonly KeyedLimiter protectedAsks = new(perKey: 16, inAll: 16 * MaxProtected, waitingPerKey: 256);
    private readonly KeyedLimiter strangerAsks = new(perKey: 4, inAll: 64, waitingPerKey: 256, waitingInAll: 1_024);

    public TimeProvider Clock => clock;

    public TextExchange Exchange { get; } = new(peers);

    /// <summary>Returns null until messaging has started.</summary>
    public Func<IOperatorFinder?> GetFinder { get; set; } = () => null;

    /// <summary>The outsiders to which this node itself is connected.</summary>
    public IReadOnlyList<PeerId> Neighbours => peers.Link?.Peers ?? [];

    /// <summary>Lists the connected nodes of an operator.</summary>
    public List<Outsider> ListNodesOf(string @operator) =>
        GetFinder()?.ListPeers(@operator).ConvertAll(peer => new Outsider(peer, peers.Link?.IsProtected(peer) == true)) ?? [];

    /// <summary>Chooses the outsiders for one lookup, among the peers of all members. Protected peers come first.</summary>
    public async Task<List<Outsider>> Choose(Reach reach, CancellationToken cancellation)
    {
        if (reach == Reach.Cluster) return [];
        var ofMembers = await Task.WhenAll(peers.Members.Select(async member =>
            await peers.Ask(member, ContentMessageKind.Outsiders, [], cancellation) is { } body ? ReadList(body.Span, member) : []));
        var all = Connected().Concat(ofMembers.SelectMany(list => list))
            .OrderByDescending(outsider => outsider.IsProtected).DistinctBy(outsider => outsider.Id);
        return Sample(all, reach);
    }

    /// <summary>Sends one request. Cancellation only ends the wait for a turn, since an answer that is under way comes anyway.</summary>
    /// <returns>Null if the outsider is silent, busy or gone.</returns>
    public async Task<ContentMessage?> Request(Outsider outsider, ContentMessage request, CancellationToken cancellation) =>
        outsider.Via is { } member
            ? await peers.Request(member, For(outsider, request), LimitOf(request) + RelayMargin, CancellationToken.None)
            : await RequestConnected(outsider.Id, request, cancellation);

    /// <summary>Penalizes an outsider that has sent wrong bytes, at the node that holds the connection.</summary>
    public void Blame(Outsider outsider, Cid file)
    {
        if (outsider.Via is { } member) peers.Tell(member, For(outsider, new ContentMessage(ContentMessageKind.Blame, 0, [file])));
        else peers.Link?.Penalize(outsider.Id, Penalty.Major, $"sent wrong bytes of the file {file}");
    }

    /// <summary>
    /// Reads the verified bytes of a document. It asks in waves that double, so that a node with many peers does not get
    /// a copy from each.
    /// </summary>
    /// <param name="author">Their operator is asked first.</param>
    /// <returns>Null if no outsider has the document.</returns>
    /// <exception cref="CallRefusedException">CONTENT_UNAVAILABLE: a protected peer has not answered.</exception>
    public async Task<byte[]?> ReadDocument(Cid cid, Did? author, Reach reach, CancellationToken cancellation)
    {
        var outsiders = await ChooseFor(author, reach, cancellation);
        Dictionary<Outsider, Task<ContentMessage?>> running = [];
        var nextWave = Task.CompletedTask;
        var asked = 0;
        var silent = 0;
        while (asked < outsiders.Count || running.Count > 0)
        {
            if (asked < outsiders.Count && (running.Count == 0 || nextWave.IsCompleted))
            {
                foreach (var outsider in outsiders.Skip(asked).Take(Math.Max(2, asked)))
                {
                    var leaf = asked++ < MaxLateSenders ? ContentMessage.IfMissing : 0;
                    running[outsider] = Request(outsider, new(ContentMessageKind.Document, 0, [cid], leaf), cancellation);
                }

                nextWave = Task.Delay(WaveInterval, clock, CancellationToken.None);
            }

            List<Task> events = asked < outsiders.Count ? [.. running.Values, nextWave] : [.. running.Values];
            if (await Task.WhenAny(events).WaitAsync(cancellation) is not Task<ContentMessage?> done) continue;
            var sender = running.First(one => one.Value == done).Key;
            if (await done is null && sender.IsProtected) silent++;
            if (Verify(sender, cid, await done) is { } bytes) return bytes;
            running.Remove(sender);
        }

        return silent == 0
            ? null
            : throw ErrorReason.ContentUnavailable.Because($"no node has sent {cid}; {silent} outsiders were silent");
    }

    /// <summary>Asks one neighbour for a document, and to send it later if it lacks it.</summary>
    public async Task<byte[]?> ReadDocument(Cid cid, PeerId neighbour, CancellationToken cancellation)
    {
        var request = new ContentMessage(ContentMessageKind.Document, 0, [cid], ContentMessage.IfMissing);
        return Verify(new Outsider(neighbour, IsProtected: false), cid, await RequestConnected(neighbour, request, cancellation));
    }

    /// <summary>Handles a member's request that concerns this node's outsiders.</summary>
    public async Task Relay(PeerId member, ContentMessage request)
    {
        var id = new PeerId(Encoding.UTF8.GetString(request.Body.Span));
        if (request.Kind == ContentMessageKind.Outsiders) peers.Reply(member, request, ContentMessageKind.Answer, WriteList(Connected()));
        else if (request is { Kind: ContentMessageKind.Blame, Files: [var file] }) Blame(new Outsider(id, IsProtected: false), file);
        else
        {
            var answer = await RequestConnected(id, request with { Body = default }, CancellationToken.None);
            peers.Reply(member, request, answer?.Kind ?? ContentMessageKind.Unavailable, answer?.Body ?? default);
        }
    }

    public void Dispose()
    {
        protectedFetches.Dispose();
        strangerFetches.Dispose();
        protectedAsks.Dispose();
        strangerAsks.Dispose();
    }

    private static bool IsFetch(ContentMessage request) => request.Kind is ContentMessageKind.Tree or ContentMessageKind.Leaf;

    private static TimeSpan LimitOf(ContentMessage request) =>
        IsFetch(request) || request is { Kind: ContentMessageKind.Find, Leaf: ContentMessage.IfMissing } ? FetchLimit : AskLimit;

    private static ContentMessage For(Outsider outsider, ContentMessage request) =>
        request with { Body = Encoding.UTF8.GetBytes(outsider.Id.Value) };

    /// <summary>The choice is random, so that a retry can reach the peers that this lookup leaves out.</summary>
    private static List<Outsider> Sample(IEnumerable<Outsider> outsiders, Reach reach)
    {
        var strangers = reach switch
        {
            Reach.Network => MaxProtected,
            Reach.Strangers => MaxStrangers,
            _ => 0,
        };
        var byProtection = outsiders.Shuffle().ToLookup(outsider => outsider.IsProtected);
        return [.. byProtection[true].Take(MaxProtected), .. byProtection[false].Take(strangers)];
    }

    private static byte[] WriteList(List<Outsider> outsiders) => outsiders
        .Aggregate(new CanonicalWriter(), (writer, outsider) => writer.U8(outsider.IsProtected ? (byte)1 : (byte)0).Text(outsider.Id.Value))
        .ToArray();

    private static List<Outsider> ReadList(ReadOnlySpan<byte> body, PeerId member)
    {
        const int longestId = 80;
        var reader = new CanonicalReader(body);
        var outsiders = new List<Outsider>();
        while (reader.Remaining > 0)
            outsiders.Add(new Outsider(IsProtected: reader.U8() == 1, Id: new PeerId(reader.Text(longestId)), Via: member));
        return outsiders;
    }

    private byte[]? Verify(Outsider sender, Cid document, ContentMessage? answer)
    {
        if (answer is not { Kind: ContentMessageKind.Answer, Body: var bytes }) return null;
        if (TextExchange.IsDocument(document, bytes.Span)) return bytes.ToArray();
        Blame(sender, document);
        return null;
    }

    private async Task<List<Outsider>> ChooseFor(Did? author, Reach reach, CancellationToken cancellation)
    {
        var chosen = await Choose(reach, cancellation);
        var isChoice = chosen.Count > 2 || (reach == Reach.Network && chosen.Count > 0);
        if (!isChoice || author is not { } person || GetFinder() is not { } finder) return chosen;
        if (await finder.ListOperators([person], cancellation) is not [var name]) return chosen;
        if (reach == Reach.Network) await finder.Connect(name, cancellation);
        var own = ListNodesOf(name).Where(node => node.IsProtected || reach >= Reach.Strangers);
        return [.. own.Concat(chosen).DistinctBy(outsider => outsider.Id)];
    }

    private List<Outsider> Connected() =>
        peers.Link is { } link ? Sample(link.Peers.Select(peer => new Outsider(peer, link.IsProtected(peer))), Reach.Network) : [];

    private async Task<ContentMessage?> RequestConnected(PeerId peer, ContentMessage request, CancellationToken cancellation)
    {
        if (peers.Link is not { } link || !link.Peers.Contains(peer)) return null;
        var turns = link.IsProtected(peer)
            ? IsFetch(request) ? protectedFetches : protectedAsks
            : IsFetch(request) ? strangerFetches : strangerAsks;
        using var deadline = new CancellationTokenSource(LimitOf(request), clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellation);
        try
        {
            using var turn = await turns.Take(peer.Value, stop.Token);
            return turn is null ? null : await peers.Request(peer, request, Timeout.InfiniteTimeSpan, deadline.Token);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }
}
