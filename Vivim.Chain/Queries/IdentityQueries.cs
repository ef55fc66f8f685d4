using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Chain.Queries;

/// <summary>An identity that was asked for.</summary>
/// <param name="Did">Its did:vivim; null where a did:key was asked for that signs for nobody.</param>
/// <param name="Record">Null where it is not registered.</param>
public sealed record FoundIdentity(Did? Did, IdentityRecord? Record);

/// <summary>An account, and the actions that the next block would allow it.</summary>
/// <param name="QuotaRenewalHeight">The first height of the next quota window.</param>
/// <param name="InvitedBy">Of a did:key, in the latest state; null where nobody has invited it.</param>
public sealed record FoundAccount(AccountRecord Record, uint QuotaLeft, ulong QuotaRenewalHeight, Did? InvitedBy);

/// <summary>Reads identities and accounts. With a proof, each query may be refused with NOT_YET_CERTIFIED.</summary>
public sealed class IdentityQueries(StateReads reads)
{
    /// <summary>The identity with a did:vivim, or the identity that a did:key signs for.</summary>
    public Task<StateAnswer<FoundIdentity>> Find(string caller, Did did, bool prove, CancellationToken cancellation) =>
        reads.Read(caller, prove, state => Find(state, did), cancellation);

    /// <summary>The account of a sender; an empty one where it has sent nothing.</summary>
    public Task<StateAnswer<FoundAccount>> Account(string caller, Did did, bool prove, CancellationToken cancellation) =>
        reads.Read(caller, prove, state => Account(state, did), cancellation);

    private static FoundIdentity Find(StateView state, Did did)
    {
        if (did.Method == DidMethod.Key)
        {
            if (state.Get(StateKey.SigningKey(did.Key)) is not { } identifier) return new FoundIdentity(null, null);
            did = new Did(DidMethod.Vivim, new Hash256(identifier));
        }

        return new FoundIdentity(did, state.Get(StateKey.Identity(did)) is { } bytes ? IdentityRecord.FromBytes(bytes) : null);
    }

    private static FoundAccount Account(StateView state, Did did)
    {
        var account = AccountRecord.FromState(state.Get(StateKey.Account(did)));
        var (next, parameters) = (state.Tip.Height + 1, state.Tip.System.Parameters);
        var left = account.QuotaLeft(next, parameters.QuotaWindowHeights, parameters.QuotaActions);
        var inviter = did.Method == DidMethod.Key ? SenderState.InviterOf(state.Unproven, did.Key) : null;
        return new FoundAccount(account, left, InclusionRules.NextWindow(next, parameters), inviter);
    }
}
