using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Options;
using ModelContextProtocol.Server;
using Vivim.Actors.Parts;
using Vivim.Actors.Residents;
using Vivim.Agents.Grants;
using Vivim.Chain.Governance.Queries;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Errors;
using Vivim.Gateway.Limits;
using Vivim.Gateway.OAuth;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Mcp;

/// <summary>
/// The route <c>/mcp</c>: checks a grant's token and the limits, and then hands the request to the MCP server.
/// </summary>
internal sealed class McpEndpoint : IAsyncDisposable
{
    public const string Path = "/mcp";

    /// <summary>Room for the longest arguments, even from a client that escapes many characters.</summary>
    public const int MaxRequestBytes = 2 * GrantDelegate.MaxArgumentBytes;

    /// <summary>A request is held as bytes, as JSON twice, and as text.</summary>
    private const int MemoryPerByte = 5;

    /// <summary>JSON-RPC's code for an error that the server defines.</summary>
    private const int ServerError = -32000;

    private readonly Offered<GrantAuthenticator> grants;
    private readonly Offered<IResidents> residents;
    private readonly GrantRates rates;
    private readonly ILogger<McpEndpoint> log;
    private readonly McpTransport transport;

    /// <param name="additions">Let other wings add tools, resources and prompts.</param>
    public McpEndpoint(
        Offered<GrantAuthenticator> grants,
        Offered<GovernanceQueries> governance,
        Offered<IResidents> residents,
        Offered<IBackups> backups,
        GrantRates rates,
        IEnumerable<IConfigureOptions<McpServerOptions>> additions,
        IHostApplicationLifetime host,
        ILogger<McpEndpoint> log)
    {
        this.grants = grants;
        this.residents = residents;
        this.rates = rates;
        this.log = log;
        var server = new SocialServer(Explain, () => governance.Value, () => backups.Find()?.AwaitTables() ?? Task.CompletedTask);
        transport = new McpTransport(host, options =>
        {
            server.Configure(options);
            foreach (var addition in additions) addition.Configure(options);
        });
    }

    /// <summary>Answers with a JSON-RPC error that belongs to no request, and the reason's HTTP status.</summary>
    public static Task Refuse(HttpContext http, CallRefusedException refusal)
    {
        var reason = refusal.Reason;
        var status = reason == ErrorReason.MessageTooLarge
            ? StatusCodes.Status413PayloadTooLarge
            : EarlyRefusal.HttpStatusOf(reason);
        return Refuse(http, refusal, status);
    }

    public async Task Serve(HttpContext http)
    {
        try
        {
            var caller = await Authenticate(http);
            rates.Charge(caller.Grant);
            await residents.Value.Require(caller.Owner, http.RequestAborted);
            if (!HttpMethods.IsPost(http.Request.Method))
            {
                // The server sends nothing unasked, so it has no stream to GET. Sessions need no DELETE.
                http.Response.Headers.Allow = HttpMethods.Post;
                var refusal = ErrorReason.MethodUnknown.Because("send messages by POST");
                await Refuse(http, refusal, StatusCodes.Status405MethodNotAllowed);
            }
            else if (!http.Request.HasJsonContentType())
            {
                var refusal = ErrorReason.RequestMalformed.Because("the Content-Type must be application/json");
                await Refuse(http, refusal, StatusCodes.Status415UnsupportedMediaType);
            }
            else
            {
                // JSON is UTF-8, whatever charset the header names.
                http.Request.ContentType = "application/json";
                await transport.Serve(http, await ReadBody(http), caller);
            }
        }
        catch (Exception e)
        {
            var refusal = Explain(e, http.RequestAborted);
            if (!http.Response.HasStarted && !http.RequestAborted.IsCancellationRequested) await Refuse(http, refusal);
        }
    }

    public ValueTask DisposeAsync() => transport.DisposeAsync();

    private static Task Refuse(HttpContext http, CallRefusedException refusal, int status)
    {
        http.Response.StatusCode = status;
        if (status == StatusCodes.Status401Unauthorized)
        {
            var fault = refusal.Reason == ErrorReason.TokenMissing ? "" : "error=\"invalid_token\", ";
            var metadata = OAuthRoutes.LocateResourceMetadata(http);
            http.Response.Headers.WWWAuthenticate = $"Bearer {fault}resource_metadata=\"{metadata}\"";
        }

        refusal.WriteRetryAfterTo(http);
        var data = new { reason = refusal.Reason.Name };
        var error = new { code = ServerError, message = SocialServer.Describe(refusal), data };
        return http.Response.WriteAsJsonAsync(new { jsonrpc = "2.0", id = (string?)null, error }, http.RequestAborted);
    }

    private static async Task<ArraySegment<byte>> ReadBody(HttpContext http)
    {
        var length = http.Request.ContentLength;
        if (length > MaxRequestBytes) throw TooLarge();
        var call = http.Features.GetRequiredFeature<CallUnderWay>();
        var body = new MemoryStream();
        try
        {
            var reader = http.Request.BodyReader;
            for (var isComplete = false; !isComplete;)
            {
                var read = await reader.ReadAsync(http.RequestAborted);
                var fits = call.TryTake(MemoryPerByte * read.Buffer.Length);
                foreach (var piece in read.Buffer) body.Write(piece.Span);
                reader.AdvanceTo(read.Buffer.End);
                if (!fits) throw LimitRefusal.Answers.ToException();
                isComplete = read.IsCompleted;
            }
        }
        catch (IOException e)
        {
            throw e is BadHttpRequestException { StatusCode: StatusCodes.Status413PayloadTooLarge }
                ? TooLarge()
                : ErrorReason.CallCancelled.Because("the request broke off");
        }

        return new ArraySegment<byte>(body.GetBuffer(), 0, (int)body.Length);
    }

    private static CallRefusedException TooLarge() => ErrorReason.MessageTooLarge.Because(
        $"a request has at most {MaxRequestBytes} bytes", ErrorMetadata.OfLimit(MaxRequestBytes, "bytes"));

    private ValueTask<GrantDelegate> Authenticate(HttpContext http)
    {
        var token = TokenGate.TextOf(http.Request.Headers.Authorization)
            ?? throw ErrorReason.TokenMissing.Because(
                "sign in with OAuth, or send 'Authorization: Bearer TOKEN', with the token of: vivim mcp grant");
        return grants.Value.Authenticate(
            token.Trim(), http.Features.GetRequiredFeature<Caller>().Origin, http.RequestAborted);
    }

    private CallRefusedException Explain(Exception failure, CancellationToken gone) =>
        CallFailure.Explain(failure, Path, log, gone);
}
