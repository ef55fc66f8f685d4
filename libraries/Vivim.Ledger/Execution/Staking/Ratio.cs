using Vivim.Protocol.Governance;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>Takes parts of amounts. It always rounds down, so that the parts never exceed the whole.</summary>
internal static class Ratio
{
    /// <param name="part">At most <paramref name="whole"/>, which is not 0.</param>
    public static ulong Take(ulong amount, ulong part, ulong whole) => checked((ulong)((UInt128)amount * part / whole));

    public static ulong TakePpm(ulong amount, ulong ppm) => Take(amount, ppm, GovernanceParameters.Million);
}
