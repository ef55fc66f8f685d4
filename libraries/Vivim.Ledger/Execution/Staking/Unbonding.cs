using Vivim.Ledger.State;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>
/// What has left a candidate waits in one pool for each epoch. It is released by the evidence window itself, so it
/// outlasts the evidence whatever the parameters are.
/// </summary>
public static class Unbonding
{
    /// <summary>Reads a pool, which is empty if nothing of that epoch is left.</summary>
    public static SharePool Read(IStateReader state, in PublicKey validator, ulong epoch) =>
        FromState(state.Get(StakeKey.Unbonding(validator, epoch)));

    /// <summary>Returns the last slot whose votes were backed by what has left in an epoch.</summary>
    public static ulong GetLastBackedSlot(ulong epoch, GovernanceParameters parameters) =>
        parameters.GetLastSlot(epoch) + 1;

    /// <summary>Whether a block may pay a claim.</summary>
    /// <param name="oldestEvidence">The lowest slot whose votes that block can punish.</param>
    public static bool IsReleased(
        UnbondingClaim claim, ulong oldestEvidence, long timeMs, GovernanceParameters parameters) =>
        GetLastBackedSlot(claim.Epoch, parameters) < oldestEvidence && timeMs >= claim.ReleaseMs;

    /// <summary>Returns the first epoch whose pool has backed a slot.</summary>
    internal static ulong GetFirstBackingEpoch(ulong slot, GovernanceParameters parameters) =>
        slot < 2 ? 0 : parameters.GetEpoch(slot - 1);

    internal static SharePool FromState(byte[]? value)
    {
        var reader = new CanonicalReader(value);
        return value is null ? default : SharePool.Decode(ref reader);
    }

    internal static void Write(WriteSet state, in PublicKey validator, ulong epoch, SharePool pool) => state.Set(
        StakeKey.Unbonding(validator, epoch), pool.Shares == 0 ? null : pool.Encode(new CanonicalWriter(16)).ToArray());
}
