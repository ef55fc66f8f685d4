using Vivim.Agents.Ai.Keys;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Input;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.ToolServers;

/// <summary>Checks what an operator says of a tool server.</summary>
internal static class ServerForm
{
    private const int MaxAddressLength = 300;
    private const int MaxHeaderLength = 64;
    private const int MaxSecretLength = 4_000;
    private const uint DefaultTimeoutMs = 60_000;
    private const uint MaxTimeoutMs = 300_000;

    /// <summary>The headers that HTTP and MCP set themselves, by their beginnings.</summary>
    private static readonly string[] TakenHeaders = ["Accept", "Connection", "Content-", "Host", "Mcp-", "Transfer-Encoding"];

    /// <summary>Copies the fields that an operator may set. No message quotes the secret.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT or PROVIDER_ADDRESS_FORBIDDEN.</exception>
    public static ToolServer Read(AddToolServerRequest request)
    {
        KeyForm.Require(ServerToolName.IsServer(request.Name), $"a server's name has {ServerToolName.ServerRule}");
        KeyForm.Require(request.TimeoutMs <= MaxTimeoutMs, $"a call may take at most {MaxTimeoutMs / 1_000} s");
        KeyForm.Require(
            request.Secret.Length <= MaxSecretLength && request.Secret.All(c => c is >= ' ' and <= '~'),
            $"a secret has at most {MaxSecretLength} printable ASCII characters");
        KeyForm.Require(request.Header.Length == 0 || request.Secret.Length > 0, "a header needs a secret as its value");
        KeyForm.Require(IsHeader(request.Header), "a header's name has letters, digits and '-', and is none of HTTP's or MCP's own");
        return new ToolServer
        {
            Name = request.Name,
            Address = ReadAddress(request),
            AllowsPrivateAddress = request.AllowsPrivateAddress,
            Header = request.Header,
            HasSecret = request.Secret.Length > 0,
            TimeoutMs = request.TimeoutMs == 0 ? DefaultTimeoutMs : request.TimeoutMs,
        };
    }

    /// <summary>What a secret is sealed to. No provider has such a name, so the envelope opens for no API key.</summary>
    public static ApiKey CreateBinding(ToolServer server) => new()
    {
        Name = server.Name,
        Provider = $"tool server {server.Header}",
        Address = server.Address,
        AllowsPrivateAddress = server.AllowsPrivateAddress,
    };

    private static bool IsHeader(string name) => name.Length <= MaxHeaderLength
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c == '-')
        && !TakenHeaders.Any(taken => name.StartsWith(taken, StringComparison.OrdinalIgnoreCase));

    /// <summary>An address is shown and stored unsealed, so it may have no part that usually holds a secret.</summary>
    private static string ReadAddress(AddToolServerRequest request)
    {
        if (request.Address.Length > MaxAddressLength || !HostName.TryParseUrl(request.Address, out var address)
            || address is not { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" })
        {
            throw ErrorReason.InvalidArgument.Because("give the server's address, such as https://host/mcp, without user or query");
        }

        KeyForm.RequirePermitted(address, request.AllowsPrivateAddress);
        return address.AbsoluteUri;
    }
}
