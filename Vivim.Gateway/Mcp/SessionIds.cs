using System.Security.Cryptography;
using System.Text.Json;
using ModelContextProtocol;
using ModelContextProtocol.AspNetCore;
using ModelContextProtocol.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Gateway.Mcp;

/// <summary>
/// Gives sessions to the clients that need one: those that the server may ask something, under a revision with a
/// handshake. An id names the client's capabilities, so any node can take it up, also after a restart. It proves nothing.
/// </summary>
internal sealed class SessionIds : ISessionMigrationHandler
{
    public const string Header = "Mcp-Session-Id";

    private const string Sampling = "sampling";
    private const string Elicitation = "elicitation";
    private const int RandomDigits = 32;

    /// <summary>Returns an id if a message is the <c>initialize</c> of a client that needs a session.</summary>
    /// <param name="body">Valid JSON.</param>
    /// <exception cref="CallRefusedException">REQUEST_MALFORMED.</exception>
    public static string? CreateFor(ReadOnlySpan<byte> body)
    {
        if (ParseCapabilities(body) is not { } capabilities) return null;
        List<string> parts = [RandomNumberGenerator.GetHexString(RandomDigits, lowercase: true)];
        if (capabilities.Sampling is not null) parts.Add(Sampling);
        if (capabilities.ShowsForms()) parts.Add(Elicitation);
        return parts.Count > 1 ? string.Join('.', parts) : null;
    }

    public ValueTask<InitializeRequestParams?> AllowSessionMigrationAsync(
        HttpContext context, string sessionId, CancellationToken cancellationToken)
    {
        var parts = sessionId.Split('.');
        if (parts is not [{ Length: RandomDigits }, .. [Sampling] or [Elicitation] or [Sampling, Elicitation]])
        {
            return ValueTask.FromResult<InitializeRequestParams?>(null);
        }

        return ValueTask.FromResult<InitializeRequestParams?>(new InitializeRequestParams
        {
            // The specification says to assume this revision where the header is missing.
            ProtocolVersion = context.Request.Headers[McpTransport.VersionHeader].FirstOrDefault() ?? "2025-03-26",
            ClientInfo = new Implementation { Name = "unknown", Version = "unknown" },
            Capabilities = new ClientCapabilities
            {
                Sampling = parts.Contains(Sampling) ? new() : null,
                Elicitation = parts.Contains(Elicitation) ? new() { Form = new() } : null,
            },
        });
    }

    /// <summary>Stores nothing, since the id has all that a session needs.</summary>
    public ValueTask OnSessionInitializedAsync(
        HttpContext context, string sessionId, InitializeRequestParams initializeParams, CancellationToken cancellationToken) =>
        ValueTask.CompletedTask;

    private static ClientCapabilities? ParseCapabilities(ReadOnlySpan<byte> body)
    {
        var reader = new Utf8JsonReader(body);
        var message = JsonElement.ParseValue(ref reader);
        var isInitialize = message.ValueKind == JsonValueKind.Object
            && message.TryGetProperty("method", out var method) && $"{method}" == RequestMethods.Initialize;
        if (!isInitialize || !message.TryGetProperty("params", out var parameters)) return null;
        try
        {
            return parameters.Deserialize<InitializeRequestParams>(McpJsonUtilities.DefaultOptions)?.Capabilities;
        }
        catch (JsonException e)
        {
            throw ErrorReason.RequestMalformed.Because($"the parameters of initialize are invalid at {e.Path}");
        }
    }
}
