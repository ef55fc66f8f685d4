using Vivim.Chain.Ledger;
using Vivim.Chain.Sync;
using Vivim.Protocol.Peers;

namespace Vivim.Tests.Chain.Sync;

/// <summary>A position that is good at one node is waited for at another, and who lags is known.</summary>
public sealed class KnownHeightsTests
{
    private static readonly PeerId Ann = new("akka.tcp://vivim@ann:4053");
    private static readonly PeerId Bob = new("akka.tcp://vivim@bob:4053");

    private readonly CountingTime time = new();
    private readonly HeightSignal own = new();
    private readonly KnownHeights known;

    public KnownHeightsTests() => known = new KnownHeights(own, time);

    [Fact]
    public async Task A_height_that_another_node_has_is_waited_for()
    {
        own.Advance(7);
        Tell((Ann, 8));
        var reached = known.Reach(8, CancellationToken.None);
        Assert.False(reached.IsCompleted);
        own.Advance(8);
        Assert.True(await reached);
    }

    [Fact]
    public async Task A_height_that_no_other_node_tells_within_a_second_is_refused_and_one_that_never_comes_after_three()
    {
        own.Advance(7);
        Tell((Ann, 7));
        Assert.Equal(TimeSpan.FromSeconds(1), await PassUntil(known.Reach(8, CancellationToken.None)));
        Tell((Ann, 9));
        Assert.Equal(TimeSpan.FromSeconds(3), await PassUntil(known.Reach(8, CancellationToken.None)));
    }

    [Fact]
    public async Task A_node_on_its_own_does_not_wait()
    {
        Assert.False(await known.Reach(1, CancellationToken.None));
        Assert.Equal(0, time.Timers);
    }

    [Fact]
    public void Who_falls_far_behind_keeps_up_again_only_when_it_is_near()
    {
        own.Advance(100);
        Tell((Ann, 100), (Bob, 70));
        Assert.True(known.KeepsUp(Bob));
        Tell((Ann, 100), (Bob, 69));
        Assert.Equal((true, true, false), (known.KeepsUp(null), known.KeepsUp(Ann), known.KeepsUp(Bob)));
        Tell((Ann, 100), (Bob, 97));
        Assert.False(known.KeepsUp(Bob));
        Tell((Ann, 100), (Bob, 98));
        Assert.True(known.KeepsUp(Bob));

        Tell((Ann, 200), (Bob, 200));
        Assert.False(known.KeepsUp(null));
        Assert.True(known.KeepsUp(new PeerId("has told nothing yet")));
    }

    [Fact]
    public void A_node_catches_up_while_another_is_more_than_ten_slots_ahead()
    {
        own.Advance(100);
        Assert.False(known.IsCatchingUp());
        Tell((Ann, 110), (Bob, 3));
        Assert.False(known.IsCatchingUp());
        Tell((Ann, 111), (Bob, 3));
        Assert.True(known.IsCatchingUp());
    }

    private void Tell(params (PeerId Node, ulong Height)[] heights) =>
        known.Tell(heights.Select(told => KeyValuePair.Create(told.Node, told.Height)));

    private async Task<TimeSpan> PassUntil(Task<bool> reached)
    {
        var step = TimeSpan.FromMilliseconds(500);
        var passed = TimeSpan.Zero;
        while (!reached.IsCompleted)
        {
            // The wait goes on elsewhere, and sets its next timer there.
            while (time.Timers == 0 && !reached.IsCompleted) await Task.Yield();
            if (reached.IsCompleted) break;
            time.Advance(step);
            passed += step;
        }

        Assert.False(await reached);
        return passed;
    }
}
