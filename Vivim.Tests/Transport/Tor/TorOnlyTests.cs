using System.Net;
using System.Net.Sockets;
using System.Text;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;
using Vivim.Transport.Streams;
using Vivim.Transport.Tor;

namespace Vivim.Tests.Transport.Tor;

/// <summary>What a node says to its SOCKS port, and what it makes of the answers.</summary>
public sealed class TorOnlyTests
{
    [Fact]
    public async Task A_tor_only_node_hands_every_host_to_Tor_and_falls_back_to_nothing()
    {
        await using var lab = new TransportLab();
        using var socks = Tcp.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        using var direct = Tcp.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)direct.LocalEndPoint!).Port;
        var node = await lab.Start(settings => settings with
        {
            Preferences = TransportPreferences.Default with { Privacy = Privacy.TorOnly },
            Http3Proxy = (IPEndPoint)direct.LocalEndPoint!,
            Tor = TorSettings.Off with { Socks = socks.LocalEndPoint },
        });
        using var key = SigningKey.Generate();
        var onion = new OnionKey(key);
        string[] addresses =
        [
            $"/ip4/127.0.0.1/tcp/{port}/ws", $"/ip4/127.0.0.1/udp/{port}/quic-v1/http", $"/ip4/127.0.0.1/tcp/{port}",
            $"/dns4/localhost/tcp/{port}", $"{onion.Address}",
        ];

        var dial = node.Transport.Connect(PeerId.Of(key.PublicKey), [.. addresses.Select(Multiaddr.Parse)], default);

        Assert.Equal($"127.0.0.1:{port}", await Refuse(socks));
        Assert.Equal($"localhost:{port}", await Refuse(socks));
        Assert.Equal($"{onion.ServiceId}.onion:4001", await Refuse(socks));
        var failures = (await Assert.ThrowsAsync<DialException>(() => dial)).Failures;
        Assert.Equal("unreachable: the onion service is offline, or not published yet", failures[2].Detail);
        Assert.Equal("peers.privacy = tor-only forbids it", failures[3].Detail);
        Assert.Equal("peers.privacy = tor-only forbids it", failures[4].Detail);
        Assert.False(direct.Poll(0, SelectMode.SelectRead));
    }

    [SeededProperty(cases: 300)]
    public async Task Any_answer_of_a_proxy_ends_in_a_stream_or_in_a_named_cause(byte[] answer, bool beginsWell)
    {
        await using var proxy = new ScriptedStream(
            beginsWell ? [5, 0, 5, 0, 0, .. answer.Select(one => (byte)(one % 6))] : answer);

        var failure = await Record.ExceptionAsync(async () =>
        {
            await Socks5.Greet(proxy, "login", default);
            await Socks5.Connect(proxy, "example.org", 1, default);
        });

        Assert.True(failure is null or AttemptException, $"{failure}");
    }

    [Theory]
    [InlineData("HTTP/1.0 400 Bad Request\r\n", "is no control port of Tor")]
    [InlineData("250-AUTH METHODS=SAFECOOKIE", "has closed its control connection")]
    [InlineData("250-AUTH METHODS=SAFECOOKIE COOKIEFILE=\"/dev/zero\"\r\n250 OK\r\n", "cookie /dev/zero cannot be read")]
    [InlineData("250-AUTH METHODS=SAFECOOKIE\r\n250 OK\r\n", "cannot be read")]
    [InlineData("", "is no control port of Tor")]
    public async Task Another_program_at_the_control_port_is_named(string answer, string cause)
    {
        using var port = Tcp.Listen(new IPEndPoint(IPAddress.Loopback, 0));
        var opening = TorControl.Open(port.LocalEndPoint!, "", new FakeTimeProvider(), default);
        await using (var stream = Tcp.StreamOf(await port.AcceptAsync()))
        {
            await stream.ReadBody("PROTOCOLINFO 1\r\n".Length, default);
            await stream.WriteAsync(answer.Length > 0 ? Encoding.ASCII.GetBytes(answer) : new byte[16 << 10]);
        }

        Assert.Contains(
            cause, (await Assert.ThrowsAnyAsync<IOException>(() => opening)).Message, StringComparison.Ordinal);
    }

    /// <summary>Answers one SOCKS5 request with "host unreachable".</summary>
    /// <returns>The name and the port that were asked for.</returns>
    private static async Task<string> Refuse(Socket socks)
    {
        await using var stream = Tcp.StreamOf(await socks.AcceptAsync());
        Assert.Equal([5, 2, 0, 2], await stream.ReadBody(4, default));
        await stream.WriteAsync(new byte[] { 5, 0 });
        var head = await stream.ReadBody(5, default);
        Assert.Equal([5, 1, 0, 3], head[..4]);
        var rest = await stream.ReadBody(head[4] + 2, default);
        await stream.WriteAsync(new byte[] { 5, 4, 0, 1, 0, 0, 0, 0, 0, 0 });
        return $"{Encoding.ASCII.GetString(rest[..^2])}:{(rest[^2] << 8) | rest[^1]}";
    }
}
