using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// Reads without proofs. Their results are the node's claims.
public sealed partial class VivimClient
{
    /// <summary>Gets the node's status and its position in the chain. It answers also below <see cref="MinHeight"/>.</summary>
    public Task<V1.GetStatusResponse> GetStatusAsync(CancellationToken cancellationToken = default) =>
        CallAsync(o => chain.GetStatusAsync(new(), o), cancellationToken);

    /// <summary>
    /// Gets the node's genesis, which is only as trustworthy as the node. Compare its hash with one from another source, or keep the file.
    /// </summary>
    /// <exception cref="InvalidDataException">The node sent an invalid genesis.</exception>
    public async Task<GenesisFile> GetGenesisAsync(CancellationToken cancellationToken = default)
    {
        var answer = await CallAsync(o => chain.GetGenesisAsync(new(), o), cancellationToken).ConfigureAwait(false);
        // At a node of 0.2.0, which may run beside newer ones during an upgrade, `genesis` lacks the tokens.
        return GenesisFile.FromJson((answer.FullGenesis.IsEmpty ? answer.Genesis : answer.FullGenesis).Span);
    }

    /// <summary>Gets a block with its certificate and receipts.</summary>
    /// <param name="height">The block's height, or 0 for the latest block.</param>
    public Task<V1.GetBlockResponse> GetBlockAsync(ulong height, CancellationToken cancellationToken = default) =>
        CallAsync(
            o => chain.GetBlockAsync(new() { Height = height, MinHeight = MinHeight }, o),
            cancellationToken);

    /// <summary>Lists the validators of the next heights and the authorities' open proposals.</summary>
    public Task<V1.ListValidatorsResponse> ListValidatorsAsync(CancellationToken cancellationToken = default) =>
        CallAsync(o => chain.ListValidatorsAsync(new() { MinHeight = MinHeight }, o), cancellationToken);

    /// <summary>The identity of a did:vivim, or of the did:key that signs for it.</summary>
    public Task<V1.GetIdentityResponse> GetIdentityAsync(Did did, CancellationToken cancellationToken = default) =>
        CallAsync(o => identity.GetIdentityAsync(new() { Did = $"{did}", MinHeight = MinHeight }, o), cancellationToken);

    /// <summary>Gets 1 to 50 identities at one height, in order.</summary>
    public Task<V1.BatchGetIdentitiesResponse> GetIdentitiesAsync(IEnumerable<Did> dids, CancellationToken cancellationToken = default)
    {
        var request = new V1.BatchGetIdentitiesRequest { Dids = { TextsOf(dids) }, MinHeight = MinHeight };
        return CallAsync(o => identity.BatchGetIdentitiesAsync(request, o), cancellationToken);
    }

    /// <summary>Gets the W3C DID document of a did:vivim. Protobuf's <c>JsonFormatter</c> writes it as JSON-LD.</summary>
    /// <exception cref="VivimException">DID_UNKNOWN.</exception>
    public async Task<V1.DidDocument> ResolveAsync(Did did, CancellationToken cancellationToken = default) =>
        (await CallAsync(o => identity.ResolveDidAsync(new() { Did = $"{did}", MinHeight = MinHeight }, o), cancellationToken)
            .ConfigureAwait(false)).DidDocument;

    /// <summary>Gets a DID's nonce, quota and follow counts. A DID that has sent nothing has an empty account.</summary>
    public Task<V1.GetAccountResponse> GetAccountAsync(Did did, CancellationToken cancellationToken = default) =>
        CallAsync(o => identity.GetAccountAsync(new() { Did = $"{did}", MinHeight = MinHeight }, o), cancellationToken);

    /// <summary>Gets 1 to 50 accounts at one height, in order.</summary>
    public Task<V1.BatchGetAccountsResponse> GetAccountsAsync(IEnumerable<Did> dids, CancellationToken cancellationToken = default)
    {
        var request = new V1.BatchGetAccountsRequest { Dids = { TextsOf(dids) }, MinHeight = MinHeight };
        return CallAsync(o => identity.BatchGetAccountsAsync(request, o), cancellationToken);
    }

    /// <summary>Asks whether one did:vivim follows another.</summary>
    public Task<V1.GetEdgeResponse> GetEdgeAsync(Did follower, Did followee, CancellationToken cancellationToken = default) => CallAsync(
        o => graph.GetEdgeAsync(new() { Follower = $"{follower}", Followee = $"{followee}", MinHeight = MinHeight }, o), cancellationToken);

    /// <summary>Asks which of 1 to 50 others a person follows, and which of them follow that person.</summary>
    public Task<V1.BatchGetEdgesResponse> GetEdgesAsync(Did did, IEnumerable<Did> others, CancellationToken cancellationToken = default)
    {
        var request = new V1.BatchGetEdgesRequest { Did = $"{did}", Others = { TextsOf(others) }, MinHeight = MinHeight };
        return CallAsync(o => graph.BatchGetEdgesAsync(request, o), cancellationToken);
    }

    /// <summary>One page of a person's followers.</summary>
    /// <param name="pageSize">At most 1,000, or 0 for the node's default.</param>
    /// <param name="pageToken">The token from the previous page, or empty for the first page.</param>
    public Task<V1.ListFollowersResponse> ListFollowersAsync(
        Did did, uint pageSize = 0, string pageToken = "", CancellationToken cancellationToken = default) => CallAsync(
        o => graph.ListFollowersAsync(new() { Did = $"{did}", PageSize = pageSize, PageToken = pageToken, MinHeight = MinHeight }, o),
        cancellationToken);

    /// <summary>One page of the persons that a person follows.</summary>
    /// <inheritdoc cref="ListFollowersAsync" path="/param"/>
    public Task<V1.ListFollowingResponse> ListFollowingAsync(
        Did did, uint pageSize = 0, string pageToken = "", CancellationToken cancellationToken = default) => CallAsync(
        o => graph.ListFollowingAsync(new() { Did = $"{did}", PageSize = pageSize, PageToken = pageToken, MinHeight = MinHeight }, o),
        cancellationToken);

    /// <summary>One page of the events whose actor or subject is a DID, oldest first. Go on while the page says <c>HasMore</c>.</summary>
    /// <param name="from">The cursor to start at, inclusive: the <c>NextCursor</c> of the previous page.</param>
    /// <param name="pageSize">At most 500, or 0 for the node's default.</param>
    public Task<V1.ListHistoryResponse> ListHistoryAsync(
        Did did, EventCursor from = default, uint pageSize = 0, CancellationToken cancellationToken = default) => CallAsync(
        o => chain.ListHistoryAsync(new() { Did = $"{did}", From = $"{from}", PageSize = pageSize, MinHeight = MinHeight }, o),
        cancellationToken);

    /// <summary>
    /// Lists the people for whom a key signs or has signed, oldest first, as far as the node has the blocks.
    /// Rotation keys do not count, because anybody can name any key as one without its consent.
    /// </summary>
    /// <returns>Null if the node has not finished its search in about half a minute.</returns>
    public async Task<IReadOnlyList<Did>?> ListKeyOwnersAsync(PublicKey key, CancellationToken cancellationToken = default)
    {
        const int MaxPages = 30;
        var status = await GetStatusAsync(cancellationToken).ConfigureAwait(false);
        var request = new V1.ListHistoryRequest
        {
            Did = $"{Did.OfKey(key)}",
            From = $"{new EventCursor(status.OldestHeight, 0)}",
            Types_ = { "IDENTITY_REGISTERED", "KEYS_ROTATED", "DEVICE_ADDED", "DEVICE_REMOVED" },
            MinHeight = MinHeight,
        };
        var owners = new List<Did>();
        for (var pages = 0; pages < MaxPages; pages++)
        {
            var page = await CallAsync(o => chain.ListHistoryAsync(request, o), cancellationToken).ConfigureAwait(false);
            foreach (var happened in page.Events)
            {
                if (Did.TryParse(happened.Actor, out var owner) && !owners.Contains(owner)) owners.Add(owner);
            }

            if (!page.HasMore) return owners;
            request.From = page.NextCursor;
        }

        return null;
    }

    /// <summary>Lists at most 5 ids that begin with 6 or more hexadecimal digits. The list is the node's claim.</summary>
    public async Task<IReadOnlyList<Hash256>> CompleteIdAsync(
        V1.IdKind kind, string prefix, CancellationToken cancellationToken = default)
    {
        var request = new V1.CompleteIdRequest { Kind = kind, Prefix = prefix, MinHeight = MinHeight };
        var answer = await CallAsync(o => chain.CompleteIdAsync(request, o), cancellationToken).ConfigureAwait(false);
        return [.. answer.Ids.Where(IsCompletion).Select(id => Hash256.FromHex(id))];

        bool IsCompletion(string id) => id.Length == Hash256.Size * 2
            && id.All(char.IsAsciiHexDigit)
            && id.StartsWith(prefix, StringComparison.OrdinalIgnoreCase);
    }

    private static IEnumerable<string> TextsOf(IEnumerable<Did>? dids) => (dids ?? []).Select(did => did.ToString());
}
