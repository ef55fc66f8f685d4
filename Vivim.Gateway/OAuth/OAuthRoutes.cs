using Microsoft.AspNetCore.Mvc;
using Vivim.Agents.Ai.Providers;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Errors;
using Vivim.Gateway.Web;

namespace Vivim.Gateway.OAuth;

/// <summary>The routes by which an MCP client signs in (docs/spec/oauth.md).</summary>
internal static class OAuthRoutes
{
    public const string ResourceMetadata = "/.well-known/oauth-protected-resource";
    public const string ServerMetadata = "/.well-known/oauth-authorization-server";
    public const string Register = "/oauth/register";
    public const string Authorize = "/oauth/authorize";
    public const string Token = "/oauth/token";
    public const string Revoke = "/oauth/revoke";

    /// <summary>
    /// The web app's page that asks for consent. It repeats the client's request to the next three routes.
    /// </summary>
    public const string ConsentPage = "/connect";

    public const string Describe = "/oauth/describe";
    public const string Approve = "/oauth/approve";
    public const string Deny = "/oauth/deny";

    /// <summary>The path of the protected resource.</summary>
    public const string Resource = "/mcp";

    public static void Configure(IServiceCollection services) => services
        .AddSingleton<OAuthEndpoint>()
        .AddSingleton<OAuthAnswers>()
        .AddSingleton<ProtocolServer>()
        .AddSingleton<AuthorizationSteps>()
        .AddSingleton(all => new ClientDocuments(PublicNetwork.CreateHandler(), all.GetRequiredService<TimeProvider>()));

    public static void Map(IEndpointRouteBuilder app)
    {
        var routes = app.MapGroup("").WithMetadata(
            new SameOriginAttribute(),
            new OwnErrorForm((http, refusal) =>
                http.RequestServices.GetRequiredService<OAuthAnswers>().Refuse(http, refusal)),
            new RequestSizeLimitAttribute(ClientMetadata.MaxBytes));
        Add(HttpMethods.Get, ResourceMetadata + Resource, OAuthStep.ResourceMetadata);
        Add(HttpMethods.Get, ResourceMetadata, OAuthStep.ResourceMetadata);
        Add(HttpMethods.Get, ServerMetadata, OAuthStep.ServerMetadata);
        Add(HttpMethods.Post, Register, OAuthStep.Register);
        Add(HttpMethods.Get, Authorize, OAuthStep.Authorize);
        Add(HttpMethods.Post, Describe, OAuthStep.Describe);
        Add(HttpMethods.Post, Approve, OAuthStep.Approve);
        Add(HttpMethods.Post, Deny, OAuthStep.Deny);
        Add(HttpMethods.Post, Token, OAuthStep.Token);
        Add(HttpMethods.Post, Revoke, OAuthStep.Revoke);

        // The first request loads OpenIddict, so a node without such clients never pays for it.
        void Add(string method, string path, OAuthStep step) => routes
            .MapMethods(path, [method], http => http.RequestServices.GetRequiredService<OAuthEndpoint>().Serve(http))
            .WithMetadata(step);
    }

    /// <summary>Returns the URL that a 401 of the MCP server points to (RFC 9728 §5.1).</summary>
    public static string LocateResourceMetadata(HttpContext http) => SiteLinks.Of(http).Root + ResourceMetadata + Resource;
}
