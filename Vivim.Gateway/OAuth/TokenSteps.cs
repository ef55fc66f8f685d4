using System.Security.Claims;
using OpenIddict.Abstractions;
using Vivim.Protocol;
using static OpenIddict.Abstractions.OpenIddictConstants;
using static OpenIddict.Server.OpenIddictServerEvents;

namespace Vivim.Gateway.OAuth;

/// <summary>A request for tokens, with a code or a refresh token.</summary>
internal static class TokenSteps
{
    /// <summary>The scope that every grant has. The others are the names of its acts.</summary>
    private const string ReadScope = "read";

    /// <summary>
    /// Creates the principal that OpenIddict needs. Nothing reads its subject, since the tokens name their grant.
    /// </summary>
    public static ClaimsPrincipal CreatePrincipal() =>
        new ClaimsPrincipal(new ClaimsIdentity("grant")).SetClaim(Claims.Subject, "grant");

    /// <summary>
    /// Tells OpenIddict what a secret was issued for. It then checks the client, the redirect URI and PKCE.
    /// </summary>
    public static async ValueTask Find(ValidateTokenContext context)
    {
        var call = OAuthCall.Of(context);
        var type = context.ValidTokenTypes.Count == 1 ? context.ValidTokenTypes.Single() : null;
        var approved = type switch
        {
            TokenTypeIdentifiers.Private.AuthorizationCode =>
                await call.SignIns.FindByCode(context.Token, call.Http.RequestAborted),
            TokenTypeIdentifiers.RefreshToken =>
                await call.SignIns.FindByRefreshToken(context.Token, call.Http.RequestAborted),
            _ => null,
        };
        if (approved is null) return;

        // OAuth 2.1 has dropped the redirect URI from this request, since PKCE binds the code. Older clients send it.
        var redirect = string.IsNullOrEmpty(context.Request?.RedirectUri) ? null : approved.RedirectUri;
        call.Approved = approved;
        context.Principal = CreatePrincipal()
            .SetTokenType(type)
            .SetPresenters(approved.ClientId)
            .SetClaim(Claims.Private.RedirectUri, redirect)
            .SetClaim(Claims.Private.CodeChallenge, approved.CodeChallenge)
            .SetClaim(Claims.Private.CodeChallengeMethod, CodeChallengeMethods.Sha256);
    }

    /// <summary>Checks that the request is for the server that the person has approved.</summary>
    public static ValueTask Validate(ValidateTokenRequestContext context)
    {
        var approved = Invariant.Present(OAuthCall.Of(context).Approved, "OpenIddict refuses an unknown secret");
        OAuthCall.RequireResource(context.Request.GetResources(), approved.Resource);
        return default;
    }

    /// <summary>
    /// Uses the secret up. This follows all checks, so a request that fails one of them revokes nothing.
    /// </summary>
    public static async ValueTask Handle(HandleTokenRequestContext context)
    {
        var call = OAuthCall.Of(context);
        var request = context.Request;
        var tokens = request.IsAuthorizationCodeGrantType()
            ? await call.SignIns.Redeem(request.Code!, call.Origin, call.Http.RequestAborted)
            : await call.SignIns.Refresh(request.RefreshToken!, call.Origin, call.Http.RequestAborted);
        call.Issued[TokenTypeIdentifiers.AccessToken] = tokens.AccessToken;
        call.Issued[TokenTypeIdentifiers.RefreshToken] = tokens.RefreshToken;
        context.SignIn(CreatePrincipal()
            .SetScopes([ReadScope, .. tokens.Tools, Scopes.OfflineAccess])
            .SetAccessTokenLifetime(tokens.Lifetime));
    }
}
