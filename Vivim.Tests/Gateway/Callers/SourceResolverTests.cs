using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Limits;

namespace Vivim.Tests.Gateway.Callers;

/// <summary>Whose address counts for a call.</summary>
public sealed class SourceResolverTests
{
    private const string Forwarded = "X-Forwarded-For";

    private static readonly LimitSettings Settings = TestSettings.Of(("limits.trusted-proxies", "::1, 10.0.0.0/8")).Limits;

    [Theory]
    [InlineData("10.0.0.1", Forwarded, "192.0.2.1", "192.0.2.1")]
    [InlineData("::ffff:10.0.0.1", Forwarded, "[2001:db8::1]:443", "2001:db8::/64")]
    [InlineData("10.0.0.1", Forwarded, "192.0.2.9, 192.0.2.1, 10.0.0.2", "192.0.2.1")]
    [InlineData("10.0.0.1", Forwarded, "192.0.2.9, unknown", "10.0.0.1")]
    [InlineData("192.0.2.1", Forwarded, "192.0.2.9", "192.0.2.1")]
    [InlineData("10.0.0.1", Forwarded, "127.0.0.1", "0.0.0.0")]
    [InlineData("10.0.0.1", Forwarded, "::ffff:127.0.0.1", "0.0.0.0")]
    [InlineData("::1", Forwarded, "unknown", "0.0.0.0")]
    [InlineData("127.0.0.1", Forwarded, "192.0.2.1", "0.0.0.0")]
    [InlineData("127.0.0.1", "Origin", "https://other.example", "0.0.0.0")]
    [InlineData("127.0.0.1", "Sec-Fetch-Site", "cross-site", "0.0.0.0")]
    [InlineData("::1", "Origin", "http://localhost", "127.0.0.1")]
    public async Task Only_a_trusted_proxy_names_the_caller_and_never_as_the_own_machine(
        string remote, string header, string value, string counted)
    {
        var resolver = new SourceResolver(Settings, NullLoggerFactory.Instance, NullLogger<SourceResolver>.Instance);

        var source = await ResolveAsync(resolver, remote, header, value);

        Assert.Equal(counted, source.Address.ToString());
    }

    [Theory]
    [InlineData(Forwarded, "192.0.2.1")]
    [InlineData("Origin", "https://localhost")]
    public async Task An_untrusted_proxy_causes_one_warning(string header, string value)
    {
        using var log = new LogLines();
        using var loggers = new LoggerFactory([log]);
        var resolver = new SourceResolver(Settings, NullLoggerFactory.Instance, loggers.CreateLogger<SourceResolver>());

        foreach (var remote in (string[])["10.0.0.1", "127.0.0.2", "127.0.0.3"])
        {
            await ResolveAsync(resolver, remote, header, value);
        }

        Assert.Contains("127.0.0.2 seems to be a proxy", Assert.Single(log.Written), StringComparison.Ordinal);
    }

    private static async Task<CallSource> ResolveAsync(SourceResolver resolver, string remote, string header, string value)
    {
        var address = IPAddress.Parse(remote);
        await using var connection = new DefaultConnectionContext { RemoteEndPoint = new IPEndPoint(address, 1) };
        var http = new DefaultHttpContext { Connection = { RemoteIpAddress = address } };
        http.Features.Set(new ConnectionPlace(ConnectionLimiter.AddressOf(connection, Settings), TimeSpan.Zero, () => { }));
        http.Request.Headers.Host = "localhost";
        http.Request.Headers[header] = value;
        await resolver.Serve(http, _ => Task.CompletedTask);
        return CallSource.Of(http);
    }
}
