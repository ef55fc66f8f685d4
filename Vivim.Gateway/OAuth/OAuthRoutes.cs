using Microsoft.AspNetCore.Mvc;
using Vivim.Actors.Peers;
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
        .AddSingleton(all =>
            new ClientDocuments(PublicNetwork.CreateHandler(PublicNetwork.Contains), all.GetRequiredService<TimeProvider>()));

    public static void Map(IEndpointRouteBuilder app)
    {
        var routes = app.MapGroup("").WithMetadata(
            new SameOriginAttribute(),
            new OwnErrorForm((http, refusal) =>
                http.RequestServices.GetRequiredService<OAuthAnswers>().Refuse(http, refusal)),
            new RequestSizeLimitAttribute(ClientMetadata.MaxBytes));
        Add(HttpMethods.Get, ResourceMetadata + Resource, OAuthStep.ResourceMetadata, "Says where an MCP client signs in (RFC 9728).");
        Add(HttpMethods.Get, ResourceMetadata, OAuthStep.ResourceMetadata, "Says where an MCP client signs in (RFC 9728).");
        Add(HttpMethods.Get, ServerMetadata, OAuthStep.ServerMetadata, "Describes the authorization server (RFC 8414).");
        Add(HttpMethods.Post, Register, OAuthStep.Register, "Registers an MCP client (RFC 7591).");
        Add(HttpMethods.Get, Authorize, OAuthStep.Authorize, "Begins a sign-in, and leads to the web app's consent page.");
        Add(HttpMethods.Post, Describe, OAuthStep.Describe, "Tells the consent page what a client asks for.");
        Add(HttpMethods.Post, Approve, OAuthStep.Approve, "Takes the person's approval from the consent page.");
        Add(HttpMethods.Post, Deny, OAuthStep.Deny, "Takes the person's refusal from the consent page.");
        Add(HttpMethods.Post, Token, OAuthStep.Token, "Exchanges a code or a refresh token for tokens.");
        Add(HttpMethods.Post, Revoke, OAuthStep.Revoke, "Ends a client's grant (RFC 7009).");

        // The first request loads OpenIddict, so a node without such clients never pays for it.
        void Add(string method, string path, OAuthStep step, string summary) => routes
            .MapMethods(path, [method], http => http.RequestServices.GetRequiredService<OAuthEndpoint>().Serve(http))
            .WithMetadata(step)
            .WithSummary(summary);
    }

    /// <summary>Returns the URL that a 401 of the MCP server points to (RFC 9728 §5.1).</summary>
    public static string LocateResourceMetadata(HttpContext http) => SiteLinks.Of(http).Root + ResourceMetadata + Resource;
}
