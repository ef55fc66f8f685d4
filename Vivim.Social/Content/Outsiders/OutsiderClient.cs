using System.Text;
using Vivim.Actors.Peers;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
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
internal sealed class OutsiderClient(ContentPeers peers, TimeProvider clock)
{
    /// <summary>The most peers of each kind that one lookup asks.</summary>
    internal const int MaxProtected = 64, MaxStrangers = 8;

    /// <summary>The timeout of a small answer: a few round trips around the world.</summary>
    internal static readonly TimeSpan AskLimit = TimeSpan.FromSeconds(3);

    /// <summary>The timeout of a tree or a leaf. Four leaves at once then need about 1 Mbit/s.</summary>
    private static readonly TimeSpan FetchLimit = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan RelayMargin = TimeSpan.FromSeconds(1);

    // An outsider's queue for this node holds 8 MiB and drops the rest, so few leaves may be under way.
    private readonly Turns protectedFetches = new(perKey: 4, inAll: 32, waitingPerKey: 128);
    private readonly Turns strangerFetches = new(perKey: 2, inAll: 8, waitingPerKey: 32, waitingInAll: 128);
    private readonly Turns protectedAsks = new(perKey: 16, inAll: 16 * MaxProtected, waitingPerKey: 256);
    private readonly Turns strangerAsks = new(perKey: 4, inAll: 64, waitingPerKey: 32, waitingInAll: 256);

    public TimeProvider Clock => clock;

    /// <summary>Chooses the outsiders for one lookup, among the peers of all members. Protected peers come first.</summary>
    public async Task<List<Outsider>> Choose(Reach reach, CancellationToken cancellation)
    {
        if (reach == Reach.Cluster) return [];
        var ofMembers = await Task.WhenAll(peers.Members.Select(async member =>
            await peers.Ask(member, ContentMessageKind.Outsiders, [], cancellation) is { } body ? ReadList(body.Span, member) : []));
        var all = Connected().Concat(ofMembers.SelectMany(list => list))
            .OrderByDescending(outsider => outsider.IsProtected).DistinctBy(outsider => outsider.Id);
        return Sample(all).FindAll(outsider => outsider.IsProtected || reach == Reach.Strangers);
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

    /// <summary>Reads the verified bytes of a post's document. Documents are small and many, so this asks all outsiders at once.</summary>
    /// <returns>Null if no outsider has the document.</returns>
    /// <exception cref="CallRefusedException">CONTENT_UNAVAILABLE: a protected peer has not answered.</exception>
    public async Task<byte[]?> ReadDocument(Cid cid, Reach reach, CancellationToken cancellation)
    {
        var request = new ContentMessage(ContentMessageKind.Document, 0, [cid]);
        var asked = (await Choose(reach, cancellation))
            .ConvertAll(async outsider => (Outsider: outsider, Answer: await Request(outsider, request, cancellation)));
        var silent = new List<PeerId>();
        await foreach (var done in Task.WhenEach(asked).WithCancellation(cancellation))
        {
            var (outsider, answer) = await done;
            if (answer is null && outsider.IsProtected) silent.Add(outsider.Id);
            if (answer is not { Kind: ContentMessageKind.Answer, Body: var bytes }) continue;
            if (bytes.Length <= Document.MaxSize && Cid.Of(CidCodec.Raw, bytes.Span) == cid) return bytes.ToArray();
            Blame(outsider, cid);
        }

        return silent.Count == 0
            ? null
            : throw ErrorReason.ContentUnavailable.Because($"no node has sent {cid}; {silent.Count} outsiders were silent");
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

    private static bool IsFetch(ContentMessage request) => request.Kind is ContentMessageKind.Tree or ContentMessageKind.Leaf;

    private static TimeSpan LimitOf(ContentMessage request) => IsFetch(request) ? FetchLimit : AskLimit;

    private static ContentMessage For(Outsider outsider, ContentMessage request) =>
        request with { Body = Encoding.UTF8.GetBytes(outsider.Id.Value) };

    /// <summary>The choice is random, so that a retry can reach the peers that this lookup leaves out.</summary>
    private static List<Outsider> Sample(IEnumerable<Outsider> outsiders)
    {
        var byProtection = outsiders.Shuffle().ToLookup(outsider => outsider.IsProtected);
        return [.. byProtection[true].Take(MaxProtected), .. byProtection[false].Take(MaxStrangers)];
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

    private List<Outsider> Connected() =>
        peers.Link is { } link ? Sample(link.Peers.Select(peer => new Outsider(peer, link.IsProtected(peer)))) : [];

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
