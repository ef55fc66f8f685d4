using System.Net;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;

namespace Vivim.Tests.Transport.Connections;

public sealed class PlacesCoreTests
{
    [Fact]
    public void Whoever_comes_the_limits_hold_and_neither_the_newcomer_nor_a_protected_peer_loses_its_last_place()
    {
        var (random, places) = (new Random(1), new List<Place>());
        for (var i = 0; i < 2_000; i++)
        {
            var peer = random.Next(60);
            places.Add(Stranger(peer, $"{random.Next(8)}") with { IsProtected = peer < 5, IsActive = random.Next(2) == 0 });
            var surplus = PlacesCore.Surplus(places, maxPerAddress: 3, highWater: 12, lowWater: 9);
            var staying = places.Where((_, index) => !surplus.ContainsKey(index)).ToList();

            Assert.DoesNotContain(places.Count - 1, surplus.Keys);
            Assert.Empty(places.Where(one => one.IsProtected).Select(one => one.Peer).Except(staying.Select(one => one.Peer)));
            Assert.InRange(staying.Count(one => !one.IsProtected), 0, 12);
            Assert.DoesNotContain(staying.Where(one => !one.IsProtected).CountBy(one => one.Origin), crowd => crowd.Value > 3);
            Assert.DoesNotContain(staying.CountBy(one => one.Peer), own => own.Value > ConnectionLimits.MaxPerPeer);
            places = [.. staying.Select(one => one with { Age = one.Age + TimeSpan.FromSeconds(1) })];
        }
    }

    [Fact]
    public void Passive_strangers_go_first_and_then_the_oldest_of_the_most_crowded_address()
    {
        var old = PlacesCore.Grace;
        Place[] places =
        [
            Stranger(0, "a") with { Age = old, IsActive = true }, Stranger(1, "b") with { Age = old, IsActive = true },
            Stranger(2, "b") with { Age = old, IsActive = true }, Stranger(3, "c") with { Age = old }, Stranger(4, "d"),
        ];
        Assert.Empty(PlacesCore.Surplus(places, 9, highWater: 5, lowWater: 1));
        Assert.Equal([3], PlacesCore.Surplus(places, 9, highWater: 4, lowWater: 4).Keys);
        var surplus = PlacesCore.Surplus(places, 9, highWater: 4, lowWater: 3);
        Assert.Equal([1, 3], surplus.Keys.Order());
        Assert.Contains("peers.high-water", surplus[1]);
    }

    [Theory]
    [InlineData("::ffff:192.0.2.1", "192.0.2.1")]
    [InlineData("2001:db8:1:ffff::7", "2001:db8:1::/48")]
    public void One_subscriber_is_one_origin(string address, string origin) =>
        Assert.Equal(origin, PlacesCore.OriginOf(IPAddress.Parse(address)));

    private static Place Stranger(int peer, string origin) => new(new PeerId($"{peer}"), origin, TimeSpan.Zero, false, false);
}
