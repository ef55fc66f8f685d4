using Vivim.Protocol.Governance;

namespace Vivim.Ledger.Execution.Tokens;

/// <summary>Pays the miner of a block. It emits no event, because every block would have one.</summary>
internal static class MinerReward
{
    /// <summary>A fee goes to the miner, or to the treasury on a chain without miners.</summary>
    public static void PayFee(BlockEffects block, ulong fee)
    {
        if (block.Miner is { } miner) block.State.Credit(miner, fee);
        else block.State.CreditTreasury(fee);
    }

    /// <summary>Makes the block's new tokens, until the supply has reached its limit.</summary>
    public static void PaySubsidy(BlockEffects block)
    {
        if (block.Miner is not { } miner) return;
        var treasury = block.State.GetTreasury();
        var issued = Math.Min(block.Subsidy, TokenAmount.MaxSupply - treasury.Supply);
        if (issued == 0) return;

        (treasury with { Supply = treasury.Supply + issued }).Write(block.State);
        block.State.Credit(miner, issued);
    }
}
