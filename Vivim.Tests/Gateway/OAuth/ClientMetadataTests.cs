using System.Buffers.Text;
using System.Text;
using Vivim.Gateway.OAuth;

namespace Vivim.Tests.Gateway.OAuth;

public sealed class ClientMetadataTests
{
    [Theory]
    [InlineData("https://client.example/back?to=me", true)]
    [InlineData("https://xn--bcher-kva.example:8443", true)]
    [InlineData("http://localhost:3000/back", true)]
    [InlineData("http://[::1]/back", true)]
    [InlineData("http://client.example/back", false)]
    [InlineData("http://localhost.client.example/back", false)]
    [InlineData("http://localhost@client.example/back", false)]
    [InlineData("https://good.example@client.example/", false)]
    [InlineData(@"https://client.example\@good.example/", false)]
    [InlineData("https://bücher.example/", false)]
    [InlineData("https://0x7f.1/", false)]
    [InlineData("https://client.example/#back", false)]
    [InlineData("https://client.example/\nback", false)]
    [InlineData("javascript://localhost/%0aalert(1)", false)]
    [InlineData("editor://back", false)]
    [InlineData("/back", false)]
    public void A_redirect_uri_is_https_or_loopback_and_has_one_reading(string uri, bool isAllowed) =>
        Assert.Equal(isAllowed, RedirectUris.IsAllowed(uri));

    [Theory]
    [InlineData("http://127.0.0.1/back", "http://127.0.0.1:4711/back", true)]
    [InlineData("http://[::1]:1/back", "http://[::1]:2/back", true)]
    [InlineData("http://127.0.0.1/back", "http://localhost/back", false)]
    [InlineData("http://127.0.0.1/back", "http://127.0.0.1:4711/other/../back", false)]
    [InlineData("http://127.0.0.1/back", "http://127.0.0.1:1@client.example/back", false)]
    [InlineData("https://client.example/back", "https://client.example:8443/back", false)]
    [InlineData("https://client.example/back", "https://client.example/back?more", false)]
    public void Only_the_port_at_loopback_may_differ(string registered, string requested, bool matches) =>
        Assert.Equal(matches, RedirectUris.Matches(registered, requested));

    [Fact]
    public void An_id_holds_its_registration_without_what_is_not_allowed()
    {
        var id = Register(
            """{"client_name":"A\nhttps://b.example","redirect_uris":["editor://back",null,"https://a.example"]}""");

        var client = ClientMetadata.ParseId(id)!;

        Assert.Equal(@"A\u{A}https://b.example", client.Name);
        Assert.Equal(["https://a.example"], client.Redirects);
    }

    [Fact]
    public void An_id_that_somebody_has_built_passes_the_same_checks()
    {
        Assert.Null(Forge("name\njavascript:alert(1)"));
        Assert.Null(Forge("name"));
        Assert.Null(ClientMetadata.ParseId("vmcl_%"));
        Assert.Equal(
            $@"\u{{202E}}{new string('a', 55)}…", Forge($"\u202E{new string('a', 500)}\nhttps://a.example")!.Name);

        static ClientMetadata? Forge(string text) =>
            ClientMetadata.ParseId($"vmcl_{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(text))}");
    }

    [Theory]
    [InlineData("null", "invalid_client_metadata")]
    [InlineData("""{"client_name":"\ud800","redirect_uris":["https://a.example"]}""", "invalid_client_metadata")]
    [InlineData("""{"grant_types":["client_credentials"],"redirect_uris":["https://a.example"]}""", "invalid_client_metadata")]
    [InlineData("""{"redirect_uris":["http://a.example"]}""", "invalid_redirect_uri")]
    [InlineData("{}", "invalid_redirect_uri")]
    public void A_wrong_registration_is_refused(string json, string error) =>
        Assert.Equal(error, Assert.Throws<OAuthException>(() => Register(json)).Error);

    private static string Register(string json) =>
        ClientMetadata.ParseRegistration(Encoding.UTF8.GetBytes(json)).CreateId();
}
