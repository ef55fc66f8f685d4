using Vivim.Ledger.State;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Governance;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution.Tokens;

/// <summary>The supply, and the tokens that only proposals can spend.</summary>
/// <param name="WindowEndMs">The end of the spending window, which the first payment after the last window opens.</param>
/// <param name="WindowBase">The treasury when that window opened.</param>
/// <param name="Spent">What proposals have paid in that window.</param>
public sealed record TreasuryRecord(
    ulong Supply, ulong Balance, long WindowEndMs = 0, ulong WindowBase = 0, ulong Spent = 0)
{
    private const long WindowMs = 30L * 24 * 3_600_000;

    /// <summary>Returns null on a chain without tokens.</summary>
    public static TreasuryRecord? Read(IStateReader state) => FromState(state.Get(GovernanceKey.Treasury));

    /// <summary>Decodes a state value, which is absent on a chain without tokens.</summary>
    public static TreasuryRecord? FromState(byte[]? value)
    {
        if (value is null) return null;
        var reader = new CanonicalReader(value);
        return new TreasuryRecord(reader.U64(), reader.U64(), reader.I64(), reader.U64(), reader.U64());
    }

    /// <summary>Returns what a proposal may pay at a time.</summary>
    public ulong GetSpendable(long timeMs, GovernanceParameters parameters)
    {
        var window = OpenWindow(timeMs);
        var cap = ShareOf(window.WindowBase, parameters);
        return Math.Min(Balance, cap - Math.Min(cap, window.Spent));
    }

    /// <summary>Returns what a proposal could pay in a new window.</summary>
    internal ulong GetCap(GovernanceParameters parameters) => ShareOf(Balance, parameters);

    /// <param name="amount">At most <see cref="GetSpendable"/>.</param>
    internal TreasuryRecord Spend(ulong amount, long timeMs)
    {
        var window = OpenWindow(timeMs);
        return window with { Balance = checked(Balance - amount), Spent = window.Spent + amount };
    }

    internal void Write(WriteSet state) => state.Set(
        GovernanceKey.Treasury,
        new CanonicalWriter(40).U64(Supply).U64(Balance).I64(WindowEndMs).U64(WindowBase).U64(Spent).ToArray());

    private static ulong ShareOf(ulong amount, GovernanceParameters parameters) =>
        (ulong)((UInt128)amount * parameters.TreasurySpendPpm / GovernanceParameters.Million);

    private TreasuryRecord OpenWindow(long timeMs) =>
        timeMs < WindowEndMs ? this : this with { WindowEndMs = timeMs + WindowMs, WindowBase = Balance, Spent = 0 };
}
