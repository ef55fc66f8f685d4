using Microsoft.AspNetCore;
using Microsoft.AspNetCore.Http.Features;
using OpenIddict.Server;
using Vivim.Agents.Grants;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Web;
using Vivim.Protocol;
using Vivim.Protocol.V1;
using Codes = OpenIddict.Abstractions.OpenIddictConstants.Errors;

namespace Vivim.Gateway.OAuth;

/// <summary>What a route does.</summary>
internal enum OAuthStep
{
    ResourceMetadata,
    ServerMetadata,
    Register,
    Authorize,
    Describe,
    Approve,
    Deny,
    Token,
    Revoke,
}

/// <summary>
/// One request to an OAuth route, and what OpenIddict's events pass on to each other while they serve it.
/// </summary>
internal sealed class OAuthCall(HttpContext http, GrantSignIns signIns)
{
    public HttpContext Http => http;

    public GrantSignIns SignIns => signIns;

    public OAuthStep Step { get; } = GetStep(http);

    /// <summary>The public URL, or else the address that the caller has used. It ends with a slash.</summary>
    public Uri Issuer { get; } = Uri.TryCreate(SiteLinks.Of(http).Root, UriKind.Absolute, out var root)
        ? root
        : throw new OAuthException(Codes.InvalidRequest, "the request names no host");

    /// <summary>The address of the MCP server, which is the only resource.</summary>
    public string Resource => signIns.Url.Length > 0 ? signIns.Url : new Uri(Issuer, OAuthRoutes.Resource).AbsoluteUri;

    /// <summary>The caller's address.</summary>
    public string Origin => http.Features.GetRequiredFeature<Caller>().Origin;

    /// <summary>The client of an authorization request that is valid.</summary>
    public SignedInClient? Client { get; set; }

    /// <summary>The approved request that the code or refresh token belongs to.</summary>
    public SignInRequest? Approved { get; set; }

    /// <summary>The secrets that the answer carries, by OpenIddict's type of token. They are already stored.</summary>
    public Dictionary<string, string> Issued { get; } = [];

    public static OAuthStep GetStep(HttpContext http) =>
        Invariant.Present(http.GetEndpoint(), "the request is routed").Metadata.OfType<OAuthStep>().Single();

    public static OAuthCall Of(OpenIddictServerEvents.BaseContext context) =>
        Invariant.Present(context.Transaction.GetHttpRequest(), "OpenIddict serves only HTTP")
            .HttpContext.Features.GetRequiredFeature<OAuthCall>();

    /// <summary>Refuses a request for another server's token (RFC 8707). Naming none asks for the expected one.</summary>
    /// <exception cref="OAuthException">invalid_target.</exception>
    public static void RequireResource(IEnumerable<string> asked, string expected)
    {
        if (asked.All(resource => Normalize(resource) == Normalize(expected))) return;
        throw new OAuthException(Codes.InvalidTarget, $"the resource must be {expected}");

        static string? Normalize(string text) =>
            Uri.TryCreate(text, UriKind.Absolute, out var uri) ? uri.AbsoluteUri.TrimEnd('/') : null;
    }
}
