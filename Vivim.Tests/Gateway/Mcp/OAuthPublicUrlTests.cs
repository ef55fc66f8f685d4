using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Vivim.Client;
using Vivim.Gateway.OAuth;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway.OAuth;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>A node with a public URL, and a client that has a metadata document.</summary>
[SystemTest(SystemPart.Mcp)]
public sealed class OAuthPublicUrlTests : IDisposable
{
    private const string Site = "https://social.example:8443";

    private readonly TemporaryFolder folder = new();
    private readonly DocumentHost host = new();

    public void Dispose()
    {
        host.Dispose();
        folder.Dispose();
    }

    [Fact]
    public async Task A_client_signs_in_by_its_document_and_its_tokens_outlast_a_restart_but_not_the_account()
    {
        McpUser alice;
        OAuthAnswer tokens;
        await using (var gateway = await Start(documents: "on"))
        {
            using var api = VivimClient.Connect(gateway.Grpc);
            alice = await McpUser.Register(api);
            var client = CreateClient(gateway);
            using var refused = await gateway.Http.PostAsJsonAsync("mcp", new { });
            var server = await client.Send(HttpMethod.Get, ".well-known/oauth-authorization-server");
            Assert.Contains($"\"{Site}/.well-known/", $"{refused.Headers.WwwAuthenticate}", StringComparison.Ordinal);
            Assert.Equal([$"{Site}/", $"{Site}/oauth/token"], new[] { server["issuer"], server["token_endpoint"] });
            Assert.Equal($"{Site}/", (await client.Deny()).GetCallback("iss"));
            Assert.Equal("invalid_request", (await client.With("redirect_uri", "https://other.example/").Describe()).Error);

            tokens = await client.Redeem(await client.Consent(alice));

            Assert.Equal(
                new SignedInClient { Name = "Example", RedirectHost = "client.example", DocumentHost = "maker.example" },
                Assert.Single(await alice.Grants.ListAsync()).Client);
        }

        await using (var gateway = await Start(documents: "off"))
        {
            using var api = VivimClient.Connect(gateway.Grpc);
            var client = CreateClient(gateway);
            var server = await client.Send(HttpMethod.Get, ".well-known/oauth-authorization-server");
            Assert.Equal("false", server["client_id_metadata_document_supported"]);
            Assert.Equal("invalid_client", (await client.Describe()).Error);
            Assert.Equal(1, host.Requests);
            await client.Use(tokens).Call("read_feed");
            tokens = await client.Refresh(tokens);

            await api.As(alice.Key).DeleteAccountAsync();

            Assert.Equal("invalid_grant", (await client.Refresh(tokens)).Error);
            Assert.Equal(HttpStatusCode.Unauthorized, (await client.Use(tokens).Send("tools/list")).Status);
        }
    }

    private static OAuthClient CreateClient(InnerGateway gateway) =>
        new(gateway.Http.BaseAddress!) { Id = "https://maker.example/client.json", Resource = $"{Site}/mcp" };

    private Task<InnerGateway> Start(string documents) => InnerGateway.StartAsync(
        folder.PathOf("data"),
        services => services.AddSingleton(_ => new ClientDocuments(host, TimeProvider.System)),
        ("public-url", Site),
        ("residents.policy", "open"),
        ("genesis.registration-work-bits", "0"),
        ("mcp.client-documents", documents),
        ("genesis.block-interval", "250ms"));
}
