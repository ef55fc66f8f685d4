using Vivim.Social.Moderation.Tables;

namespace Vivim.Social.Moderation.Takedowns;

/// <summary>Waits until all nodes obey a change, so that a command's answer is true of the whole cluster.</summary>
/// <param name="listNodes">Names the members, also the unreachable ones, which may still serve.</param>
internal sealed class TakedownSpread(
    ModerationStore store, TakedownWatch watch, Func<IEnumerable<string>> listNodes, TimeProvider clock)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <returns>The nodes that have not confirmed in time.</returns>
    public async Task<List<string>> Wait(CancellationToken cancellation)
    {
        var version = await watch.Refresh(cancellation);
        var begun = clock.GetTimestamp();
        while (true)
        {
            var confirming = await store.Read(tables => tables.Takedowns.ListConfirming(version), cancellation);
            List<string> silent = [.. listNodes().Except(confirming).Order()];
            if (silent.Count == 0 || clock.GetElapsedTime(begun) >= Timeout) return silent;
            await Task.Delay(PollInterval, clock, cancellation);
        }
    }
}
