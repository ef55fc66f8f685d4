using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Grants;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>Signing in at one node.</summary>
[Collection(McpCollection.Name)]
[SystemTest(SystemPart.Mcp)]
public sealed class OAuthTests(McpNode node)
{
    private const string Form = "application/x-www-form-urlencoded";
    private const string Assertion =
        "client_assertion=a.b.c&client_assertion_type=urn:ietf:params:oauth:client-assertion-type:jwt-bearer";

    private Uri Root => node.Gateway.Http.BaseAddress!;

    [Theory]
    [InlineData("access_token")]
    [InlineData("refresh_token")]
    public async Task A_client_ends_its_grant_with_either_token(string kind)
    {
        var alice = await node.Register();
        var client = await new OAuthClient(Root).Register();
        var other = await new OAuthClient(Root).Register("Other");
        var tokens = await client.Redeem(await client.Consent(alice));

        Assert.Equal(HttpStatusCode.OK, (await client.Revoke("vmcp_unknown")).Status);
        Assert.Equal("invalid_grant", (await other.Revoke(tokens[kind])).Error);
        Assert.NotNull((await client.Use(tokens).Send("tools/list")).Result);

        Assert.Equal(HttpStatusCode.OK, (await client.Revoke(tokens[kind])).Status);
        Assert.Equal(HttpStatusCode.Unauthorized, (await client.Use(tokens).Send("tools/list")).Status);
        Assert.Equal("invalid_grant", (await client.Refresh(tokens)).Error);
        Assert.Equal(GrantState.Revoked, Assert.Single(await alice.Grants.ListAsync()).State);
    }

    [Fact]
    public async Task A_client_finds_everything_from_the_challenge()
    {
        var http = node.Gateway.Http;
        using var refused = await http.PostAsJsonAsync("mcp", new { });
        var document = new Uri(Root, ".well-known/oauth-protected-resource/mcp");
        var resource = (await http.GetFromJsonAsync<JsonNode>(document))!;
        var server = (await http.GetFromJsonAsync<JsonNode>(".well-known/oauth-authorization-server"))!;

        Assert.Equal($"Bearer resource_metadata=\"{document}\"", $"{refused.Headers.WwwAuthenticate}");
        Assert.Equal($"{Root}mcp", $"{resource["resource"]}");
        Assert.Equal($"{Root}", $"{Assert.Single(resource["authorization_servers"]!.AsArray())}");
        var expected = JsonNode.Parse($$"""
            {
              "issuer": "{{Root}}",
              "authorization_endpoint": "{{Root}}oauth/authorize",
              "token_endpoint": "{{Root}}oauth/token",
              "revocation_endpoint": "{{Root}}oauth/revoke",
              "revocation_endpoint_auth_methods_supported": ["none"],
              "registration_endpoint": "{{Root}}oauth/register",
              "grant_types_supported": ["authorization_code", "refresh_token"],
              "response_types_supported": ["code"],
              "response_modes_supported": ["query"],
              "code_challenge_methods_supported": ["S256"],
              "token_endpoint_auth_methods_supported": ["none"],
              "authorization_response_iss_parameter_supported": true,
              "client_id_metadata_document_supported": true
            }
            """)!.AsObject();
        Assert.All(expected, field => Assert.Equal(field.Value!.ToJsonString(), server[field.Key]?.ToJsonString()));
    }

    [Fact]
    public async Task A_client_signs_in_posts_and_refreshes_until_its_grant_is_revoked()
    {
        var alice = await node.Register();
        var client = await new OAuthClient(Root).With("scope", "openid unknown").Register("<b>Tidy</b>\u202E\n!");
        var consent = await alice.Grant(
            new CreateGrantRequest { Level = AutonomyLevel.Autonomous, Tools = { "create_post" }, ForSignIn = true });
        Assert.StartsWith("GRANT_INVALID", (await consent.Send("tools/list")).Error);

        Assert.StartsWith("/connect?response_type=code&", $"{(await client.Authorize()).Location}");
        var approved = await client.Approve(consent.Token);
        Assert.StartsWith($"{client.Redirect}?", approved["location"]);
        Assert.Equal(("a b&c", $"{Root}"), (approved.GetCallback("state"), approved.GetCallback("iss")));
        Assert.Equal("invalid_grant", (await client.Approve(consent.Token)).Error);

        var first = await client.Redeem(approved.GetCallback("code")!);
        Assert.Equal(["Bearer", "read create_post offline_access"], new[] { first["token_type"], first["scope"] });
        Assert.InRange(int.Parse(first["expires_in"], null), 3_500, 3_600);
        await client.Use(first).Call("create_post", new { text = "signed in" });
        Assert.Equal("agent", Assert.Single(await alice.ListPosts()).Through);
        var grant = Assert.Single(await alice.Grants.ListAsync());
        Assert.Equal(
            new SignedInClient { Name = @"<b>Tidy</b>\u{202E}\u{A}!", RedirectHost = "client.example" }, grant.Client);

        var parallel = await Task.WhenAll(client.Refresh(first), client.Refresh(first));
        Assert.Equal(3, parallel.Append(first).DistinctBy(tokens => tokens["refresh_token"]).Count());
        foreach (var tokens in parallel) await client.Use(tokens).Call("read_feed");
        foreach (var other in (string[])[first["refresh_token"], approved.GetCallback("code")!, consent.Token])
        {
            Assert.StartsWith("GRANT_INVALID", (await (consent with { Token = other }).Send("tools/list")).Error);
        }

        await alice.Grants.RevokeAsync(grant.Id);

        Assert.StartsWith("GRANT_REVOKED", (await client.Use(parallel[0]).Send("tools/list")).Error);
        Assert.Equal("invalid_grant", (await client.Refresh(parallel[0])).Error);
        var metrics = await node.Gateway.Http.GetStringAsync("metrics");
        Assert.Contains(
            """vivim_oauth_requests_total{outcome="invalid_grant",step="token"}""", metrics, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_secret_works_only_for_its_own_request_and_a_replay_revokes_its_grant()
    {
        var (alice, bob) = await node.RegisterTwo();
        var client = await new OAuthClient(Root).Register();
        var other = await client.Register("Other");
        var codes = await Task.WhenAll(client.Consent(alice), client.Consent(bob));

        Assert.Equal("invalid_grant", (await (client with { Verifier = new string('a', 64) }).Redeem(codes[0])).Error);
        Assert.Equal("invalid_request", (await client.With("code_verifier", null).Redeem(codes[0])).Error);
        Assert.Equal("invalid_grant", (await client.With("redirect_uri", $"{client.Redirect}2").Redeem(codes[0])).Error);
        Assert.Equal("invalid_target", (await client.With("resource", "https://other.example/mcp").Redeem(codes[0])).Error);
        Assert.Equal("invalid_grant", (await other.Redeem(codes[0])).Error);
        Assert.Equal("invalid_grant", (await client.Redeem($"{codes[0][..^4]}zzzz")).Error);
        var ofAlice = await client.Redeem(codes[0]);
        var ofBob = await client.With("redirect_uri", null).Redeem(codes[1]);
        Assert.Equal("invalid_grant", (await other.Refresh(ofBob)).Error);
        Assert.Equal("invalid_grant", (await client.With("refresh_token", ofBob["access_token"]).Refresh(ofBob)).Error);
        Assert.Equal("invalid_grant", (await (client with { Verifier = new string('a', 64) }).Redeem(codes[0])).Error);
        await client.Use(ofAlice).Call("read_feed");
        var rotated = await client.Refresh(ofBob);
        await Change(rotated, signIn => signIn.RefreshTokens[0].ExpiresMs -= SignInCore.GraceMs);

        var replays = await Task.WhenAll(client.Redeem(codes[0]), client.Refresh(ofBob));

        Assert.All(replays, replay => Assert.Equal("invalid_grant", replay.Error));
        Assert.StartsWith("GRANT_REVOKED", (await client.Use(ofAlice).Send("tools/list")).Error);
        Assert.StartsWith("GRANT_REVOKED", (await client.Use(rotated).Send("tools/list")).Error);
    }

    [Fact]
    public async Task Tokens_end_with_their_owners_keys_but_a_node_that_is_behind_does_not_say_so()
    {
        var alice = await node.Register();
        var client = await new OAuthClient(Root).Register();
        var tokens = await client.Redeem(await client.Consent(alice));
        using var newKey = SigningKey.Generate();

        await alice.Person.RotateAsync(newKey, [newKey.PublicKey]);

        Assert.Equal("invalid_grant", (await client.Refresh(tokens)).Error);
        Assert.StartsWith("GRANT_REVOKED", (await client.Use(tokens).Send("tools/list")).Error);
        await Change(tokens, signIn => signIn.DeviceHeight += 1_000_000);
        var early = await client.Refresh(tokens);
        Assert.Equal((HttpStatusCode.ServiceUnavailable, "temporarily_unavailable"), (early.Status, early.Error));
    }

    [Fact]
    public async Task A_lasting_token_approves_nothing()
    {
        var lasting = await (await node.Register()).Grant();
        var client = await new OAuthClient(Root).Register();

        Assert.Equal("invalid_grant", (await client.Approve(lasting.Token)).Error);
        await lasting.Call("read_feed");
    }

    [Fact]
    public async Task A_denial_goes_back_to_the_client()
    {
        var client = await new OAuthClient(Root) { Redirect = "http://127.0.0.1/back?to=me" }.Register();
        client = client with { Redirect = "http://127.0.0.1:4711/back?to=me" };

        var denied = await client.Deny();

        Assert.Equal("127.0.0.1", (await client.Describe())["redirect_host"]);
        Assert.StartsWith($"{client.Redirect}&", denied["location"]);
        Assert.Equal(
            ["access_denied", "a b&c", $"{Root}", null],
            ((string[])["error", "state", "iss", "code"]).Select(denied.GetCallback));
    }

    [Theory]
    [InlineData("redirect_uri", "https://other.example/callback", "invalid_request")]
    [InlineData("redirect_uri", "https://client.example/callback/more", "invalid_request")]
    [InlineData("redirect_uri", "javascript:alert(1)", "invalid_request")]
    [InlineData("redirect_uri", null, "invalid_request")]
    [InlineData("client_id", "<script>", "invalid_client")]
    [InlineData("client_id", null, "invalid_request")]
    [InlineData("code_challenge", null, "invalid_request")]
    [InlineData("code_challenge", "short", "invalid_request")]
    [InlineData("code_challenge_method", "plain", "invalid_request")]
    [InlineData("code_challenge_method", null, "invalid_request")]
    [InlineData("response_type", "token", "unsupported_response_type")]
    [InlineData("response_mode", "form_post", "invalid_request")]
    [InlineData("resource", "https://other.example/mcp", "invalid_target")]
    [InlineData("request", "a.b.c", "request_not_supported")]
    public async Task A_wrong_request_is_refused_at_every_step_without_a_redirect(string name, string? value, string error)
    {
        var client = (await new OAuthClient(Root).Register()).With(name, value);

        var page = await client.Authorize();

        Assert.Equal((HttpStatusCode.BadRequest, null), (page.Status, page.Location));
        Assert.Contains($"<p>{error}: ", page.Text, StringComparison.Ordinal);
        Assert.All(
            [await client.Describe(), await client.Deny(), await client.Approve("x")],
            answer => Assert.Equal(error, answer.Error));
    }

    [Theory]
    [InlineData("oauth/token", "application/json", "{}")]
    [InlineData("oauth/token", Form, "grant_type=password&client_id=a&username=a&password=b")]
    [InlineData("oauth/token", Form, "grant_type=refresh_token&client_id=a&client_id=b&refresh_token=%00")]
    [InlineData("oauth/token", Form, $"grant_type=refresh_token&refresh_token=a&{Assertion}")]
    [InlineData("oauth/token", $"{Form}; charset=utf-7", "=&&a=%ff")]
    [InlineData("oauth/token", Form, "LONG")]
    [InlineData("oauth/describe", Form, "client_id=a&id_token_hint=a&resource=%3A&resource=")]
    [InlineData("oauth/describe", "multipart/form-data", "")]
    [InlineData("oauth/register", "application/json", """{"redirect_uris":[7]}""")]
    [InlineData("oauth/register", "application/json", "LONG")]
    public async Task Bad_input_is_the_callers_error(string path, string type, string body)
    {
        using var content = new ByteArrayContent(Encoding.UTF8.GetBytes(body == "LONG" ? new string('a', 20_000) : body));
        content.Headers.Add("Content-Type", type);

        var answer = await new OAuthClient(Root).Send(HttpMethod.Post, path, content);

        Assert.Equal(HttpStatusCode.BadRequest, answer.Status);
        Assert.Matches("^(invalid|unsupported)_", answer.Error);
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    public async Task The_node_does_not_dial_a_private_address_for_a_document(string host)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var client = new OAuthClient(Root) { Id = $"https://{host}:{port}/client.json" };

        var answer = await client.Describe();

        Assert.Contains("cannot be fetched", answer["error_description"], StringComparison.Ordinal);
        Assert.False(listener.Pending());
    }

    private Task Change(OAuthAnswer tokens, Action<SignInRecord> change) => node.Runtime.Store.Write(tables =>
    {
        var record = tables.Grants.Find(GrantToken.ParseId(tokens["access_token"])!)!;
        change(record.SignIn);
        tables.Grants.Save(record);
    });
}
