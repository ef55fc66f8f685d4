using System.Net;
using System.Net.Sockets;
using DnsClient;
using Vivim.Chain.Trust.Domains;

namespace Vivim.Tests.Chain.Trust.Domains;

public sealed class TxtResolverTests
{
    [Theory]
    [InlineData(DnsHeaderResponseCode.NoError, false)]
    [InlineData(DnsHeaderResponseCode.NotExistentDomain, false)]
    [InlineData(DnsHeaderResponseCode.ServerFailure, true)]
    [InlineData(DnsHeaderResponseCode.Refused, true)]
    public async Task The_second_server_is_asked_only_after_the_first_has_failed(DnsHeaderResponseCode code, bool fails)
    {
        using var first = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        using var second = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var resolver = new TxtResolver(server: null, TimeSpan.FromMinutes(1));

        var query = resolver.QueryInOrder([ToServer(first), ToServer(second)], "_vivim.alice.example", default);
        await Answer(first, code);
        if (fails) await Answer(second, DnsHeaderResponseCode.NoError);

        Assert.Null((await query).Failure);
        Assert.Equal(0, second.Available);
    }

    private static NameServer ToServer(UdpClient socket) => new((IPEndPoint)socket.Client.LocalEndPoint!);

    /// <summary>Sends the query back as a response without records.</summary>
    private static async Task Answer(UdpClient socket, DnsHeaderResponseCode code)
    {
        var query = await socket.ReceiveAsync().WaitAsync(TimeSpan.FromMinutes(1));
        query.Buffer[2] |= 0x80;
        query.Buffer[3] = (byte)code;
        await socket.SendAsync(query.Buffer, query.RemoteEndPoint);
    }
}
