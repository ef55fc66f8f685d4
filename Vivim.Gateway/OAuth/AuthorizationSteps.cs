using System.Buffers.Text;
using System.Security.Cryptography;
using Microsoft.AspNetCore.WebUtilities;
using OpenIddict.Abstractions;
using Vivim.Agents.Grants;
using Vivim.Gateway.Callers;
using Vivim.Protocol;
using Vivim.Protocol.V1;
using static OpenIddict.Abstractions.OpenIddictConstants;
using static OpenIddict.Server.OpenIddictServerEvents;
using Codes = OpenIddict.Abstractions.OpenIddictConstants.Errors;

namespace Vivim.Gateway.OAuth;

/// <summary>
/// An authorization request, from the client's link to the person's answer. Each step validates the whole request
/// again, so the node stores nothing until a person approves.
/// </summary>
internal sealed class AuthorizationSteps(ClientDocuments documents)
{
    /// <summary>Checks what OpenIddict leaves to its stores: the client, its redirect URI and the resource.</summary>
    public async ValueTask Validate(ValidateAuthorizationRequestContext context)
    {
        var call = OAuthCall.Of(context);
        if (!Base64Url.IsValid(context.Request.CodeChallenge, out var bytes) || bytes != SHA256.HashSizeInBytes)
        {
            throw new OAuthException(Codes.InvalidRequest, "the code_challenge must be a SHA-256 hash in base64url");
        }

        OAuthCall.RequireResource(context.Request.GetResources(), call.Resource);
        var client = await FindClient(context.ClientId ?? "", call);
        var redirect = context.RedirectUri ?? throw new OAuthException(Codes.InvalidRequest, "the redirect_uri is missing");
        if (!client.Redirects.Any(known => RedirectUris.Matches(known, redirect)))
        {
            throw new OAuthException(Codes.InvalidRequest, "the redirect_uri is not one that the client has registered");
        }

        call.Client = new SignedInClient
        {
            Name = client.Name,
            RedirectHost = new Uri(redirect).Host,
            DocumentHost = client.DocumentHost,
        };
    }

    /// <summary>Takes a valid request one step further.</summary>
    public static async ValueTask Handle(HandleAuthorizationRequestContext context)
    {
        var call = OAuthCall.Of(context);
        var client = Invariant.Present(call.Client, "the request is validated");
        switch (call.Step)
        {
            case OAuthStep.Authorize:
                call.Http.Response.Redirect(OAuthRoutes.ConsentPage + QueryString.Create(call.Http.Request.Query));
                context.HandleRequest();
                break;
            case OAuthStep.Describe:
                await OAuthAnswers.Write(call.Http, new { client.Name, client.RedirectHost, client.DocumentHost });
                context.HandleRequest();
                break;
            case OAuthStep.Approve:
                call.Issued[TokenTypeIdentifiers.Private.AuthorizationCode] = await Approve(context.Request, client, call);
                context.SignIn(TokenSteps.CreatePrincipal());
                break;
            default:
                context.Reject(Codes.AccessDenied, "the person has denied the request");
                break;
        }
    }

    /// <summary>Tells the page where to send the browser. A script could not read the target of a redirect.</summary>
    public static async ValueTask Answer(ApplyAuthorizationResponseContext context)
    {
        var parameters = context.Response.GetParameters().Select(one => KeyValuePair.Create(one.Key, (string?)one.Value));
        var redirect = Invariant.Present(context.RedirectUri, "only a valid request is answered");
        var location = QueryHelpers.AddQueryString(redirect, parameters);
        await OAuthAnswers.Write(OAuthCall.Of(context).Http, new { Location = location });
        context.HandleRequest();
    }

    private static Task<string> Approve(OpenIddictRequest request, SignedInClient client, OAuthCall call)
    {
        var token = TokenGate.TextOf(call.Http.Request.Headers.Authorization) ?? "";
        var approved = new SignInRequest(request.ClientId!, request.RedirectUri!, request.CodeChallenge!, call.Resource);
        return call.SignIns.Approve(token, approved, client, call.Origin, call.Http.RequestAborted);
    }

    private async Task<ClientMetadata> FindClient(string id, OAuthCall call)
    {
        if (ClientMetadata.ParseId(id) is { } registered) return registered;
        return call.SignIns.ReadsClientDocuments && ClientDocuments.ParseUrl(id) is { } url
            ? await documents.Get(url, call.Origin, call.Http.RequestAborted)
            : throw new OAuthException(Codes.InvalidClient, "the client_id is unknown: the client must register first");
    }
}
