using static Vivim.Tests.Ledger.GovernedChain;

namespace Vivim.Tests.Ledger.Golden;

/// <summary>Makes the golden chain of mining: subsidies, fees, skipped transactions and a moving target.</summary>
internal static class MiningStory
{
    public static MinedChain Make()
    {
        var chain = new MinedChain();
        var ann = new Person("ann");
        var bob = new Person("bob");
        var payer = new Person("validator");
        var follow = ann.Follow(bob.Did, nonce: 0);
        var forged = follow with { Signature = bob.Register().Signature };
        var garbage = follow with { Body = new byte[] { 0xff } };
        var afterGap = ann.Unfollow(bob.Did, nonce: 1);
        chain.Mine(ann.Register());
        chain.Mine(garbage, forged, afterGap, ann.Register(), bob.Register(), bob.Follow(ann.Did, nonce: 0));
        chain.Mine(follow, afterGap);

        chain.IntervalMs = 1;
        chain.Mine(payer.Sign(StakedChain.Delegate(payer, 7 * Viv), payer.KeyDid, nonce: 0));
        chain.Mine(payer.Sign(Submit(Budget(ann.Did, Viv), 100 * Viv), payer.KeyDid, nonce: 1));
        chain.Mine(payer.Sign(Transfer(ann.Did, 500 * Viv, fee: 7), payer.KeyDid, nonce: 2));
        chain.Mine(payer.Sign(Transfer(bob.Did, 500 * Viv, fee: 7), payer.KeyDid, nonce: 3));
        chain.Miner = bob.Key.PublicKey;
        chain.Mine(ann.Sign(Transfer(payer.KeyDid, 1, fee: 3), ann.Did, nonce: 2));
        chain.MineEmpty(12);

        // The target eases until it reaches its bound.
        chain.IntervalMs = 5_000;
        chain.MineEmpty(6 + MinedChain.Depth);
        return chain;
    }
}
