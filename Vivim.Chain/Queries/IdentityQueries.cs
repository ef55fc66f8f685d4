using Vivim.Ledger.Execution;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Chain.Queries;

/// <summary>An identity that was asked for.</summary>
/// <param name="Did">Its did:vivim; null where a did:key was asked for that signs for nobody.</param>
/// <param name="Record">Null where it is not registered.</param>
public sealed record FoundIdentity(Did? Did, IdentityRecord? Record)
{
    public IReadOnlyList<Device> Devices { get; init; } = [];

    public IReadOnlyList<ServiceEndpoint> Endpoints { get; init; } = [];

    /// <summary>Null unless the account is deleted in the latest state. No proof covers it.</summary>
    public DeletionRecord? Deletion { get; init; }

    /// <summary>Whether a token by this key counts as the identity's token at a height.</summary>
    public bool AcceptsTokenOf(PublicKey key, ulong height, long timeMs) =>
        (Record?.SigningKey == key && Deletion is null)
        || Devices.Any(device =>
            device.Key == key && device.Permissions.Contains(Permission.Token) && device.IsValidAt(height, timeMs));
}

/// <summary>Consecutive key operations of an identity.</summary>
/// <param name="BlockTimeMs">The time of the latest block, in milliseconds since 1970 (UTC).</param>
public sealed record KeyLogPage(IReadOnlyList<KeyLogEntry> Entries, bool HasMore, long BlockTimeMs);

/// <summary>An account, and the actions that the next block would allow it.</summary>
/// <param name="QuotaRenewalHeight">The first height of the next quota window.</param>
/// <param name="InvitedBy">Of a did:key, in the latest state; null where nobody has invited it.</param>
public sealed record FoundAccount(AccountRecord Record, uint QuotaLeft, ulong QuotaRenewalHeight, Did? InvitedBy);

/// <summary>Reads identities and accounts. With a proof, each query may be refused with NOT_YET_CERTIFIED.</summary>
public sealed class IdentityQueries(StateReads reads)
{
    private const int KeyLogPageSize = 100;

    /// <summary>The identity with a did:vivim, or the identity that a did:key signs for.</summary>
    public Task<StateAnswer<FoundIdentity>> Find(string caller, Did did, bool prove, CancellationToken cancellation) =>
        ReadIdentities(caller, prove, state => Find(state, did), cancellation);

    /// <summary>Several identities at one height, in order.</summary>
    public Task<StateAnswer<List<FoundIdentity>>> Find(string caller, IEnumerable<Did> dids, bool prove, CancellationToken cancellation) =>
        ReadIdentities(caller, prove, state => dids.Select(did => Find(state, did)).ToList(), cancellation);

    /// <summary>Up to 100 key operations of a did:vivim, from a number on.</summary>
    public Task<StateAnswer<KeyLogPage>> KeyLog(string caller, Did did, uint from, bool prove, CancellationToken cancellation) =>
        reads.Read(caller, prove, state => KeyLog(state, did, from), cancellation);

    /// <summary>The first did:vivim whose identifier starts with these bytes, or null.</summary>
    public Task<StateAnswer<Did?>> Complete(string caller, byte[] start, CancellationToken cancellation) =>
        reads.Read(caller, prove: false, state => Complete(state, StateKey.IdentitiesPrefix(start)), cancellation);

    /// <summary>The account of a sender; an empty one where it has sent nothing.</summary>
    public Task<StateAnswer<FoundAccount>> Account(string caller, Did did, bool prove, CancellationToken cancellation) =>
        reads.Read(caller, prove, state => Account(state, did), cancellation);

    /// <summary>Several accounts at one height, in order.</summary>
    public Task<StateAnswer<List<FoundAccount>>> Accounts(
        string caller, IEnumerable<Did> dids, bool prove, CancellationToken cancellation) =>
        reads.Read(caller, prove, state => dids.Select(did => Account(state, did)).ToList(), cancellation);

    private Task<StateAnswer<T>> ReadIdentities<T>(string caller, bool prove, Func<IStateReader, T> read, CancellationToken cancellation) =>
        prove ? reads.Read(caller, prove, read, cancellation) : reads.ReadShared(caller, read, cancellation);

    private static FoundIdentity Find(IStateReader state, Did did)
    {
        if (did.Method == DidMethod.Key)
        {
            if (state.Get(StateKey.SigningKey(did.Key)) is not { } identifier) return new FoundIdentity(null, null);
            did = new Did(DidMethod.Vivim, new Hash256(identifier));
        }

        if (state.Get(StateKey.Identity(did)) is not { } bytes) return new FoundIdentity(did, null);
        var latest = (state as StateView)?.Unproven ?? state;
        return new FoundIdentity(did, IdentityRecord.FromBytes(bytes))
        {
            Deletion = DeletionRecord.FromState(latest.Get(SocialKey.Deletion(did))),
            Devices = Device.FromState(state.Get(StateKey.Devices(did))),
            Endpoints = ServiceEndpoint.FromState(state.Get(StateKey.Endpoints(did))),
        };
    }

    private static KeyLogPage KeyLog(StateView state, Did did, uint from)
    {
        var entries = new List<KeyLogEntry>();
        while (entries.Count < KeyLogPageSize && KeyLogEntry.Read(state.Get, did, from + (uint)entries.Count) is { } entry)
            entries.Add(entry);
        return new KeyLogPage(entries, entries.Count == KeyLogPageSize, state.Tip.TimeMs);
    }

    private static Did? Complete(StateView state, byte[] prefix) =>
        state.Page(prefix, prefix, size: 1).Rows is [var row] ? StateKey.ParseIdentity(row.Key) : null;

    private static FoundAccount Account(StateView state, Did did)
    {
        var account = AccountRecord.FromState(state.Get(StateKey.Account(did)));
        var terms = BlockTerms.After(state.Tip);
        var left = account.QuotaLeft(terms.Slot, terms.Parameters.QuotaWindowHeights, terms.Parameters.QuotaActions);
        var inviter = did.Method == DidMethod.Key ? SenderState.InviterOf(state.Unproven, did.Key) : null;
        return new FoundAccount(account, left, terms.NextWindowHeight, inviter);
    }
}
