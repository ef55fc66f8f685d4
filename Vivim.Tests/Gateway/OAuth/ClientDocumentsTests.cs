using System.Net;
using System.Text.Json.Nodes;
using Vivim.Gateway.OAuth;
using Vivim.Protocol.Errors;

namespace Vivim.Tests.Gateway.OAuth;

public sealed class ClientDocumentsTests : IDisposable
{
    private readonly DocumentHost host = new();
    private readonly FakeTimeProvider clock = new();
    private readonly ClientDocuments documents;

    public ClientDocumentsTests() => documents = new ClientDocuments(host, clock);

    public void Dispose()
    {
        documents.Dispose();
        host.Dispose();
    }

    [Theory]
    [InlineData("http://maker.example/client.json")]
    [InlineData("https://maker.example")]
    [InlineData("https://maker.example/")]
    [InlineData("https://maker.example/a/../client.json")]
    [InlineData("https://maker.example/a/%2e%2E/client.json")]
    [InlineData("https://user@maker.example/client.json")]
    [InlineData("https://maker.example/client.json#a")]
    public void An_id_is_no_document_unless_it_is_plain_https_with_a_path(string id) =>
        Assert.Null(ClientDocuments.ParseUrl(id));

    [Theory]
    [InlineData("max-age=600", 600)]
    [InlineData("no-store", 60)]
    [InlineData("max-age=31536000", 3_600)]
    public async Task A_document_is_kept_as_long_as_its_host_says_within_bounds(string cacheControl, int seconds)
    {
        host.CacheControl = cacheControl;
        Assert.Equal("maker.example", (await Get()).DocumentHost);

        clock.Advance(TimeSpan.FromSeconds(seconds - 1));
        await Get();
        Assert.Equal(1, host.Requests);

        clock.Advance(TimeSpan.FromSeconds(1));
        await Get();
        Assert.Equal(2, host.Requests);
    }

    [Theory]
    [InlineData("""{"client_id":"https://maker.example/other.json"}""", "its own URL")]
    [InlineData("""{"client_name":null}""", "client_name")]
    [InlineData("""{"redirect_uris":["http://client.example"]}""", "redirect_uris")]
    [InlineData("""{"redirect_uris":7}""", "JSON object")]
    [InlineData("""{"token_endpoint_auth_method":"private_key_jwt"}""", "token_endpoint_auth_method")]
    public async Task A_wrong_document_is_refused_and_not_kept(string changed, string fault)
    {
        host.Changed = JsonNode.Parse(changed)!.AsObject();
        Assert.Contains(fault, (await Refuse(Get())).Message, StringComparison.Ordinal);

        host.Changed = [];
        Assert.Equal("Example", (await Get()).Name);
    }

    [Fact]
    public async Task A_redirect_a_large_document_and_a_silent_host_look_alike_to_the_caller()
    {
        host.Status = HttpStatusCode.Found;
        var redirected = await Refuse(Get());
        host.Status = HttpStatusCode.OK;
        host.Changed["padding"] = new string('a', ClientMetadata.MaxBytes);
        var large = await Refuse(Get());
        host.IsSilent = true;
        var waiting = Get();
        clock.Advance(ClientDocuments.Timeout);
        OAuthException[] failures = [redirected, large, await Refuse(waiting)];

        Assert.Single(failures.DistinctBy(failure => failure.Message));
        Assert.Distinct(failures.Select(failure => failure.Cause));
    }

    [Fact]
    public async Task One_address_causes_only_a_few_fetches()
    {
        for (var number = 0; number < ClientDocuments.FetchesPerMinute; number++) await Get($"{number}.json");

        Assert.Equal(ErrorReason.RateLimited, (await Assert.ThrowsAsync<CallRefusedException>(() => Get())).Reason);
        await Get("0.json");
        await Get(origin: "another");
        Assert.Equal(ClientDocuments.FetchesPerMinute + 1, host.Requests);
    }

    private static async Task<OAuthException> Refuse(Task fetch)
    {
        var failure = await Assert.ThrowsAsync<OAuthException>(() => fetch);
        Assert.Equal("invalid_client", failure.Error);
        return failure;
    }

    private Task<ClientMetadata> Get(string file = "client.json", string origin = "caller") =>
        documents.Get(ClientDocuments.ParseUrl($"https://maker.example/{file}")!, origin, CancellationToken.None);
}
