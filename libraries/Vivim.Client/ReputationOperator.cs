using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Reads the reputation of people, using an operator's key. <see cref="ClusterOperator"/> describes the tokens and their errors.
/// Safe for concurrent use. Does not own the key.
/// </summary>
public sealed class ReputationOperator
{
    private readonly TokenCalls calls;
    private readonly V1.Reputation.ReputationClient reputation;

    internal ReputationOperator(TokenCalls calls, V1.Reputation.ReputationClient reputation)
    {
        this.calls = calls;
        this.reputation = reputation;
    }

    /// <summary>Gets a person's score, with the follows that add most to it.</summary>
    /// <param name="maxSources">How many follows to cite, from 0 to 1,000.</param>
    /// <exception cref="VivimException">DID_UNKNOWN: the person is not registered.</exception>
    public Task<V1.ReputationScore> GetAsync(
        Did person, uint maxSources = 0, CancellationToken cancellationToken = default) =>
        calls.CallAsync(
            o => reputation.GetReputationAsync(new() { Did = $"{person}", MaxSources = maxSources }, o), cancellationToken);

    /// <summary>Lists the 20 largest suspected rings of fake accounts.</summary>
    public Task<V1.ListRingsResponse> ListRingsAsync(CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => reputation.ListRingsAsync(new(), o), cancellationToken);
}
