using System.Net;
using Vivim.Protocol.Peers;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Discovery;
using Vivim.Transport.Discovery.Kademlia;

namespace Vivim.Tests.Transport.Discovery;

public sealed class DiscoveryCoreTests
{
    private static readonly PeerId Self = Ids.Of(-1);
    private static readonly Multiaddr Address = Multiaddr.Parse("/ip4/192.0.2.1/tcp/4001");

    [Theory]
    [InlineData("198.51.100.{0}", 8)]
    [InlineData("2001:db8:1:{0}::1", 8)]
    [InlineData("192.168.1.{0}", 64)]
    public void Many_peers_of_one_subnet_cannot_fill_the_table(string pattern, int limit)
    {
        var table = new RoutingTable(Self);
        for (var i = 0; i < 5_000; i++)
        {
            table.Add(new Contact(
                Ids.Of(i), [Address], Subnet.Of(IPAddress.Parse(pattern.Replace("{0}", $"{i % 250}"))), default));
        }

        Assert.Equal(limit, table.Contacts.Count);
        Assert.All(Enumerable.Range(5_000, 10), honest => Assert.True(table.Add(Contact(honest))));
    }

    [Fact]
    public void A_full_bucket_keeps_its_live_contacts_and_gives_up_a_stale_one()
    {
        var table = new RoutingTable(Self);
        var far = Enumerable.Range(0, 200).Where(i => KadKey.Of(Self).CommonPrefix(KadKey.Of(Ids.Of(i))) == 0).ToList();
        Assert.Equal(RoutingTable.BucketSize, far.Count(i => table.Add(Contact(i))));
        var later = TimeSpan.FromMinutes(11);
        foreach (var i in far.Skip(1)) table.Touch(Ids.Of(i), later);

        Assert.True(table.Add(Contact(far[^1]) with { SeenAt = later }));
        Assert.False(table.Add(Contact(far[^2]) with { SeenAt = later }));
        Assert.DoesNotContain(table.Contacts, contact => contact.Peer == Ids.Of(far[0]));
    }

    [Fact]
    public void A_lookup_finds_any_of_300_peers_although_a_fifth_of_the_others_are_dead()
    {
        var contacts = Enumerable.Range(0, 300).Select(Contact).ToArray();
        var random = new Random(1);
        var tables = contacts.ToDictionary(one => one.Peer, one => new Lazy<RoutingTable>(() => Fill(one.Peer)));
        var dead = contacts.Skip(240).Select(contact => contact.Peer).ToHashSet();
        foreach (var target in contacts.Take(20).ToList())
        {
            var lookup = new LookupCore(Self, target.Key);
            lookup.Add([contacts[100].ToHint()]);
            var asked = new List<PeerId>();
            while (!asked.Contains(target.Peer) && lookup.TakeNext() is { Count: > 0 } next)
            {
                asked.AddRange(next.Select(hint => hint.Peer));
                foreach (var (peer, _, _) in next)
                {
                    if (dead.Contains(peer)) lookup.NoteFailure(peer);
                    else lookup.NoteAnswer(peer, tables[peer].Value.SortBy(target.Key).Select(contact => contact.ToHint()));
                }
            }

            Assert.Contains(target.Peer, asked.Take(10));
        }

        RoutingTable Fill(PeerId owner)
        {
            var table = new RoutingTable(owner);
            foreach (var contact in contacts.OrderBy(_ => random.Next())) table.Add(contact);
            return table;
        }
    }

    [Fact]
    public void A_liar_can_neither_hide_a_peer_nor_keep_a_lookup_going()
    {
        var lookup = new LookupCore(Self, KadKey.Of(Ids.Of(0)));
        var honest = Contact(0).ToHint();
        lookup.Add([honest with { Addresses = [Multiaddr.Parse("/ip4/203.0.113.9/tcp/4001")] }, honest]);
        lookup.NoteFailure(Assert.Single(lookup.TakeNext()).Peer);
        Assert.Equal(honest, Assert.Single(lookup.TakeNext()));

        var everCloser = new Queue<Contact>(
            Enumerable.Range(1, 500).Select(Contact).OrderByDescending(one => one.Key.DistanceTo(KadKey.Of(honest.Peer))));
        var queries = 2;
        for (var asked = honest; asked is not null; asked = lookup.TakeNext().SingleOrDefault())
        {
            lookup.NoteAnswer(asked.Peer, [everCloser.Dequeue().ToHint()]);
            queries++;
        }

        Assert.InRange(queries, 20, 65);
    }

    [Fact]
    public void A_source_that_names_thousands_of_peers_gets_no_more_dials_than_another()
    {
        var candidates = new CandidateSet(new Random(1).NextDouble);
        for (var i = 0; i < 3; i++) candidates.Add(Contact(i).ToHint(), sequence: 1);
        for (var i = 10; i < 3_000; i++) candidates.Add(new PeerHint(Ids.Of(i), [Address], SubnetOf(9)), sequence: 1);

        Assert.Equal(3 + 64, candidates.Count);
        Assert.Single(candidates.Take(4, _ => true, isOnline: true, default), hint => hint.Source == SubnetOf(9));
    }

    [Fact]
    public void A_candidate_backs_off_and_is_dropped_unless_it_is_pinned_or_the_node_is_offline()
    {
        var candidates = new CandidateSet(new Random(1).NextDouble);
        candidates.Pin(Contact(0).ToHint());
        candidates.Add(Contact(1).ToHint(), sequence: 1);
        Assert.Equal(2, Take(minutes: 0, isOnline: true));
        candidates.Add(Contact(1).ToHint(), sequence: 2);
        Assert.Equal(0, Take(minutes: 0, isOnline: true));

        for (var i = 1; i <= 20; i++) Assert.Equal(2, Take(i * 2, isOnline: false));
        Take(minutes: 50, isOnline: true);
        Assert.Equal(1, candidates.Count);

        int Take(int minutes, bool isOnline) => candidates.Take(9, _ => true, isOnline, TimeSpan.FromMinutes(minutes)).Count;
    }

    [Fact]
    public void An_old_record_does_not_replace_a_newer_one()
    {
        var candidates = new CandidateSet(new Random(1).NextDouble);
        candidates.Add(Contact(1).ToHint(), sequence: 2);
        candidates.Add(Contact(1).ToHint() with { Addresses = [], IsFirstHand = false }, sequence: 1);

        Assert.Equal([Address], Assert.Single(candidates.Take(9, _ => true, isOnline: true, default)).Addresses);
    }

    [Fact]
    public void The_degree_counts_two_peers_of_a_subnet_and_closes_only_what_is_old_and_unneeded()
    {
        Outbound[] connections =
        [
            Dialled(0, subnet: 1, minutes: 9), Dialled(1, subnet: 1, minutes: 8), Dialled(2, subnet: 1, minutes: 7),
            Dialled(3, subnet: 2, minutes: 6), Dialled(4, subnet: 3, minutes: 5), Dialled(5, subnet: 4, minutes: 0),
            Dialled(6, subnet: 5, minutes: 9) with { IsActive = false, IsNeeded = true },
        ];

        var plan = DegreeCore.Plan(connections, degree: 3);

        Assert.Equal([connections[0], connections[1], connections[3]], plan.Kept);
        Assert.Equal([connections[2], connections[4]], plan.Surplus);

        static Outbound Dialled(int peer, int subnet, int minutes) =>
            new(Ids.Of(peer), SubnetOf(subnet), TimeSpan.FromMinutes(minutes), IsActive: true, IsNeeded: false);
    }

    [Fact]
    public void A_flood_of_inbound_strangers_displaces_no_dialled_peer()
    {
        var places = Enumerable.Range(0, 9)
            .Select(i => new Place(Ids.Of(i), $"origin {i}", TimeSpan.FromMinutes(9 - i), false, IsActive: true)
            {
                IsOutbound = i < 2,
            });

        Assert.Equal([2, 3, 4], PlacesCore.Surplus([.. places], maxPerAddress: 4, highWater: 8, lowWater: 6).Keys.Order());
    }

    private static Subnet SubnetOf(int number) => new($"subnet {number}", AddressScope.Public);

    private static Contact Contact(int number) => new(Ids.Of(number), [Address], SubnetOf(number), default);
}
