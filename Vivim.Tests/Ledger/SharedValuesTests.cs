using Vivim.Protocol.State;

namespace Vivim.Tests.Ledger;

public sealed class SharedValuesTests
{
    private readonly TestChain chain = new();
    private readonly Person ann = new("ann");
    private readonly Person bob = new("bob");

    [Fact]
    public void A_copy_follows_the_blocks_that_change_its_value_even_if_that_was_absent()
    {
        chain.Commit(ann.Register());
        byte[][] keys = [StateKey.Identity(ann.Did), StateKey.Identity(bob.Did)];
        Assert.False(chain.Ledger.Shared.TryRead(state => state.Get(keys[0]), out _, out _));
        var values = chain.Ledger.ReadAndShare(state => Array.ConvertAll(keys, state.Get));
        Assert.True(chain.Ledger.Shared.TryRead(state => Array.ConvertAll(keys, state.Get), out _, out _));

        chain.Commit(bob.Register());

        Assert.True(chain.Ledger.Shared.TryRead(state => state.Get(keys[0]), out var kept, out var height));
        Assert.Equal(values[0], kept);
        Assert.Equal(2UL, height);
        Assert.True(chain.Ledger.Shared.TryRead(state => state.Get(keys[1]), out var changed, out _));
        Assert.Equal(chain.Ledger.State.Get(keys[1]), Assert.IsType<byte[]>(changed));
    }
}
