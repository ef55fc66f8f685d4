using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Identities;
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
    /// <summary>Whether the follower follows the followee.</summary>
    public bool Exists => Since is not null;
}

/// <summary>All followers of a person at a height, or all persons that it follows. The list is proven to be complete.</summary>
public sealed record ProvenNeighbors(Did Did, IReadOnlyList<Did> Neighbors, ulong Height);

/// <summary>A proven account at a height. The account is <see cref="AccountRecord.Empty"/> if it is proven absent.</summary>
/// <param name="Proof">The proof file, which third parties can verify too.</param>
public sealed record ProvenAccount(Did Did, AccountRecord Account, ulong Height, ReadOnlyMemory<byte> Proof);

/// <summary>A proven identity at a height, with its devices and endpoints.</summary>
/// <param name="Identity">Null if the DID is proven not to be registered.</param>
/// <param name="Proof">The proof file, which third parties can verify too.</param>
public sealed record ProvenIdentity(
    Did Did,
    IdentityRecord? Identity,
    IReadOnlyList<Device> Devices,
    IReadOnlyList<ServiceEndpoint> Endpoints,
    ulong Height,
    ReadOnlyMemory<byte> Proof)
{
    /// <summary>The block time of the proof, in milliseconds since 1970. Unlike the height, it grows across a restore.</summary>
    public long TimeMs { get; init; }
}

/// <summary>The proven outcome of a transaction.</summary>
/// <param name="Proof">The proof file, which third parties can verify too.</param>
public sealed record ProvenReceipt(Receipt Receipt, ReadOnlyMemory<byte> Proof);

// The queries that trust only a genesis. On a mined chain, a third party needs what ExportProofAsync makes of a proof.
public sealed partial class VivimClient
{
    /// <summary>How often a list may come incomplete. An honest node misses only changes of its very last blocks.</summary>
    private const int ListAttempts = 5;

    /// <summary>How many pages of a list may bring no new person.</summary>
    private const int MaxWastedPages = 100;

    private static readonly TimeSpan CertificationPoll = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Waits until everything committed so far can be proven. That takes one more block, unless the last block changed nothing.
    /// On a mined chain, it takes the finality depth on top of that.
    /// </summary>
    public async Task<V1.GetStatusResponse> AwaitCertifiedAsync(CancellationToken cancellationToken = default)
    {
        var status = await GetStatusAsync(cancellationToken).ConfigureAwait(false);
        var height = status.Height;
        while (status.CertifiedHeight < height && status.CertifiedStateRoot != status.StateRoot)
        {
            await Task.Delay(CertificationPoll, time, cancellationToken).ConfigureAwait(false);
            status = await GetStatusAsync(cancellationToken).ConfigureAwait(false);
        }

        return status;
    }

    /// <summary>Whether one did:vivim follows another in the last certified state, with the proof.</summary>
    /// <exception cref="ProofException">The node's proof is invalid, or older than <see cref="MinHeight"/>.</exception>
    public async Task<ProvenEdge> ProveEdgeAsync(
        Did follower, Did followee, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        var request = new V1.GetEdgeRequest { Follower = $"{follower}", Followee = $"{followee}", Prove = true, MinHeight = MinHeight };
        var answer = await CallAsync(o => graph.GetEdgeAsync(request, o), cancellationToken).ConfigureAwait(false);
        var state = await VerifyAsync(answer.Proof, genesis, request.MinHeight, cancellationToken).ConfigureAwait(false);
        EventCursor? since = state.ValueOf(StateKey.Edge(follower, followee)) is { } value ? EdgeRecord.FromBytes(value.Span).Since : null;
        return new ProvenEdge(follower, followee, since, state.Height, answer.Proof.Memory);
    }

    /// <summary>Gets an account from the last certified state and verifies its proof.</summary>
    /// <exception cref="ProofException">The node's proof is invalid, or older than <see cref="MinHeight"/>.</exception>
    public async Task<ProvenAccount> ProveAccountAsync(Did did, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        var request = new V1.GetAccountRequest { Did = $"{did}", Prove = true, MinHeight = MinHeight };
        var answer = await CallAsync(o => identity.GetAccountAsync(request, o), cancellationToken).ConfigureAwait(false);
        var state = await VerifyAsync(answer.Proof, genesis, request.MinHeight, cancellationToken).ConfigureAwait(false);
        return new ProvenAccount(did, Account(state, did), state.Height, answer.Proof.Memory);
    }

    /// <summary>Gets the keys, devices and endpoints of a did:vivim from the last certified state, and verifies their proof.</summary>
    /// <exception cref="ProofException">The node's proof is invalid, or older than <see cref="MinHeight"/>.</exception>
    public async Task<ProvenIdentity> ProveIdentityAsync(Did did, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        var request = new V1.GetIdentityRequest { Did = $"{did}", Prove = true, MinHeight = MinHeight };
        var answer = await CallAsync(o => identity.GetIdentityAsync(request, o), cancellationToken).ConfigureAwait(false);
        var state = await VerifyAsync(answer.Proof, genesis, request.MinHeight, cancellationToken).ConfigureAwait(false);
        return ReadIdentity(state, did, answer.Proof);
    }

    /// <summary>As <see cref="ProveIdentityAsync"/>, for 1 to 50 did:vivims at one height, in order.</summary>
    /// <exception cref="ProofException">The node's proof is invalid, or older than <see cref="MinHeight"/>.</exception>
    public async Task<IReadOnlyList<ProvenIdentity>> ProveIdentitiesAsync(
        IReadOnlyList<Did> dids, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        var request = new V1.BatchGetIdentitiesRequest { Dids = { TextsOf(dids) }, Prove = true, MinHeight = MinHeight };
        var answer = await CallAsync(o => identity.BatchGetIdentitiesAsync(request, o), cancellationToken)
            .ConfigureAwait(false);
        var state = await VerifyAsync(answer.Proof, genesis, request.MinHeight, cancellationToken).ConfigureAwait(false);
        return [.. dids.Select(did => ReadIdentity(state, did, answer.Proof))];
    }

    /// <summary>Waits until an acknowledged transaction is in a certified block, and verifies the proof of its receipt.</summary>
    /// <exception cref="VivimException">As for <see cref="AwaitReceiptAsync"/>.</exception>
    /// <exception cref="ProofException">The node's proof is invalid.</exception>
    public async Task<ProvenReceipt> ProveReceiptAsync(Hash256 id, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        await AwaitReceiptAsync(id, cancellationToken).ConfigureAwait(false);
        var request = new V1.GetTransactionRequest { Id = $"{id}", Prove = true, Wait = true };
        var answer = await CallAsync(o => chain.GetTransactionAsync(request, o), Backoff.DefaultLimit, cancellationToken)
            .ConfigureAwait(false);
        var facts = await VerifyAsync(answer.Proof, genesis, minHeight: 0, cancellationToken).ConfigureAwait(false);
        return new ProvenReceipt(facts.ReceiptOf(id), answer.Proof.Memory);
    }

    /// <summary>
    /// Gets and verifies all followers of a person. The account's follower count proves that the list is complete.
    /// A list of several pages may span several heights: each follow is proven at one of them, and the count at the last.
    /// </summary>
    /// <exception cref="ProofException">The node's proof is invalid, or older than <see cref="MinHeight"/>.</exception>
    public async Task<ProvenNeighbors> ProveFollowersAsync(Did did, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        return await ProveListAsync(
            did, "followers", PageAsync, follower => StateKey.Edge(follower, did), account => account.Followers, genesis, cancellationToken)
            .ConfigureAwait(false);

        async Task<(IEnumerable<V1.Neighbor>, string, ByteString)> PageAsync(string token, ulong height)
        {
            var request = new V1.ListFollowersRequest { Did = $"{did}", PageToken = token, Prove = true, MinHeight = height };
            var page = await CallAsync(o => graph.ListFollowersAsync(request, o), cancellationToken)
                .ConfigureAwait(false);
            return (page.Followers, page.NextPageToken, page.Proof);
        }
    }

    /// <summary>As <see cref="ProveFollowersAsync"/>, for the persons that a person follows.</summary>
    /// <exception cref="ProofException">The node's proof is invalid, or older than <see cref="MinHeight"/>.</exception>
    public async Task<ProvenNeighbors> ProveFollowingAsync(Did did, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        return await ProveListAsync(
            did, "followees", PageAsync, followee => StateKey.Edge(did, followee), account => account.Following, genesis, cancellationToken)
            .ConfigureAwait(false);

        async Task<(IEnumerable<V1.Neighbor>, string, ByteString)> PageAsync(string token, ulong height)
        {
            var request = new V1.ListFollowingRequest { Did = $"{did}", PageToken = token, Prove = true, MinHeight = height };
            var page = await CallAsync(o => graph.ListFollowingAsync(request, o), cancellationToken)
                .ConfigureAwait(false);
            return (page.Following, page.NextPageToken, page.Proof);
        }
    }

    private async Task<ProvenFacts> VerifyAsync(
        ByteString proof, GenesisFile genesis, ulong minHeight, CancellationToken cancellationToken)
    {
        var facts = await VerifyProofAsync(proof.Memory, genesis, cancellationToken).ConfigureAwait(false);
        return facts.Height >= minHeight ? facts : throw new ProofException($"the proof is of height {facts.Height}, below {minHeight}");
    }

    private static ProvenIdentity ReadIdentity(ProvenFacts state, Did did, ByteString proof)
    {
        if (state.ValueOf(StateKey.Identity(did)) is not { } record)
        {
            return new ProvenIdentity(did, null, [], [], state.Height, proof.Memory) { TimeMs = ReadTimeMs(state) };
        }

        var devices = Device.FromState(state.ValueOf(StateKey.Devices(did))?.ToArray());
        var endpoints = ServiceEndpoint.FromState(state.ValueOf(StateKey.Endpoints(did))?.ToArray());
        return new ProvenIdentity(did, IdentityRecord.FromBytes(record.Span), devices, endpoints, state.Height, proof.Memory)
        {
            TimeMs = ReadTimeMs(state),
        };
    }

    private static long ReadTimeMs(ProvenFacts facts) => facts.Checkpoint?.TimeMs ?? facts.Header.TimeMs;

    private static AccountRecord Account(ProvenFacts state, Did did) =>
        state.ValueOf(StateKey.Account(did)) is { } value ? AccountRecord.FromBytes(value.Span) : AccountRecord.Empty;

    /// <summary>Reads a list again if it has changed between its pages.</summary>
    /// <param name="read">Gets a page by its token and a least height.</param>
    private async Task<ProvenNeighbors> ProveListAsync(
        Did did,
        string noun,
        Func<string, ulong, Task<(IEnumerable<V1.Neighbor> Listed, string Next, ByteString Proof)>> read,
        Func<Did, byte[]> edgeOf,
        Func<AccountRecord, long> countOf,
        GenesisFile genesis,
        CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var (persons, state) = await ReadPagesAsync().ConfigureAwait(false);
            var total = countOf(Account(state, did));
            if (persons.Count == total) return new ProvenNeighbors(did, [.. persons], state.Height);
            if (attempt == ListAttempts) throw new ProofException($"the node proves {persons.Count} {noun}, but there are {total}");
            await AwaitCertifiedAsync(cancellationToken).ConfigureAwait(false);
        }

        async Task<(HashSet<Did> Persons, ProvenFacts State)> ReadPagesAsync()
        {
            HashSet<Did> persons = [];
            var token = "";
            var height = MinHeight;
            for (var wasted = 0; wasted < MaxWastedPages;)
            {
                var (listed, next, proof) = await read(token, height).ConfigureAwait(false);
                var state = await VerifyAsync(proof, genesis, height, cancellationToken).ConfigureAwait(false);
                var before = persons.Count;
                foreach (var person in listed.Select(one => Did.Parse(one.Did)))
                {
                    if (state.ValueOf(edgeOf(person)) is null)
                    {
                        throw new ProofException($"the node lists {person}, and proves no such follow");
                    }

                    persons.Add(person);
                }

                if (next.Length == 0) return (persons, state);
                if (persons.Count == before) wasted++;
                token = next;
                height = state.Height;
            }

            throw new ProofException("the node does not end the list");
        }
    }
}
