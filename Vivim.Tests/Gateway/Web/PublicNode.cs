using System.Net;
using Vivim.Client;
using Vivim.Protocol.Keys;
using Vivim.Tests.Gateway.Limits;

namespace Vivim.Tests.Gateway.Web;

/// <summary>A node that trusts a proxy, with small limits.</summary>
[CollectionDefinition(nameof(PublicNode))]
public sealed class PublicNode : ICollectionFixture<PublicNode>, IAsyncLifetime
{
    public const string Url = "https://social.example";
    public const string AllowedOrigin = "https://app.example";
    public const int MaxCalls = 512;

    private static readonly IPAddress Proxy = TestCallers.Stranger(200);

    private readonly TemporaryFolder folder = new();

    internal InnerGateway Gateway { get; private set; } = null!;

    internal VivimClient Client { get; private set; } = null!;

    internal SigningKey Labeler { get; } = SigningKey.Generate();

    public async ValueTask InitializeAsync()
    {
        Gateway = await InnerGateway.StartAsync(
            folder.PathOf("data"),
            [],
            ("public-url", Url),
            ("residents.policy", "open"),
            ("genesis.registration-work-bits", "0"),
            ("http.allowed-origins", $"{AllowedOrigin}:443/"),
            ("limits.trusted-proxies", $"{Proxy}"),
            ("limits.max-connections", $"{MaxCalls}"),
            ("moderation.labelers", $"{Vivim.Client.Person.DidOf(Labeler.PublicKey)}"),
            ("genesis.block-interval", "250ms"),
            ("feeds.patience", "10s"));
        Client = VivimClient.Connect(Gateway.Grpc);
        await Client.As(Labeler).RegisterAsync();
    }

    /// <summary>Creates a client at the proxy's address. By HTTP/2, all its calls share one connection.</summary>
    public HttpClient CreateProxy(int version)
    {
        var handler = TestCallers.From(Proxy);
        handler.MaxResponseDrainSize = 0;
        handler.ResponseDrainTimeout = TimeSpan.Zero;
        return new HttpClient(handler)
        {
            BaseAddress = version == 2 ? Gateway.Grpc : Gateway.Http.BaseAddress,
            DefaultRequestVersion = version == 2 ? HttpVersion.Version20 : HttpVersion.Version11,
        };
    }

    /// <summary>Sends a request, and returns once the answer's headers are there.</summary>
    /// <param name="line">A method and a path.</param>
    public static async Task<HttpResponseMessage> SendAsync(
        HttpClient http, string line, params (string Name, string? Value)[] headers)
    {
        var words = line.Split(' ');
        using var request = new HttpRequestMessage(new HttpMethod(words[0]), words[1])
        {
            Version = http.DefaultRequestVersion,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        foreach (var (name, value) in headers.Where(header => header.Value is not null)) request.Headers.Add(name, value);
        return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    public async ValueTask DisposeAsync()
    {
        await Gateway.DisposeAsync();
        Client.Dispose();
        Labeler.Dispose();
        folder.Dispose();
    }
}
