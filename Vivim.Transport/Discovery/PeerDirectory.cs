using Google.Protobuf;
using Vivim.Actors.Peers;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Discovery.Kademlia;
using Vivim.Transport.Keys;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Relay;

namespace Vivim.Transport.Discovery;

/// <summary>
/// The peers that a node knows of: the contacts that it has met, and the candidates that it could dial. It is the shell of a
/// <see cref="RoutingTable"/> and a <see cref="CandidateSet"/>. Thread-safe.
/// </summary>
internal sealed class PeerDirectory(MultiTransport transport)
{
    private static readonly TimeSpan ContactLifetime = TimeSpan.FromHours(1);

    private readonly Lock gate = new();
    private readonly RoutingTable table = new(transport.Self);
    private readonly CandidateSet candidates = new(Random.Shared.NextDouble);
    private readonly long begun = transport.Context.Clock.GetTimestamp();

    /// <summary>The connected peers for which the table has no room.</summary>
    private readonly Dictionary<KadKey, Contact> overflow = [];

    /// <summary>The description from which each connected peer's contact was made.</summary>
    private Dictionary<PeerId, PeerDescription> observed = [];

    public List<Contact> Contacts
    {
        get
        {
            lock (gate) return [.. table.Contacts];
        }
    }

    public int Candidates
    {
        get
        {
            lock (gate) return candidates.Count;
        }
    }

    private TimeSpan Now => transport.Context.Clock.GetElapsedTime(begun);

    /// <summary>
    /// All contacts, the closest to a key first. A connected peer with that very key leads even if the table has no room
    /// for it, since its relay may be the only node that knows it.
    /// </summary>
    public List<Contact> SortContacts(KadKey key)
    {
        lock (gate)
        {
            var sorted = table.SortBy(key);
            if (overflow.GetValueOrDefault(key) is { } sought) sorted.Insert(0, sought);
            return sorted;
        }
    }

    /// <summary>Makes contacts of the connected peers that take part in discovery. To be called every second.</summary>
    public void Observe()
    {
        var connected = transport.ListPreferred()
            .FindAll(one => one.Introduced.IsCompleted && one.Speaks(KademliaService.ProtocolId));
        lock (gate)
        {
            var before = observed;
            observed = [];
            foreach (var connection in connected)
            {
                if (connection.Description is not { } description) continue;
                observed[connection.Peer] = description;
                if (ReferenceEquals(before.GetValueOrDefault(connection.Peer), description))
                {
                    table.Touch(connection.Peer, Now);
                }
                else
                {
                    AddContact(connection, description);
                }
            }

            foreach (var gone in before.Keys.Except(observed.Keys)) overflow.Remove(KadKey.Of(gone));
            table.RemoveUnseen(Now - ContactLifetime);
        }
    }

    /// <summary>
    /// Drops a contact that has not answered at its own addresses. Another peer's wrong hint drops nobody.
    /// </summary>
    public void NoteFailure(PeerHint hint, DialException failure)
    {
        // Without any connection, the node itself may be offline.
        if (failure.Failures.All(one => one.Cause == DialCause.Forbidden) || transport.Connections.Count == 0) return;
        lock (gate)
        {
            if (table.Contacts.Any(one => one.Peer == hint.Peer && one.Addresses.SequenceEqual(hint.Addresses)))
            {
                table.Remove(hint.Peer);
            }
        }
    }

    /// <inheritdoc cref="CandidateSet.NoteSuccess"/>
    public void NoteSuccess(PeerId peer)
    {
        lock (gate) candidates.NoteSuccess(peer);
    }

    public bool IsCandidate(PeerId peer)
    {
        lock (gate) return candidates.Contains(peer);
    }

    /// <inheritdoc cref="CandidateSet.Pin"/>
    public void Pin(PeerHint hint)
    {
        lock (gate) candidates.Pin(hint);
    }

    /// <summary>Takes a peer with those of its addresses that its source may name.</summary>
    /// <inheritdoc cref="CandidateSet.Add" path="/param"/>
    public void AddCandidate(PeerHint hint, ulong sequence = 0)
    {
        List<Multiaddr> allowed = [.. hint.Addresses.Where(address => AddressPolicy.Allows(hint.Source, address))];
        if (allowed.Count == 0 || hint.Peer == transport.Self) return;
        lock (gate) candidates.Add(hint with { Addresses = allowed }, sequence);
    }

    /// <summary>Takes the signed records that a peer has passed on. A forged one costs that peer points.</summary>
    public void AddRecords(Libp2pConnection from, IReadOnlyList<ByteString> envelopes)
    {
        try
        {
            foreach (var record in envelopes.Where(one => PeerRecord.IsIn(one.Span))
                .Select(one => PeerRecord.Open(one.Span)))
            {
                AddCandidate(new PeerHint(record.Peer, record.Addresses, from.Subnet), record.Sequence);
            }
        }
        catch (MalformedException e)
        {
            transport.Context.Book.Penalize(from.Peer, Penalty.Major, $"passed on a false peer record: {e.Message}");
        }
    }

    /// <inheritdoc cref="CandidateSet.Take"/>
    public List<PeerHint> TakeCandidates(int count, Func<PeerHint, bool> fits, bool isOnline)
    {
        lock (gate) return candidates.Take(count, fits, isOnline, Now);
    }

    /// <inheritdoc cref="CandidateSet.ResetBackoffs"/>
    public void ResetBackoffs()
    {
        lock (gate) candidates.ResetBackoffs();
    }

    private void AddContact(Libp2pConnection connection, PeerDescription description)
    {
        // A dialled address works even if the peer does not know it as its own. A punched one works for nobody else.
        Multiaddr[] dialled =
            connection is { IsInbound: false, IsPunched: false, IsRelayed: false } ? [connection.Address] : [];
        var told = description.Addresses.Select(address => address.WithoutPeer());
        List<Multiaddr> addresses =
            [.. told.Union(dialled).Where(address => AddressPolicy.Allows(connection.Subnet, address))];
        overflow.Remove(KadKey.Of(connection.Peer));
        if (addresses.Count == 0)
        {
            table.Remove(connection.Peer);
            return;
        }

        var contact = new Contact(connection.Peer, addresses, connection.Subnet, Now)
        {
            Record = connection.SharedRecord,
            IsRelay = connection.Speaks(RelayProtocol.HopId),
        };
        if (!table.Add(contact))
        {
            overflow[contact.Key] = contact;
            return;
        }

        var sequence = contact.Record.IsEmpty ? 0 : PeerRecord.Open(contact.Record.Span).Sequence;
        candidates.Add(contact.ToHint(), sequence);
    }
}
