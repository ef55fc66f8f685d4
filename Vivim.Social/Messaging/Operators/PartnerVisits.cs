using Vivim.Actors.Stores;
using Vivim.Extensions;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Tables;

namespace Vivim.Social.Messaging.Operators;

/// <summary>
/// Dials the operators with which this one shares circles, also while nothing is due here. Only over a link can they
/// find what a restore has lost, and can a home deliver that does not dial.
/// </summary>
/// <param name="keep">Circles that have been silent for longer have nothing left to lose.</param>
internal sealed class PartnerVisits(TableStore store, HomeKey home, Action<string> demand, TimeSpan keep, TimeProvider clock)
{
    /// <summary>The latest partners, which stay linked.</summary>
    public const int Regulars = 16;

    /// <summary>The further partners of one round.</summary>
    public const int Visits = 4;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RevisitAfter = TimeSpan.FromHours(1);

    private readonly Dictionary<string, long> visitedAt = new(StringComparer.Ordinal);

    /// <param name="isOnline">Before the first peer, every search would fail.</param>
    public Loop CreateLoop(Func<bool> isOnline) => new("partner-visits", async step =>
    {
        var isDue = isOnline();
        if (isDue) await Run(step.Cancellation);
        await step.Idle(Task.Delay(isDue ? Interval : TimeSpan.FromSeconds(1), clock, step.Cancellation));
    });

    public async Task Run(CancellationToken cancellation)
    {
        var self = await home.GetName(cancellation);
        var since = CircleCore.SequenceAt((clock.GetUtcNow() - keep).ToUnixTimeMilliseconds());
        var partners = await store.Read(sql => RouteTable.ListPartners(sql, self, since), cancellation);
        foreach (var former in visitedAt.Keys.Except(partners).ToList()) visitedAt.Remove(former);
        var visits = partners.Skip(Regulars)
            .Where(name => !visitedAt.TryGetValue(name, out var last) || clock.GetElapsedTime(last) >= RevisitAfter)
            .OrderBy(name => visitedAt.GetValueOrDefault(name, long.MinValue))
            .Take(Visits)
            .ToList();
        foreach (var name in visits) visitedAt[name] = clock.GetTimestamp();

        // The latest demand is the last to lose its link.
        foreach (var name in partners.Take(Regulars).Concat(visits).Reverse()) demand(name);
    }
}
