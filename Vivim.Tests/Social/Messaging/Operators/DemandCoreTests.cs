using Vivim.Social.Messaging.Operators;

namespace Vivim.Tests.Social.Messaging.Operators;

public sealed class DemandCoreTests
{
    private readonly DemandCore core = new();

    [Fact]
    public void Made_up_operators_are_bounded_and_leave_slots_for_a_new_one()
    {
        for (var i = 0; i < 2 * DemandCore.MaxOperators; i++) core.Use($"{i}", DemandPriority.Urgent, At(0));
        Assert.Equal(DemandCore.MaxOperators, core.Operators.Count);
        while (core.TakeDue(_ => false, At(0)) is [_, ..] due)
        {
            Assert.Equal(DemandCore.MaxSearches, due.Count);
            due.ForEach(name => core.End(name, "unknown", At(0)));
        }

        Assert.Equal(DemandCore.MaxRetries, core.TakeDue(_ => false, At(10)).Count);
        core.Use("real", DemandPriority.Urgent, At(10));
        Assert.Equal(["real"], core.TakeDue(_ => false, At(10)));
    }

    [Fact]
    public void Ending_a_pause_brings_one_search_forward()
    {
        core.Use("away", DemandPriority.Urgent, At(0));
        core.End(Assert.Single(core.TakeDue(_ => false, At(0))), "down", At(0));
        Assert.Empty(core.TakeDue(_ => false, At(1)));

        core.EndPause("away", At(1));

        core.End(Assert.Single(core.TakeDue(_ => false, At(1))), "down", At(1));
        Assert.Empty(core.TakeDue(_ => false, At(2)));
    }

    [Fact]
    public void Pauses_grow_with_an_absence_and_a_link_is_held_for_a_while_after_its_use()
    {
        List<int> searches = [];
        for (var second = 0; second <= 3_600; second++)
        {
            core.Use("away", DemandPriority.Urgent, At(second));
            if (core.TakeDue(_ => false, At(second)).Count == 0) continue;
            Assert.Equal(second == 0, core.End("away", "down", At(second)));
            searches.Add(second);
        }

        Assert.Equal([0, 2, 4], searches[..3]);
        Assert.Equal(300, searches[^1] - searches[^2]);
        core.TakeDue(_ => true, At(3_599) + DemandCore.HoldTime);
        Assert.Null(core.FindProblem(Assert.Single(core.Operators)));
        core.TakeDue(_ => true, At(3_600) + DemandCore.HoldTime);
        Assert.Empty(core.Operators);
    }

    [Fact]
    public void Content_takes_no_slot_of_messages_and_its_failures_warn_nobody()
    {
        for (var i = 0; i < 100; i++) core.Use($"{i}", DemandPriority.Background, At(0));
        var failed = core.TakeDue(_ => false, At(0))[0];
        Assert.False(core.End(failed, "down", At(0)));
        Assert.Single(core.TakeDue(_ => false, At(0)));
        Assert.Empty(core.Problems);

        core.Use(failed, DemandPriority.Urgent, At(0));

        Assert.Null(core.FindProblem(failed));
        Assert.Equal([failed], core.TakeDue(_ => false, At(0)));
    }

    private static TimeSpan At(int seconds) => TimeSpan.FromSeconds(seconds);
}
