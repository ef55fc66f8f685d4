using Grpc.Core;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Tokens;

namespace Vivim.Client;

/// <summary>
/// Makes calls that need a token. Each call carries a token that the key has signed for this node. A token is reused for a minute. Safe for
/// concurrent use.
/// </summary>
/// <param name="key">Null for a visitor, whose calls carry no token.</param>
internal sealed class TokenCalls(VivimClient client, SigningKey? key, TimeProvider time)
{
    /// <summary>How long a token is valid.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(2);

    /// <summary>The lifetime that a token must have left to be reused. It allows for call duration and clock skew.</summary>
    private static readonly TimeSpan Reserve = TimeSpan.FromMinutes(1);

    private volatile CallerToken? token;

    /// <summary>The node that is called.</summary>
    public Uri Node => client.Node;

    /// <inheritdoc cref="VivimClient.MinHeight"/>
    public ulong MinHeight => client.MinHeight;

    public async Task<T> CallAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> call, CancellationToken cancellationToken)
    {
        if (key is null) return await client.CallAsync(call, cancellationToken).ConfigureAwait(false);
        var chainId = token?.ChainId ?? await ChainIdAsync(cancellationToken).ConfigureAwait(false);
        // Retries can outlast a token, so each attempt gets its own headers.
        return await client.CallAsync(call, limit: null, attempt => Authorize(attempt, key, chainId), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Makes a call for a known chain, and repeats it as long as a submission.</summary>
    public Task<T> SubmitAsync<T>(string chainId, Func<CallOptions, AsyncUnaryCall<T>> call, CancellationToken cancellationToken) =>
        client.CallAsync(call, Backoff.DefaultLimit, attempt => Authorize(attempt, key!, chainId), cancellationToken);

    /// <inheritdoc cref="VivimClient.RunSessionAsync"/>
    public Task<T> RunSessionAsync<T>(Func<Task<T>> run, CancellationToken cancellationToken) =>
        client.RunSessionAsync(run, cancellationToken);

    /// <summary>Chooses the node for a stream, and adds the token.</summary>
    public async ValueTask<CallAttempt> BeginAsync(CancellationToken cancellationToken)
    {
        if (key is null) return await client.BeginAsync(cancellationToken).ConfigureAwait(false);
        var chainId = token?.ChainId ?? await ChainIdAsync(cancellationToken).ConfigureAwait(false);
        var attempt = await client.BeginAsync(cancellationToken).ConfigureAwait(false);
        Authorize(attempt, key, chainId);
        return attempt;
    }

    private void Authorize(CallAttempt attempt, SigningKey signer, string chainId)
    {
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        var host = CallerToken.NodeOf(attempt.Node.Address);
        var current = token;
        if (current?.Node != host || current.ChainId != chainId
            || now < current.IssuedAtMs || current.ExpiresAtMs - now < Reserve.TotalMilliseconds)
        {
            current = CallerToken.Sign(chainId, host, signer, now, Lifetime);
            token = current;
        }

        attempt.Headers.Add("authorization", $"Bearer {current.ToText()}");
    }

    /// <summary>
    /// Gets the chain id that a token must be signed for.
    /// A node at capacity serves only calls with a token, but its refusal names the chain.
    /// </summary>
    private async Task<string> ChainIdAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await client.GetStatusAsync(cancellationToken).ConfigureAwait(false)).ChainId;
        }
        catch (VivimException e) when (e.Metadata.ChainId is { } chainId)
        {
            return chainId;
        }
    }
}
