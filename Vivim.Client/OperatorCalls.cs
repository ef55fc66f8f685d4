using Grpc.Core;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Tokens;

namespace Vivim.Client;

/// <summary>
/// An operator's calls: each carries a token that the key has signed for this node; one token serves for a minute. Safe for
/// concurrent use.
/// </summary>
internal sealed class OperatorCalls(VivimClient client, SigningKey key, TimeProvider time)
{
    /// <summary>How long a token is valid.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(2);

    /// <summary>What must be left of a token's time for another call: calls and clocks take a part of it.</summary>
    private static readonly TimeSpan Reserve = TimeSpan.FromMinutes(1);

    private volatile CallerToken? token;

    /// <summary>The node that is called.</summary>
    public Uri Node => client.Node;

    public async Task<T> CallAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> call, CancellationToken cancellationToken)
    {
        var headers = await HeadersAsync(cancellationToken);
        return await client.CallAsync(o => call(o.WithHeaders(headers)), cancellationToken);
    }

    /// <summary>The metadata of a call.</summary>
    public async Task<Metadata> HeadersAsync(CancellationToken cancellationToken) =>
        new() { { "authorization", $"Bearer {await TokenAsync(cancellationToken)}" } };

    private async Task<string> TokenAsync(CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        var current = token;
        if (current is null || now < current.IssuedAtMs || current.ExpiresAtMs - now < Reserve.TotalMilliseconds)
        {
            var chainId = current?.ChainId ?? await ChainIdAsync(cancellationToken);
            token = current = CallerToken.Sign(chainId, CallerToken.NodeOf(Node), key, now, Lifetime);
        }

        return current.ToText();
    }

    /// <summary>A full node serves only calls with a token. Its refusal names the chain, for which the token must be signed.</summary>
    private async Task<string> ChainIdAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await client.GetStatusAsync(cancellationToken)).ChainId;
        }
        catch (VivimException e) when (e.ChainId is { } chainId)
        {
            return chainId;
        }
    }
}
