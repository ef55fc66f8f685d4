using System.Security.Claims;
using ModelContextProtocol.Protocol;
using ModelContextProtocol.Server;
using Vivim.Agents.Grants;
using Vivim.Protocol;

namespace Vivim.Gateway.Mcp;

/// <summary>Carries a request's delegate through the SDK, which binds a session to this principal's subject.</summary>
internal sealed class McpCaller(GrantDelegate grant, CancellationToken aborted)
    : ClaimsPrincipal(new ClaimsIdentity([new Claim("sub", grant.Grant.Id)], "grant"))
{
    public GrantDelegate Delegate => grant;

    /// <summary>Cancelled when the client has closed the request.</summary>
    public CancellationToken Aborted => aborted;
}

/// <summary>What a handler needs to know about its client.</summary>
internal static class McpCallers
{
    public static GrantDelegate GetDelegate(this MessageContext request) =>
        Invariant.Present(request.User as McpCaller, "the transport authenticates every request").Delegate;

    /// <summary>The newest revision sends the capabilities with each request, and the others once for a session.</summary>
    public static ClientCapabilities GetCapabilities(this MessageContext request) =>
        request.Server.ClientCapabilities
        ?? (request.Server.IsMrtrSupported ? request.JsonRpcMessage.Context?.ClientCapabilities : null)
        ?? new ClientCapabilities();

    /// <summary>A client that names no mode of elicitation shows forms.</summary>
    public static bool ShowsForms(this ClientCapabilities capabilities) =>
        capabilities.Elicitation is { Form: not null } or { Url: null };
}
