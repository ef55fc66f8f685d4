using Vivim.Actors.Settings;
using Vivim.Agents.Grants;
using Vivim.Chain.Hosting;
using Vivim.Protocol.V1;
using Vivim.Social.Residents;

namespace Vivim.Tests.Gateway.Configuration;

/// <summary>The settings of a node that serves the public.</summary>
public sealed class PublicUrlTests
{
    [Theory]
    [InlineData("https://Vivim.Example/", "vivim.example", "https://vivim.example/mcp")]
    [InlineData("https://bücher.example:8443", "xn--bcher-kva.example", "https://xn--bcher-kva.example:8443/mcp")]
    [InlineData("http://[2001:db8::1]", "2001:db8::1", "http://[2001:db8::1]/mcp")]
    public void The_public_url_gives_a_name_and_the_mcp_address(string url, string name, string mcp)
    {
        var settings = TestSettings.Of(("public-url", url), ("names", "other.example"));

        Assert.Equal(["other.example", name], settings.Names);
        Assert.Equal(mcp, GrantSettings.From(settings.Reader).Url);
    }

    [Theory]
    [InlineData("", ResidentPolicy.Open, 0)]
    [InlineData("https://vivim.example", ResidentPolicy.Invitation, 22)]
    public void A_public_node_starts_by_invitation_and_its_new_chain_has_a_price(string url, ResidentPolicy policy, uint bits)
    {
        var reader = TestSettings.Of(("public-url", url)).Reader;

        Assert.Equal(policy, ResidentSettings.From(reader).Terms.Policy);
        Assert.Equal(bits, ChainSettings.From(reader).Genesis.Parameters.RegistrationWorkBits);
    }

    [Theory]
    [InlineData("any", true)]
    [InlineData("tor-only", false)]
    public void A_hidden_node_fetches_no_clients_document(string privacy, bool fetches)
    {
        var settings = TestSettings.Of(("peers.privacy", privacy), ("peers.tor.socks", "127.0.0.1:9050"));

        Assert.Equal(fetches, GrantSettings.From(settings.Reader).ReadsClientDocuments);
    }

    [Theory]
    [InlineData("public-url", "vivim.example")]
    [InlineData("public-url", "https://vivim.example/app")]
    [InlineData("public-url", "https://https://vivim.example")]
    [InlineData("http.allowed-origins", "https://*.example")]
    [InlineData("http.allowed-origins", "null")]
    [InlineData("limits.trusted-proxies", "caddy")]
    public void A_wrong_value_is_named(string key, string value)
    {
        var error = Assert.Throws<SettingsException>(() => TestSettings.Of((key, value)));

        Assert.Contains($"{key} = \"{value}\"", error.Message, StringComparison.Ordinal);
    }
}
