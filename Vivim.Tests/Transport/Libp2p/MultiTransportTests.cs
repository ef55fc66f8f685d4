using System.Security.Cryptography;
using Vivim.Transport.Connections;
using Vivim.Transport.Libp2p;

namespace Vivim.Tests.Transport.Libp2p;

/// <summary>Two transports over loopback.</summary>
public sealed class MultiTransportTests : IAsyncLifetime
{
    private readonly TestPeer dialer = new(), listener = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await dialer.DisposeAsync();
        await listener.DisposeAsync();
    }

    [Fact]
    public async Task Peers_identify_and_ping_each_other_and_echo_more_than_a_window_after_a_half_close()
    {
        var connection = await dialer.Connect(listener);
        var bytes = RandomNumberGenerator.GetBytes(3 << 20);
        Assert.Equal(bytes, await TestPeer.EchoOver(connection, bytes));

        await using var ping = await connection.OpenStream(Ping.ProtocolId, default);
        Assert.True(await Ping.Measure(ping, TimeProvider.System, default) > TimeSpan.Zero);
        await Eventually.Async(() => Task.FromResult(connection.Description is not null));
        Assert.Equal([listener.Address], connection.Description!.Addresses);
        Assert.Equal(ConnectionState.Connected, listener.Transport.StateOf(dialer.Id));
    }

    [Fact]
    public async Task A_peer_that_is_disconnected_learns_why()
    {
        var connection = await dialer.Connect(listener);
        await TestPeer.EchoOver(connection, [1]);
        await listener.Transport.Disconnect(dialer.Id, "closing time");
        Assert.Equal("the peer said goodbye: closing time", await connection.Closed);
    }
}
