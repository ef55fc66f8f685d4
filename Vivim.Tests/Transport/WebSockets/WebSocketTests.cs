using System.Net;
using System.Net.WebSockets;
using System.Text;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Tests.Actors.Remoting;
using Vivim.Transport.Addressing;
using Vivim.Transport.Connections;
using Vivim.Transport.Http;
using Vivim.Transport.Libp2p;

namespace Vivim.Tests.Transport.WebSockets;

/// <summary>What only WebSocket and its TLS can get wrong.</summary>
public sealed class WebSocketTests : IAsyncLifetime
{
    private readonly TransportLab lab = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => lab.DisposeAsync();

    [Theory]
    [InlineData(0x89, "the peer has sent more WebSocket framing than data")]
    [InlineData(0x82, "the peer has sent more WebSocket framing than data")]
    [InlineData(0x81, "the peer has sent a WebSocket text message, and only binary ones are allowed")]
    [InlineData(0x83, "the peer has broken the WebSocket protocol")]
    public async Task A_flood_of_pings_or_empty_messages_and_a_frame_of_another_kind_end_with_their_cause(
        byte opcode, string cause)
    {
        var node = await lab.Start(Link.Ws);
        await using var wire = await Upgrade(node);
        var accepted = await Handshake(node, wire);
        _ = wire.CopyToAsync(Stream.Null);

        var frames = Enumerable.Repeat<byte[]>([opcode, 0x80, 0, 0, 0, 0], 100_000).SelectMany(frame => frame).ToArray();
        _ = await Record.ExceptionAsync(() => wire.WriteAsync(frames).AsTask());

        Assert.StartsWith(cause, await accepted.Closed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_page_is_told_what_the_port_is_and_a_client_that_says_nothing_is_dropped()
    {
        var node = await lab.Start(Link.Ws);
        await using var silent = await ConnectTcp(node);
        using var http = new HttpClient();
        using var response = await http.GetAsync(new Uri($"http://{HostAddress.Parse(node.Address)!.Authority}/"));
        Assert.Equal(HttpStatusCode.UpgradeRequired, response.StatusCode);
        Assert.Contains("libp2p over WebSocket", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);

        await lab.AdvanceUntil(node, TimeSpan.FromHours(1), () => node.Transport.Totals.FailedHandshakes == 2);
        Assert.True(await Record.ExceptionAsync(() => silent.ReadExactlyAsync(new byte[1]).AsTask()) is IOException);
    }

    [Theory]
    [InlineData(true, "/ip4/192.0.2.7/tcp/0/ws")]
    [InlineData(false, "/ip4/127.0.0.1/tcp/")]
    public async Task Only_a_trusted_proxy_names_the_address_of_a_peer(bool isTrusted, string address)
    {
        IPNetwork[] proxies = [IPNetwork.Parse(isTrusted ? "127.0.0.0/8" : "10.0.0.0/8")];
        var node = await lab.Start(settings => settings with { TrustedProxies = proxies }, Link.Ws);
        await using var wire = await Upgrade(node, "X-Forwarded-For: 198.51.100.1, 192.0.2.7\r\n");

        Assert.StartsWith(address, $"{(await Handshake(node, wire)).Address}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dial_names_what_is_wrong_with_the_server_or_its_certificate()
    {
        using var other = new Pki();
        var node = await lab.Start();
        var plain = await lab.Start(Link.Tcp, Link.Ws);

        Assert.EndsWith(
            "names another host", await Refusal(lab.Pki.Issue("elsewhere", TimeSpan.FromDays(1), "example.org")));
        Assert.Contains("has expired", await Refusal(lab.Pki.Issue("old", TimeSpan.FromDays(-1))));
        Assert.EndsWith(
            "add its authority to peers.tls.authority", await Refusal(other.Issue("foreign", TimeSpan.FromDays(1))));
        Assert.EndsWith("speaks no WebSocket", await Failure(plain, $"{plain.Addresses[0]}/ws"));
        Assert.Contains("TLS has failed", await Failure(plain, $"{plain.Addresses[1]}s"));
        Assert.EndsWith("no valid host name", await Failure(plain, "/dns4/../tcp/1/ws"));

        async Task<string> Refusal((string Certificate, string Key) files)
        {
            var peer = await lab.Start(
                settings => settings with { Tls = new TlsFiles(files.Certificate, files.Key) }, Link.Wss);
            return await Failure(peer, $"{peer.Address}");
        }

        async Task<string> Failure(TestPeer peer, string address) =>
            (await Assert.ThrowsAsync<DialException>(() => node.Transport.Connect(peer.Id, [Multiaddr.Parse(address)], default))).Message;
    }

    [Fact]
    public async Task A_renewed_certificate_is_served_without_a_restart_and_a_half_written_one_is_not()
    {
        var node = await lab.Start();
        var (certificate, key) = lab.Pki.Issue("first", TimeSpan.FromDays(1));
        var peer = await lab.Start(settings => settings with { Tls = new TlsFiles(certificate, key) }, Link.Wss);
        var renewed = lab.Pki.Issue("second", TimeSpan.FromDays(1), "example.org");
        var named = Multiaddr.Parse($"{peer.Address}".Replace("/tls/", "/tls/sni/example.org/"));

        Replace(certificate, renewed.Certificate);
        await node.Transport.Probe(peer.Id, peer.Address, default);
        Replace(key, renewed.Key);

        Assert.Equal(named, (await node.Transport.Connect(peer.Id, [named], default)).Address);

        static void Replace(string file, string by)
        {
            File.Delete(file);
            File.CreateSymbolicLink(file, by);
            File.SetLastWriteTimeUtc(by, DateTime.UtcNow.AddHours(1));
        }
    }

    [Fact]
    public async Task A_listener_on_a_taken_port_names_the_address_and_the_setting()
    {
        var first = await lab.Start(Link.Ws);
        var second = await lab.Start();

        var failure = await Assert.ThrowsAsync<IOException>(() => second.Transport.Listen([first.Address], []));

        Assert.Matches($"^the node cannot listen for peers on {first.Address}: .*: change vivim.peers.listen$", failure.Message);
    }

    private static async Task<Stream> ConnectTcp(TestPeer node) =>
        Tcp.StreamOf(await Tcp.Connect(HostAddress.Parse(node.Address)!.WithoutSuffix(), default));

    /// <summary>Opens a WebSocket by hand, with the sample key of RFC 6455 §1.3.</summary>
    private static async Task<Stream> Upgrade(TestPeer node, string headers = "")
    {
        var wire = await ConnectTcp(node);
        await wire.WriteAsync(Encoding.ASCII.GetBytes(
            "GET / HTTP/1.1\r\nHost: node\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
            + $"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n{headers}\r\n"));
        var answer = "";
        var letter = new byte[1];
        while (!answer.EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            await wire.ReadExactlyAsync(letter);
            answer += (char)letter[0];
        }

        Assert.Contains("s3pPLMBiTxaQ9kYGzzhZRbK+xOo=", answer, StringComparison.Ordinal);
        return wire;
    }

    /// <returns>The node's end of the connection.</returns>
    private static async Task<IConnection> Handshake(TestPeer node, Stream wire)
    {
        using var key = SigningKey.Generate();
        using var upgrader = new Upgrader(key);
        var socket = WebSocket.CreateFromStream(wire, new WebSocketCreationOptions());
        await upgrader.Outbound(WebSocketStream.Create(socket, WebSocketMessageType.Binary), node.Id, default);
        await Eventually.Async(() => Task.FromResult(node.Transport.Connections.Count == 1));
        return node.Transport.Connections[0];
    }
}
