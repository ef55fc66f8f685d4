using Vivim.Ledger.Execution.Governance;
using Vivim.Ledger.Execution.Staking;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Governance;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution.Tokens;

/// <summary>Checks that balances, treasury, deposits, pools and escrows add up to the supply.</summary>
internal static class SupplyAudit
{
    /// <summary>The most rows that the check of a whole state holds in memory.</summary>
    public const int PageRows = 20_000;

    private static readonly byte[] Tags =
    [
        GovernanceKey.BalanceTag, GovernanceKey.ProposalTag, GovernanceKey.Treasury[0],
        StakeKey.CandidateTag, StakeKey.UnbondingTag, StakeKey.EscrowTag,
    ];

    /// <summary>Checks a block by the keys that it has changed, so the cost does not grow with the accounts.</summary>
    /// <exception cref="BrokenInvariantException">The block has made or lost tokens.</exception>
    public static void CheckChanges(IStateReader parent, IReadOnlyDictionary<byte[], byte[]?> changes, ulong height)
    {
        var surplus = Int128.Zero;
        foreach (var (key, value) in changes)
        {
            if (Tags.AsSpan().Contains(key[0])) surplus += Count(key, value) - Count(key, parent.Get(key));
        }

        Require(surplus, height);
    }

    /// <summary>Checks a whole state, a page of rows at a time.</summary>
    /// <exception cref="BrokenInvariantException">The tokens do not add up.</exception>
    public static void CheckState(LedgerState state)
    {
        var surplus = Int128.Zero;
        foreach (var tag in Tags)
        {
            for (byte[]? after = []; after is not null;)
            {
                var page = state.RangeAt(state.Height, [tag], after, PageRows);
                foreach (var (key, value) in page) surplus += Count(key, value);
                after = page.Count == PageRows ? page[^1].Key : null;
            }
        }

        Require(surplus, state.Height);
    }

    /// <summary>The supply counts against the tokens, so that a correct state adds up to 0.</summary>
    private static Int128 Count(byte[] key, byte[]? value) => (key[0], value) switch
    {
        (_, null) => 0,
        (GovernanceKey.BalanceTag, _) => TokenAmount.FromState(value),
        (GovernanceKey.ProposalTag, _) => ProposalRecord.FromBytes(value).HeldDeposit,
        (StakeKey.CandidateTag, _) => Candidate.Decode(default, value).Pool.Tokens,
        (StakeKey.UnbondingTag, _) => Unbonding.FromState(value).Tokens,
        (StakeKey.EscrowTag, _) => Escrow.Decode(default, value).Amount,
        _ => TreasuryRecord.FromState(value) is { } treasury ? (Int128)treasury.Balance - treasury.Supply : 0,
    };

    private static void Require(Int128 surplus, ulong height)
    {
        if (surplus == 0) return;
        throw new BrokenInvariantException(
            $"the tokens add up to the supply, but height {height} is off by {surplus} units");
    }
}
