using Vivim.Actors.Tasks;

namespace Vivim.Tests.Actors.Tasks;

public sealed class RetryPolicyTests
{
    [SeededProperty(cases: 500)]
    public void A_pause_doubles_up_to_the_longest_and_jitter_only_shortens_it(
        ushort first, ushort more, byte failed, byte jitter, ushort chance)
    {
        var policy = new RetryPolicy(5, TimeSpan.FromMilliseconds(first + 1), TimeSpan.FromMilliseconds(first + 1 + more), jitter % 101);
        var without = policy.DelayAfter(failed, 0);
        Assert.InRange(without, policy.First, policy.Longest);
        Assert.Equal(policy.First, policy.DelayAfter(1, 0));
        var next = policy.DelayAfter(failed + 1, 0);
        if (failed > 0) Assert.Equal(Math.Min(2 * without.TotalMilliseconds, policy.Longest.TotalMilliseconds), next.TotalMilliseconds, 3);
        var shortened = policy.DelayAfter(failed, chance / 65_535.0);
        Assert.InRange(
            shortened.TotalMilliseconds, without.TotalMilliseconds * (100 - policy.JitterPercent) / 100 - 0.01, without.TotalMilliseconds);
        Assert.InRange(policy.DelayAfter(int.MaxValue, 0), policy.First, policy.Longest);
    }
}
