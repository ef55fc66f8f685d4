using Google.Protobuf;
using Vivim.Actors.Peers;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Keys;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Streams;
using Kind = Vivim.Transport.V1.KadMessage.Types.Kind;

namespace Vivim.Transport.Discovery.Kademlia;

/// <summary>What a lookup has done.</summary>
/// <param name="Failure">Why the peer that was looked for could not be dialled, or null if nobody has named it.</param>
internal sealed record LookupResult(int Answers, DialException? Failure);

/// <summary>
/// Kademlia's peer routing (libp2p/specs, kad-dht). The node stores no values and no providers. Thread-safe.
/// </summary>
internal sealed class KademliaService(MultiTransport transport, PeerDirectory directory, DialGate gate)
{
    public const string ProtocolId = ProtocolIds.Kademlia;

    private const int MaxRequestBytes = 4 << 10;
    private const int MaxAnswerBytes = 128 << 10;
    private const int MaxToldAddresses = 8;

    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(10);

    private readonly TimeProvider clock = transport.Context.Clock;
    private readonly TokenBuckets requests = new(burst: 128, TimeSpan.FromMilliseconds(50), transport.Context.Clock);

    /// <summary>Handles a stream of <see cref="ProtocolId"/>, which may carry several requests.</summary>
    public async Task Serve(PeerStream stream, CancellationToken cancellation)
    {
        var asker = (Libp2pConnection)stream.Connection;
        while (await stream.ReadLength(MaxRequestBytes, cancellation) is { } length)
        {
            var request = V1.KadMessage.Parser.Read(await stream.ReadBody(length, cancellation));
            if (!requests.TryTake(asker.Origin))
            {
                transport.Context.Book.Penalize(asker.Peer, Penalty.Minor, "sent more than 20 Kademlia requests a second");
                throw new IOException("too many requests");
            }

            if (request.Kind is Kind.PutValue or Kind.AddProvider) throw new IOException("the node stores nothing");
            var answer = new V1.KadMessage { Kind = request.Kind, Key = request.Key };
            if (request.Kind != Kind.Ping) answer.CloserPeers.AddRange(ListCloser(asker, KadKey.Of(request.Key.Span)));
            await stream.WriteMessage(answer, cancellation);
        }
    }

    /// <summary>Asks ever closer peers for a key. Each peer that answers becomes a contact.</summary>
    /// <param name="sought">The lookup ends as soon as this peer is connected. Null if it only fills the table.</param>
    public async Task<LookupResult> Lookup(byte[] key, PeerId? sought, CancellationToken cancellation)
    {
        var lookup = new LookupCore(transport.Self, KadKey.Of(key));
        lookup.Add(directory.SortContacts(KadKey.Of(key)).Select(contact => contact.ToHint()));
        // A peer that has no address for others, or no room in the table, can still be asked.
        var servers = transport.ListPreferred().Where(connection => connection.Speaks(ProtocolId));
        lookup.Add(servers.Select(connection => new PeerHint(connection.Peer, [], connection.Subnet)));
        var result = new LookupResult(Answers: 0, Failure: null);
        var queries = new Dictionary<Task<List<PeerHint>>, PeerId>();
        while (sought is not { } peer || transport.FindConnection(peer) is null)
        {
            foreach (var hint in lookup.TakeNext()) queries[Query(hint, key, cancellation)] = hint.Peer;
            if (queries.Count == 0) break;
            var ended = await Task.WhenAny(queries.Keys);
            cancellation.ThrowIfCancellationRequested();
            queries.Remove(ended, out var asked);
            try
            {
                lookup.NoteAnswer(asked, await ended);
                result = result with { Answers = result.Answers + 1 };
            }
            catch (Exception e) when (e is IOException or MalformedException or OperationCanceledException)
            {
                lookup.NoteFailure(asked);
                if (asked == sought && e is DialException failure) result = result with { Failure = failure };
            }
        }

        return result;
    }

    private IEnumerable<V1.PeerAddresses> ListCloser(Libp2pConnection asker, KadKey key) => directory.SortContacts(key)
        .Where(contact => contact.Peer != asker.Peer)
        .Select(contact =>
            Protobufs.Describe(contact.Peer, contact.Addresses.Where(asker.Subnet.CanReach).Take(MaxToldAddresses)))
        .Where(peer => peer.Addrs.Count > 0)
        .Take(RoutingTable.BucketSize);

    private async Task<List<PeerHint>> Query(PeerHint hint, byte[] key, CancellationToken cancellation)
    {
        Libp2pConnection connection;
        try
        {
            connection = await gate.Connect(hint, cancellation);
        }
        catch (DialException e)
        {
            directory.NoteFailure(hint, e);
            throw;
        }

        using var deadline = new Deadline(QueryTimeout, clock, cancellation);
        // A node of another chain fails its hello, and must not lead this one into its network.
        await Task.WhenAny(connection.Introduced, connection.Closed).WaitAsync(deadline.Token);
        await using var stream = await connection.OpenStream(ProtocolId, deadline.Token);
        await stream.WriteMessage(
            new V1.KadMessage { Kind = Kind.FindNode, Key = ByteString.CopyFrom(key) }, deadline.Token);
        var answer = await stream.ReadMessage(V1.KadMessage.Parser, MaxAnswerBytes, deadline.Token);
        return
        [
            .. answer.CloserPeers.Take(RoutingTable.BucketSize).Select(peer =>
                new PeerHint(PeerId.FromBytes(peer.Id.Span), PeerRecord.KnownAddresses(peer.Addrs), connection.Subnet)),
        ];
    }
}
