using Vivim.Actors.Parts;
using Vivim.Agents.Grants;
using Vivim.Gateway.Errors;
using Codes = OpenIddict.Abstractions.OpenIddictConstants.Errors;

namespace Vivim.Gateway.OAuth;

/// <summary>Serves the OAuth routes: the two that OpenIddict lacks itself, and the others through it.</summary>
internal sealed class OAuthEndpoint(
    Offered<GrantSignIns> signIns, ProtocolServer server, OAuthAnswers answers, ILogger<OAuthEndpoint> log)
{
    private const string FormType = "application/x-www-form-urlencoded";

    public async Task Serve(HttpContext http)
    {
        http.Response.Headers.CacheControl = "no-store";
        try
        {
            var call = new OAuthCall(http, signIns.Value);
            await (call.Step switch
            {
                OAuthStep.ResourceMetadata => DescribeResource(call),
                OAuthStep.Register => Register(http),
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

    private async Task ServeProtocol(OAuthCall call)
    {
        var request = call.Http.Request;
        if (HttpMethods.IsPost(request.Method))
        {
            if (request.ContentType?.StartsWith(FormType, StringComparison.OrdinalIgnoreCase) != true)
            {
                throw new OAuthException(Codes.InvalidRequest, $"the Content-Type must be {FormType}");
            }

            // A form is UTF-8, whatever charset the header names (RFC 6749 appendix B).
            request.ContentType = FormType;
            await AwaitBody(request.ReadFormAsync(call.Http.RequestAborted));
        }

        await server.Serve(call);
    }
}
