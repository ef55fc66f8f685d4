using Vivim.Actors.Parts;
using Vivim.Agents.Grants;
using Vivim.Chain.Queries;
using Vivim.Gateway.Errors;
using Codes = OpenIddict.Abstractions.OpenIddictConstants.Errors;

namespace Vivim.Gateway.OAuth;

/// <summary>Serves the OAuth routes: those that OpenIddict lacks or needs its stores for itself, and the others through it.</summary>
internal sealed class OAuthEndpoint(
    Offered<GrantSignIns> signIns,
    Offered<IBackups> backups,
    ProtocolServer server,
    OAuthAnswers answers,
    ILogger<OAuthEndpoint> log)
{
    private const string FormType = "application/x-www-form-urlencoded";

    public async Task Serve(HttpContext http)
    {
        http.Response.Headers.CacheControl = "no-store";
        try
        {
            var call = new OAuthCall(http, signIns.Value);
            if (call.Step is OAuthStep.Revoke or OAuthStep.Token && backups.Find() is { } logged)
            {
                // No restore may undo a revocation, which a replayed code or refresh token also causes.
                http.Response.OnStarting(logged.AwaitTables);
            }

            await (call.Step switch
            {
                OAuthStep.ResourceMetadata => DescribeResource(call),
                OAuthStep.Register => Register(http),
                OAuthStep.Revoke => Revoke(call),
                _ => ServeProtocol(call),
            });
            answers.Count(http, "ok");
        }
        catch (OAuthException e)
        {
            await answers.Refuse(http, e);
        }
        catch (Exception e)
        {
            var refusal = CallFailure.Explain(e, http.Request.Path, log, http.RequestAborted);
            if (http.Response.HasStarted || http.RequestAborted.IsCancellationRequested) return;
            await answers.Refuse(http, refusal);
        }
    }

    /// <summary>RFC 9728. It lists no scopes, because the person chooses the tools.</summary>
    private static Task DescribeResource(OAuthCall call) => OAuthAnswers.Write(call.Http, new
    {
        call.Resource,
        ResourceName = "VIVIM",
        AuthorizationServers = (string[])[call.Issuer.AbsoluteUri],
        BearerMethodsSupported = (string[])["header"],
    });

    /// <summary>RFC 7591, which lets a server replace what a client asks for, such as a secret.</summary>
    private static async Task Register(HttpContext http)
    {
        using var body = new MemoryStream();
        await AwaitBody(http.Request.Body.CopyToAsync(body, http.RequestAborted));
        var client = ClientMetadata.ParseRegistration(body.ToArray());
        var registered = new
        {
            ClientId = client.CreateId(),
            ClientName = client.Name,
            RedirectUris = client.Redirects,
            GrantTypes = (string[])["authorization_code", "refresh_token"],
            ResponseTypes = (string[])["code"],
            TokenEndpointAuthMethod = "none",
        };
        http.Response.StatusCode = StatusCodes.Status201Created;
        await OAuthAnswers.Write(http, registered);
    }

    /// <summary>Tells a failed read of the request from the node's own faults.</summary>
    private static async Task AwaitBody(Task reading)
    {
        try
        {
            await reading;
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
            throw new OAuthException(
                Codes.InvalidRequest, $"the request's body is malformed, or longer than {ClientMetadata.MaxBytes} bytes");
        }
    }

    /// <summary>RFC 7009. An unknown token is no error, since the client can do nothing about it.</summary>
    private static async Task Revoke(OAuthCall call)
    {
        await ReadForm(call.Http);
        var form = call.Http.Request.Form;
        if (form["token"] is not [{ Length: > 0 } token]) throw new OAuthException(Codes.InvalidRequest, "name one token");
        await call.SignIns.Revoke(token, $"{form["client_id"]}", call.Http.RequestAborted);
        await OAuthAnswers.Write(call.Http, new { });
    }

    private static Task ReadForm(HttpContext http)
    {
        if (http.Request.ContentType?.StartsWith(FormType, StringComparison.OrdinalIgnoreCase) != true)
        {
            throw new OAuthException(Codes.InvalidRequest, $"the Content-Type must be {FormType}");
        }

        // A form is UTF-8, whatever charset the header names (RFC 6749 appendix B).
        http.Request.ContentType = FormType;
        return AwaitBody(http.Request.ReadFormAsync(http.RequestAborted));
    }

    private async Task ServeProtocol(OAuthCall call)
    {
        if (HttpMethods.IsPost(call.Http.Request.Method)) await ReadForm(call.Http);
        await server.Serve(call);
    }
}
