using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.State;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>Shares in a candidate's pool.</summary>
public sealed record Delegation(PublicKey Validator, ulong Shares);

/// <summary>Shares in the pool of what has left a candidate in an epoch.</summary>
/// <param name="ReleaseMs">The block time before which they cannot be withdrawn.</param>
public sealed record UnbondingClaim(PublicKey Validator, ulong Epoch, ulong Shares, long ReleaseMs);

/// <summary>All shares of one DID.</summary>
public sealed record Holdings(IReadOnlyList<Delegation> Delegations, IReadOnlyList<UnbondingClaim> Claims)
{
    private const int MaxDelegations = 16;
    private const int MaxClaims = 64;

    internal bool IsOverLimit => Delegations.Count > MaxDelegations || Claims.Count > MaxClaims;

    /// <summary>Reads them, which are empty for a DID without shares.</summary>
    public static Holdings Read(IStateReader state, in Did did) => FromState(state.Get(StakeKey.Holdings(did)));

    /// <summary>Decodes a state value.</summary>
    public static Holdings FromState(byte[]? value)
    {
        if (value is null) return new Holdings([], []);
        var reader = new CanonicalReader(value);
        var delegations = new Delegation[reader.Count(MaxDelegations, PublicKey.Size)];
        for (var i = 0; i < delegations.Length; i++)
        {
            delegations[i] = new Delegation(StateList.DecodeKey(ref reader), reader.U64());
        }

        var claims = new UnbondingClaim[reader.Count(MaxClaims, PublicKey.Size)];
        for (var i = 0; i < claims.Length; i++)
        {
            claims[i] = new UnbondingClaim(StateList.DecodeKey(ref reader), reader.U64(), reader.U64(), reader.I64());
        }

        return new Holdings(delegations, claims);
    }

    internal ulong GetShares(PublicKey validator) =>
        Delegations.FirstOrDefault(delegation => delegation.Validator == validator)?.Shares ?? 0;

    internal Holdings WithShares(PublicKey validator, ulong shares)
    {
        var others = Delegations.Where(delegation => delegation.Validator != validator);
        var all = shares == 0 ? others : others.Append(new Delegation(validator, shares));
        return this with { Delegations = [.. all.OrderBy(delegation => delegation.Validator)] };
    }

    /// <summary>Claims to one pool merge, and take the new one's time.</summary>
    internal Holdings WithClaim(UnbondingClaim claim)
    {
        var earlier = Claims.FirstOrDefault(other => other.Validator == claim.Validator && other.Epoch == claim.Epoch);
        var merged = claim with { Shares = checked(claim.Shares + (earlier?.Shares ?? 0)) };
        return this with { Claims = [.. Claims.Where(other => other != earlier), merged] };
    }

    internal void Write(WriteSet state, in Did did)
    {
        var writer = new CanonicalWriter().U32((uint)Delegations.Count);
        foreach (var delegation in Delegations) writer.Raw(delegation.Validator.Bytes).U64(delegation.Shares);
        writer.U32((uint)Claims.Count);
        foreach (var claim in Claims)
        {
            writer.Raw(claim.Validator.Bytes).U64(claim.Epoch).U64(claim.Shares).I64(claim.ReleaseMs);
        }

        state.Set(StakeKey.Holdings(did), Delegations.Count + Claims.Count == 0 ? null : writer.ToArray());
    }
}
