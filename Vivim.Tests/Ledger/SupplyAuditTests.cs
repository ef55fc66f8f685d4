using Vivim.Ledger.Execution.Tokens;
using Vivim.Ledger.State;
using Vivim.Protocol;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Tests.Ledger;

public sealed class SupplyAuditTests
{
    [Fact]
    public void Each_balance_counts_once_although_they_fill_more_than_a_page()
    {
        const int accounts = SupplyAudit.PageRows + 2;
        var state = new LedgerState();
        var writes = new WriteSet(state);
        new TreasuryRecord(Supply: accounts - 1, Balance: 0).Write(writes);
        for (var number = 0; number < accounts; number++)
        {
            var owner = new Did(DidMethod.Vivim, Hash256.Of(BitConverter.GetBytes(number)));
            writes.Set(GovernanceKey.Balance(owner), TokenAmount.ToState(1));
        }

        state.Apply(0, writes.Changes);

        var broken = Assert.Throws<BrokenInvariantException>(() => SupplyAudit.CheckState(state));
        Assert.Contains("is off by 1 units", broken.Message, StringComparison.Ordinal);
    }
}
