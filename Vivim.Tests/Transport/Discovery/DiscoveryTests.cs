using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Transport;
using Vivim.Transport.Connections;
using Vivim.Transport.Discovery;
using Vivim.Transport.Discovery.Mdns;
using Vivim.Transport.Keys;
using Vivim.Transport.Overlays;

namespace Vivim.Tests.Transport.Discovery;

public sealed class DiscoveryTests : IAsyncLifetime
{
    private readonly OverlayLab lab = new(new FakeTimeProvider());
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-discovery-");

    private string FilePath => Path.Combine(folder.FullName, KnownPeersFile.Name);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await lab.DisposeAsync();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_node_that_knows_one_peer_keeps_its_degree_and_replaces_killed_peers()
    {
        var others = await StartStar(6);
        var node = await lab.Start(new OverlaySettings { Bootstrap = [others[0].Address], Degree = 2 });
        await lab.AdvanceUntil(() => node.Overlay.Directory.Contacts.Count == 6);
        await lab.AdvanceUntil(() => node.Peers.Count == 2);

        var first = node.Peers;
        foreach (var victim in others.Where(other => first.Contains(other.Id))) await lab.Stop(victim);

        await lab.AdvanceUntil(() => !node.Peers.Overlaps(first) && node.Overlay.Keeper!.Kept == 2);
        Assert.False(NetworkReport.Of(node.Overlay).Discovery.IsDegraded);
    }

    [Fact]
    public async Task A_lookup_walks_along_a_line_and_a_node_that_does_not_serve_is_told_to_nobody()
    {
        var line = new List<OverlayPeer> { await lab.Start() };
        for (var i = 1; i < 5; i++)
        {
            line.Add(await lab.Start());
            await line[i].Connect(line[i - 1].Address);
        }

        var hidden = await lab.Start(new OverlaySettings { Serves = false });
        await hidden.Connect(line[3].Address);
        await lab.AdvanceUntil(() => line.Sum(one => one.Overlay.Directory.Contacts.Count) == 8);

        Assert.Equal(line[4].Address.WithoutPeer(), (await line[0].Overlay.Finder.Find(line[4].Id, default)).Address);
        Assert.Empty(
            (await Assert.ThrowsAsync<DialException>(() => line[0].Overlay.Finder.Find(hidden.Id, default))).Failures);
    }

    [Fact]
    public async Task A_restarted_node_rejoins_without_its_bootstrap_peer()
    {
        var others = await StartStar(2);
        var settings = new OverlaySettings { Bootstrap = [others[0].Address] };
        var before = await lab.Start(settings, file: new KnownPeersFile(FilePath, NullLogger.Instance));
        await lab.AdvanceUntil(() => File.Exists(FilePath) && File.ReadAllText(FilePath).Contains(others[1].Id.Value));
        await lab.Stop(before);
        await lab.Stop(others[0]);

        var after = await lab.Start(settings, file: new KnownPeersFile(FilePath, NullLogger.Instance));

        await lab.AdvanceUntil(() => after.Peers.Contains(others[1].Id));
    }

    [Fact]
    public async Task A_node_without_any_peer_says_why_and_ignores_a_damaged_file()
    {
        var gone = await lab.Start();
        var address = gone.Address;
        await lab.Stop(gone);
        await File.WriteAllBytesAsync(FilePath, [0xff, 0, 1]);

        var node = await lab.Start(
            new OverlaySettings { Bootstrap = [address] }, file: new KnownPeersFile(FilePath, NullLogger.Instance));

        await lab.AdvanceUntil(() => node.Overlay.Keeper!.LastFailure is not null);
        var finding = NetworkReport.Of(node.Overlay).Discovery;
        Assert.True(finding.IsDegraded);
        Assert.Contains($"cannot connect to {gone.Id}: {address.WithoutPeer()}: ", finding.Detail);
    }

    [Fact]
    public async Task An_altered_record_adds_no_candidate_and_costs_its_sender_points()
    {
        var node = await lab.Start();
        var liar = await lab.Start();
        var connection = await node.Connect(liar.Address);
        var record = PeerRecord.Seal(liar.Peer.Key, 1, [Multiaddr.Parse("/ip4/192.0.2.1/tcp/4001")]);
        record[record.AsSpan().IndexOf((byte[])[192, 0, 2, 1])] = 198;

        node.Overlay.Directory.AddRecords(connection, [ByteString.CopyFrom(record)]);

        Assert.Equal(0, node.Overlay.Directory.Candidates);
        Assert.Contains("false peer record", Assert.Single(node.Peer.Book.StandingOf(liar.Id).Offences).Reason);
    }

    [Fact]
    public void An_mDNS_name_may_point_back_but_not_go_round_in_a_circle()
    {
        var address = Multiaddr.Parse($"/ip4/192.168.1.2/tcp/4001/p2p/{Ids.Of(1)}");
        var text = System.Text.Encoding.ASCII.GetBytes($"dnsaddr={address}");
        var packet = MdnsCodec.EncodeQuery();
        Assert.True(MdnsCodec.Decode(packet).IsQuery);
        packet[2] = 0x84;
        packet[7] = 1;
        byte[] rest = [0, 16, 0, 1, 0, 0, 0, 120, 0, (byte)(text.Length + 1), (byte)text.Length, .. text];

        Assert.Equal([address], MdnsCodec.Decode([.. packet, 1, (byte)'a', 0xC0, 12, .. rest]).Addresses);
        Assert.Throws<MalformedException>(() => MdnsCodec.Decode([.. packet, 0xC0, (byte)packet.Length, .. rest]));
    }

    /// <summary>Peers that look for nobody. All are connected to the first.</summary>
    private async Task<List<OverlayPeer>> StartStar(int count)
    {
        var star = new List<OverlayPeer> { await lab.Start() };
        while (star.Count < count)
        {
            star.Add(await lab.Start());
            await star[^1].Connect(star[0].Address);
        }

        return star;
    }
}
