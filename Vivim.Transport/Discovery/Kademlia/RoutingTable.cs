using Google.Protobuf;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;

namespace Vivim.Transport.Discovery.Kademlia;

/// <summary>A peer to which this node has had a connection.</summary>
/// <param name="Subnet">Where that connection has led. The peer cannot choose it, as it can its addresses.</param>
/// <param name="SeenAt">When it was last connected.</param>
internal sealed record Contact(PeerId Peer, IReadOnlyList<Multiaddr> Addresses, Subnet Subnet, TimeSpan SeenAt)
{
    public KadKey Key { get; } = KadKey.Of(Peer);

    /// <summary>Its signed peer record. May be empty.</summary>
    public ByteString Record { get; init; } = ByteString.Empty;

    /// <summary>Whether it relays for others.</summary>
    public bool IsRelay { get; init; }

    public PeerHint ToHint() => new(Peer, Addresses, Subnet) { IsFirstHand = true };
}

/// <summary>
/// Kademlia's buckets. A live contact is never displaced, and one subnet gets only a small share, so new ids alone
/// cannot take the table over. A deterministic core.
/// </summary>
internal sealed class RoutingTable(PeerId self)
{
    /// <summary>k: the contacts of a bucket, and the peers in an answer.</summary>
    public const int BucketSize = 20;

    /// <summary>The contacts of one subnet, in a bucket and in the table.</summary>
    private const int SubnetPerBucket = 2, SubnetPerTable = 8;

    /// <summary>The same for a private network, and for all peers over Tor.</summary>
    private const int SharedPerBucket = 10, SharedPerTable = 64;

    /// <summary>A contact that has been away this long makes room for a connected one.</summary>
    private static readonly TimeSpan StaleAge = TimeSpan.FromMinutes(10);

    private readonly KadKey own = KadKey.Of(self);
    private readonly Dictionary<PeerId, Contact> contacts = [];

    public IReadOnlyCollection<Contact> Contacts => contacts.Values;

    /// <summary>Adds or updates a contact.</summary>
    /// <returns>False if its bucket or its subnet's share is full.</returns>
    public bool Add(Contact contact)
    {
        if (contact.Peer == self) return false;
        contacts.Remove(contact.Peer);
        var index = own.CommonPrefix(contact.Key);
        var isShared = contact.Subnet.IsShared;
        var hasRoom = MakeRoom(one => IsNeighbour(one) && IsInBucket(one), isShared ? SharedPerBucket : SubnetPerBucket)
            && MakeRoom(IsNeighbour, isShared ? SharedPerTable : SubnetPerTable)
            && MakeRoom(IsInBucket, BucketSize);
        if (hasRoom) contacts[contact.Peer] = contact;
        return hasRoom;

        bool IsNeighbour(Contact other) => other.Subnet == contact.Subnet;

        bool IsInBucket(Contact other) => own.CommonPrefix(other.Key) == index;

        bool MakeRoom(Func<Contact, bool> competes, int limit)
        {
            var rivals = contacts.Values.Where(competes).ToList();
            if (rivals.Count < limit) return true;
            return rivals.MinBy(rival => rival.SeenAt) is { } oldest
                && contact.SeenAt - oldest.SeenAt >= StaleAge
                && contacts.Remove(oldest.Peer);
        }
    }

    /// <summary>Notes that a peer is connected, if it is a contact.</summary>
    /// <returns>False if it is none.</returns>
    public bool Touch(PeerId peer, TimeSpan now)
    {
        if (!contacts.TryGetValue(peer, out var contact)) return false;
        contacts[peer] = contact with { SeenAt = now };
        return true;
    }

    public void Remove(PeerId peer) => contacts.Remove(peer);

    /// <summary>Drops the contacts that were last connected before a time.</summary>
    public void RemoveUnseen(TimeSpan since)
    {
        foreach (var (peer, contact) in contacts)
        {
            if (contact.SeenAt < since) contacts.Remove(peer);
        }
    }

    /// <summary>All contacts, the closest to a key first.</summary>
    public List<Contact> SortBy(KadKey key) => [.. contacts.Values.OrderBy(contact => contact.Key.DistanceTo(key))];
}
