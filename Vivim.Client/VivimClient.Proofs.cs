using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>A proven answer to whether one person follows another at a height.</summary>
/// <param name="Since">The cursor of the follow event, or null if the edge does not exist.</param>
/// <param name="Proof">The proof file, which third parties can verify too.</param>
public sealed record ProvenEdge(Did Follower, Did Followee, EventCursor? Since, ulong Height, ReadOnlyMemory<byte> Proof)
{
    public bool Exists => Since is not null;
}

/// <summary>All followers of a person at a height. Each follower is proven, and the list is proven to be complete.</summary>
public sealed record ProvenFollowers(Did Followee, IReadOnlyList<Did> Followers, ulong Height);

/// <summary>A proven account at a height. The account is <see cref="AccountRecord.Empty"/> if it is proven absent.</summary>
public sealed record ProvenAccount(Did Did, AccountRecord Account, ulong Height);

/// <summary>The queries that trust only a genesis. Each throws <see cref="ProofException"/> if the node's proof is invalid.</summary>
public sealed partial class VivimClient
{
    private const uint ProvenPageSize = 100;

    private static readonly TimeSpan CertificationPoll = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Waits until everything committed so far can be proven. That takes one more block, unless the last block changed nothing.
    /// </summary>
    public async Task<V1.GetStatusResponse> AwaitCertifiedAsync(CancellationToken cancellationToken = default)
    {
        var status = await GetStatusAsync(cancellationToken);
        var height = status.Height;
        while (status.CertifiedHeight < height && status.CertifiedStateRoot != status.StateRoot)
        {
            await Task.Delay(CertificationPoll, time, cancellationToken);
            status = await GetStatusAsync(cancellationToken);
        }

        return status;
    }

    /// <summary>Whether one did:vivim follows another in the last certified state, with the proof.</summary>
    public async Task<ProvenEdge> ProveEdgeAsync(
        Did follower, Did followee, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        var request = new V1.GetEdgeRequest { Follower = follower.ToString(), Followee = followee.ToString(), Prove = true };
        var answer = await CallAsync(o => graph.GetEdgeAsync(request, o), cancellationToken);
        var state = ProofFile.FromBytes(answer.Proof.Span).Verify(genesis);
        EventCursor? since = state.ValueOf(StateKey.Edge(follower, followee)) is { } value ? EdgeRecord.FromBytes(value.Span).Since : null;
        return new ProvenEdge(follower, followee, since, state.Height, answer.Proof.Memory);
    }

    /// <summary>Gets an account from the last certified state and verifies its proof.</summary>
    public async Task<ProvenAccount> ProveAccountAsync(Did did, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        var answer = await CallAsync(
            o => identity.GetAccountAsync(new V1.GetAccountRequest { Did = did.ToString(), Prove = true }, o), cancellationToken);
        var state = ProofFile.FromBytes(answer.Proof.Span).Verify(genesis);
        return new ProvenAccount(did, Account(state, did), state.Height);
    }

    /// <summary>
    /// Gets and verifies all followers of a person in one certified state. The account's follower count proves that the list is complete.
    /// Starts over whenever the chain advances between pages, so choose a quiet moment if the person has many followers.
    /// </summary>
    public async Task<ProvenFollowers> ProveFollowersAsync(Did did, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            if (await TryProveFollowersAsync(did, genesis, cancellationToken) is { } followers) return followers;
        }
    }

    /// <summary>Returns null if the pages came from different heights.</summary>
    private async Task<ProvenFollowers?> TryProveFollowersAsync(Did did, GenesisFile genesis, CancellationToken cancellationToken)
    {
        var followers = new HashSet<Did>();
        ulong? height = null;
        var token = "";
        while (true)
        {
            var request = new V1.ListFollowersRequest { Did = did.ToString(), PageSize = ProvenPageSize, PageToken = token, Prove = true };
            var page = await CallAsync(o => graph.ListFollowersAsync(request, o), cancellationToken);
            var state = ProofFile.FromBytes(page.Proof.Span).Verify(genesis);
            height ??= state.Height;
            if (state.Height != height) return null;
            foreach (var follower in page.Followers.Select(f => Did.Parse(f.Did)))
            {
                if (state.ValueOf(StateKey.Edge(follower, did)) is null)
                    throw new ProofException($"the node lists {follower} as a follower and proves that they are not");
                followers.Add(follower);
            }

            token = page.NextPageToken;
            if (token.Length > 0) continue;
            var total = Account(state, did).Followers;
            return followers.Count == total
                ? new ProvenFollowers(did, [.. followers], state.Height)
                : throw new ProofException($"the node proves {followers.Count} followers, but there are {total}");
        }
    }

    private static AccountRecord Account(ProvenFacts state, Did did) =>
        state.ValueOf(StateKey.Account(did)) is { } value ? AccountRecord.FromBytes(value.Span) : AccountRecord.Empty;
}
