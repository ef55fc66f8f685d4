using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Web;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>The answer of an OAuth route.</summary>
internal sealed record OAuthAnswer(HttpStatusCode Status, string Text, Uri? Location)
{
    public string this[string name] =>
        $"{JsonNode.Parse(Text)![name] ?? throw new InvalidOperationException($"no {name}: {Text}")}";

    public string Error => this["error"];

    /// <summary>Returns a parameter of the URL to which the consent page sends the browser.</summary>
    public string? GetCallback(string name) => HttpUtility.ParseQueryString(new Uri(this["location"]).Query)[name];
}

/// <summary>
/// Plays an OAuth client and the consent page by plain requests, including those that neither would send.
/// </summary>
/// <param name="Node">The HTTP address of the node that gets the requests.</param>
internal sealed record OAuthClient(Uri Node)
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { AllowAutoRedirect = false });

    public string Id { get; init; } = "";

    public string Redirect { get; init; } = "https://client.example/callback";

    public string Resource { get; init; } = new Uri(Node, "mcp").AbsoluteUri;

    public string Verifier { get; init; } = RandomNumberGenerator.GetHexString(64);

    /// <summary>Replaces parameters of each request. Null removes one.</summary>
    public Dictionary<string, string?> Changed { get; init; } = [];

    public OAuthClient With(string name, string? value) => this with { Changed = new(Changed) { [name] = value } };

    public async Task<OAuthClient> Register(string name = "Example")
    {
        var metadata = new { client_name = name, redirect_uris = (string[])[Redirect] };
        var registered = await Send(HttpMethod.Post, "oauth/register", JsonContent.Create(metadata));
        return this with { Id = registered["client_id"] };
    }

    public async Task<OAuthAnswer> Authorize() =>
        await Send(HttpMethod.Get, $"oauth/authorize?{await CreateRequest().ReadAsStringAsync()}");

    public Task<OAuthAnswer> Describe() => Send(HttpMethod.Post, "oauth/describe", CreateRequest());

    public Task<OAuthAnswer> Deny() => Send(HttpMethod.Post, "oauth/deny", CreateRequest());

    public Task<OAuthAnswer> Approve(string token) => Send(HttpMethod.Post, "oauth/approve", CreateRequest(), token);

    /// <summary>Makes a grant that may post, as the consent page does, and returns the code.</summary>
    public async Task<string> Consent(McpUser user, CreateGrantRequest? terms = null)
    {
        terms ??= new CreateGrantRequest { Level = AutonomyLevel.Autonomous, Tools = { "create_post" } };
        terms.ForSignIn = true;
        return (await Approve((await user.Grant(terms)).Token)).GetCallback("code")!;
    }

    public Task<OAuthAnswer> Redeem(string code) => RequestTokens(new()
    {
        ["grant_type"] = "authorization_code",
        ["code"] = code,
        ["code_verifier"] = Verifier,
        ["redirect_uri"] = Redirect,
    });

    public Task<OAuthAnswer> Refresh(OAuthAnswer tokens) =>
        RequestTokens(new() { ["grant_type"] = "refresh_token", ["refresh_token"] = tokens["refresh_token"] });

    public Task<OAuthAnswer> Revoke(string token) => Send(
        HttpMethod.Post, "oauth/revoke", new FormUrlEncodedContent([new("token", token), new("client_id", Id)]));

    public McpSession Use(OAuthAnswer tokens) => new(new Uri(Node, "mcp"), tokens["access_token"]);

    public async Task<OAuthAnswer> Send(HttpMethod method, string path, HttpContent? body = null, string? token = null)
    {
        using var request = new HttpRequestMessage(method, new Uri(Node, path)) { Content = body };
        if (token is not null) request.Headers.Authorization = new("Bearer", token);
        using var response = await Http.SendAsync(request);
        return new OAuthAnswer(response.StatusCode, await response.Content.ReadAsStringAsync(), response.Headers.Location);
    }

    private Task<OAuthAnswer> RequestTokens(Dictionary<string, string?> parameters) =>
        Send(HttpMethod.Post, "oauth/token", CreateForm(parameters));

    private FormUrlEncodedContent CreateRequest() => CreateForm(new()
    {
        ["response_type"] = "code",
        ["redirect_uri"] = Redirect,
        ["code_challenge"] = Base64Url.EncodeToString(SHA256.HashData(Encoding.ASCII.GetBytes(Verifier))),
        ["code_challenge_method"] = "S256",
        ["state"] = "a b&c",
    });

    private FormUrlEncodedContent CreateForm(Dictionary<string, string?> parameters)
    {
        parameters["client_id"] = Id;
        parameters["resource"] = Resource;
        foreach (var (name, value) in Changed) parameters[name] = value;
        return new FormUrlEncodedContent(parameters.Where(parameter => parameter.Value is not null));
    }
}
