using Vivim.Ledger.Execution;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Ledger.Golden;

/// <summary>Makes the golden chain of version 5's slots: fast and idle blocks under stake, with rewards, evidence and unbonding.</summary>
internal static class SlotStory
{
    public static TestChain Make()
    {
        var staked = new StakedChain(terms: StakedChain.StakeTerms with { IssuancePpb = 10_000 }, rulesVersion: 5);
        var chain = staked.Chain;
        var offender = staked.Validators[3];
        var holder = staked.Fund("holder", 100 * GovernedChain.Viv);
        Send(250, StakedChain.Delegate(offender, 50 * GovernedChain.Viv));
        chain.CommitAfter(ChainTip.BlockFloorMs);
        chain.CommitAfter(ChainTip.BlockFloorMs);
        Send(ChainTip.BlockFloorMs, StakedChain.Undelegate(offender));
        var offence = chain.NextHeight;
        for (var i = 0; i < 24; i++) Send(400, GovernedChain.Transfer(offender.KeyDid, 1));

        Assert.True(chain.NextHeight - offence > chain.Ledger.Tip.System.EvidenceAge);
        staked.Punish(offender, offence);
        staked.Register("latecomer");
        for (var i = 0; i < 8; i++) chain.CommitAfter(30_000);
        Send(30_000, StakedChain.Withdraw());
        return chain;

        void Send(long afterMs, V1.TransactionBody body)
        {
            body.ExpirySlot = chain.Ledger.Tip.NextSlot;
            Assert.Equal("OK", chain.CommitAfter(afterMs, staked.Sign(holder, body)).Receipts[0].CodeName);
        }
    }
}
