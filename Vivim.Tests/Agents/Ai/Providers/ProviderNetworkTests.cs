using System.Net;
using System.Net.Sockets;
using System.Text;
using Vivim.Actors.Settings;
using Vivim.Agents.Ai.Providers;
using Vivim.Agents.Ai.Settings;
using Vivim.Protocol.Errors;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Agents.Ai.Providers;

public sealed class ProviderNetworkTests : IDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);

    public ProviderNetworkTests() => listener.Start();

    private int Port => ((IPEndPoint)listener.LocalEndpoint).Port;

    public void Dispose() => listener.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_name_that_resolves_to_loopback_is_not_dialled(bool hasProxy)
    {
        var failure = await FailAsync(
            hasProxy ? ReadProxy(bypass: "") : null, $"http://localhost:{Port}", allowsPrivateAddress: false);

        Assert.Equal((ErrorReason.ProviderAddressForbidden, false), (failure.Refusal.Reason, failure.MayBeCharged));
        Assert.False(listener.Pending());
    }

    [Fact]
    public async Task A_call_goes_through_the_proxy_and_its_refusal_costs_nothing()
    {
        var failure = FailAsync(ReadProxy(bypass: ""), $"https://localhost:{Port}", allowsPrivateAddress: true);

        Assert.Equal($"CONNECT localhost:{Port} HTTP/1.1", await RefuseAsync());
        Assert.Equal(("the proxy has refused the connection", false), ((await failure).Refusal.Message, (await failure).MayBeCharged));
    }

    [Fact]
    public async Task A_bypassed_host_is_dialled_directly()
    {
        var failure = FailAsync(ReadProxy(bypass: "127.0.0.1"), $"http://127.0.0.1:{Port}", allowsPrivateAddress: true);

        Assert.Equal("GET /models HTTP/1.1", await RefuseAsync());
        Assert.Equal(ErrorReason.ProviderRefusedRequest, (await failure).Refusal.Reason);
    }

    [Fact]
    public void A_password_in_the_proxys_address_is_refused_and_not_repeated()
    {
        var refusal = Assert.Throws<SettingsException>(
            () => TestSettings.Of(("ai.proxy.address", "http://ann:hunter2@proxy:3128")));
        Assert.DoesNotContain("hunter2", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<ProviderFailure> FailAsync(ProviderProxy? proxy, string address, bool allowsPrivateAddress)
    {
        using var network = new ProviderNetwork(proxy);
        var client = new ProviderClient(
            network.To(allowsPrivateAddress), Provider.All[0], address, "", TimeSpan.FromMinutes(1));
        return client.Explain(
            await Assert.ThrowsAnyAsync<Exception>(() => client.Fetch(HttpMethod.Get, "models", null, default)));
    }

    private ProviderProxy? ReadProxy(string bypass) =>
        AiSettings.From(TestSettings.Of(("ai.proxy.address", $"http://127.0.0.1:{Port}"), ("ai.proxy.bypass", bypass)).Reader).Proxy;

    /// <returns>The request's first line.</returns>
    private async Task<string?> RefuseAsync()
    {
        using var connection = await listener.AcceptTcpClientAsync();
        using var lines = new StreamReader(connection.GetStream());
        var first = await lines.ReadLineAsync();
        await connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes("HTTP/1.1 403 No\r\nContent-Length: 0\r\n\r\n"));
        return first;
    }
}
