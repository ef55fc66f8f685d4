using Vivim.Chain.Sync;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Chain.Sync;

/// <summary>What a node knows of its place among others.</summary>
public sealed class SyncCoreTests
{
    [Fact]
    public void A_peer_that_keeps_no_blocks_that_old_does_not_make_the_chain_level()
    {
        var core = new SyncCore(Ed25519Scheme.Instance);
        var peer = new PeerId("peer");
        core.Apply(new SyncInput.TipReached(new TestChain().Ledger.Tip));
        var ask = Assert.IsType<SyncOutput.Send>(Assert.Single(core.Apply(new SyncInput.Received(peer, new SyncMessage.Tip(246)))));
        Assert.False(core.Progress.IsCutOff);

        core.Apply(new SyncInput.Received(ask.To, new SyncMessage.Blocks([])));

        Assert.False(core.Progress.IsLevel);
        Assert.True(core.Progress.IsCutOff);
        core.Apply(new SyncInput.Received(new PeerId("another"), new SyncMessage.Tip(246)));
        Assert.False(core.Progress.IsCutOff);

        // The second peer dies before it has answered.
        for (var tick = 0; tick < 20; tick++) core.Apply(new SyncInput.Tick());
        core.Apply(new SyncInput.Received(peer, new SyncMessage.Tip(247)));
        Assert.True(core.Progress.IsCutOff);
    }
}
