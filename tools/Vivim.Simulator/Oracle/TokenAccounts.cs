using Vivim.Protocol.Encoding;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Simulator.Oracle;

/// <summary>
/// Double-entry accounts of all tokens. Apart from issuance they only move between accounts, so a state with the same
/// balances has the same supply.
/// </summary>
internal sealed class TokenAccounts
{
    public const string Treasury = "treasury";
    public const string Deposits = "deposits";

    private const long WindowMs = 30L * 24 * 60 * 60 * 1_000;

    private readonly SortedDictionary<string, ulong> balances = new(StringComparer.Ordinal);
    private long? windowStartMs;
    private ulong treasuryAtStart;
    private ulong spent;

    public TokenAccounts(TokenAllocation allocation)
    {
        balances[Treasury] = allocation.Treasury;
        foreach (var account in allocation.Accounts) balances[account.Did] = account.Amount;
        Supply = balances.Values.Aggregate(0UL, (sum, balance) => sum + balance);
    }

    public ulong Supply { get; private set; }

    public ulong this[string account] => balances.GetValueOrDefault(account);

    /// <summary>Makes new tokens in the treasury.</summary>
    public void Issue(ulong amount)
    {
        Supply += amount;
        balances[Treasury] += amount;
    }

    public void Move(string from, string to, ulong amount)
    {
        if (this[from] < amount)
        {
            throw new ViolationException("tokens", $"{from} has {this[from]} units, and pays {amount}");
        }

        balances[from] = this[from] - amount;
        balances[to] = this[to] + amount;
    }

    /// <summary>Counts a payment against the treasury's cap, unless it exceeds that.</summary>
    public bool TryReserve(UInt128 amount, ulong capPpm, long nowMs)
    {
        var isNewWindow = windowStartMs is not { } start || nowMs >= start + WindowMs;
        var basis = isNewWindow ? this[Treasury] : treasuryAtStart;
        var total = amount + (isNewWindow ? 0 : spent);
        if (amount > this[Treasury] || total > (UInt128)basis * capPpm / 1_000_000) return false;
        if (isNewWindow) windowStartMs = nowMs;
        treasuryAtStart = basis;
        spent = (ulong)total;
        return true;
    }

    /// <summary>Compares every account, the treasury and the supply with a node's state.</summary>
    public void Compare(Func<byte[], byte[]?> read, ulong height)
    {
        var totals = new CanonicalReader(read(GovernanceKey.Treasury));
        Require("the supply", totals.U64(), Supply);
        Require(Treasury, totals.U64(), this[Treasury]);
        foreach (var (account, balance) in balances)
        {
            if (Did.TryParse(account, out var did))
            {
                Require(account, TokenAmount.FromState(read(GovernanceKey.Balance(did))), balance);
            }
        }

        void Require(string what, ulong actual, ulong expected)
        {
            if (actual != expected)
            {
                throw new ViolationException("tokens", $"after block {height}, {what} is {actual}, not {expected}");
            }
        }
    }
}
