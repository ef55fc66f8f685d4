
namespace Vivim.Social.Messaging.Operators;

/// <summary>Why an operator is needed.</summary>
internal enum DemandPriority
{
    /// <summary>For content or for upkeep. Strangers and visitors can cause this.</summary>
    Background,

    /// <summary>A message or its sender waits.</summary>
    Urgent,
}

/// <summary>
/// Decides which needed operators to search for, and whose links to hold. Anybody can name operators that do not exist,
/// so retries get few slots, and ever longer pauses. A deterministic core.
/// </summary>
internal sealed class DemandCore
{
    public const int MaxOperators = 1_024;

    /// <summary>For each priority.</summary>
    public const int MaxSearches = 8;
    public const int MaxRetries = 2;

    /// <summary>How long a use keeps an operator sought. The relay's scans renew it while entries are due.</summary>
    public static readonly TimeSpan SearchTime = TimeSpan.FromSeconds(90);

    /// <summary>How long a use keeps a link open.</summary>
    public static readonly TimeSpan HoldTime = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(5);

    private readonly Dictionary<string, Demand> demands = new(StringComparer.Ordinal);

    /// <summary>The needed operators: the urgent ones first, then the most recently used.</summary>
    public List<string> Operators => [.. demands.OrderByDescending(one => one.Value.Rank).Select(one => one.Key)];

    /// <summary>One sentence for each urgently needed operator whose last search has failed.</summary>
    public List<string> Problems =>
    [
        .. demands.Where(one => one.Value is { UrgentAt: not null, Problem: not null })
            .Select(one => $"{one.Key} ({one.Value.Problem})"),
    ];

    /// <summary>Why the last search for an operator has failed, or null.</summary>
    public string? FindProblem(string name) => demands.GetValueOrDefault(name)?.Problem;

    public void Use(string name, DemandPriority priority, TimeSpan now)
    {
        if (!demands.TryGetValue(name, out var demand))
        {
            if (demands.Count >= MaxOperators)
            {
                demands.Remove(demands.Where(one => !one.Value.IsSearching).MinBy(one => one.Value.Rank).Key);
            }

            demand = new Demand();
            demands[name] = demand;
        }

        demand.UsedAt = now;
        if (priority == DemandPriority.Background) return;

        // A sender is not warned on the word of an old search that nothing has repeated.
        if (demand.UrgentAt is null) demand.Reset(now);
        demand.UrgentAt = now;
    }

    /// <summary>
    /// Ends the pause before the next search for an operator. If that fails too, the pauses go on as before.
    /// </summary>
    public void EndPause(string name, TimeSpan now)
    {
        if (demands.TryGetValue(name, out var demand)) demand.RetryAt = now;
    }

    /// <summary>Forgets what is no longer needed, and returns the searches to begin. Each needs an <see cref="End"/>.</summary>
    public List<string> TakeDue(Func<string, bool> isLinked, TimeSpan now)
    {
        foreach (var (name, demand) in demands)
        {
            if (isLinked(name) && demand.Problem is not null) demand.Reset(now);
            var lifetime = isLinked(name) ? HoldTime : SearchTime;
            if (now - demand.UrgentAt >= lifetime) demand.UrgentAt = null;
            if (!demand.IsSearching && now - demand.UsedAt >= lifetime) demands.Remove(name);
        }

        List<string> taken = [];
        foreach (var rivals in demands.GroupBy(one => one.Value.UrgentAt is null))
        {
            var running = rivals.Select(one => one.Value).Where(one => one.IsSearching).ToList();
            var due = rivals.Where(one => !one.Value.IsSearching && one.Value.RetryAt <= now && !isLinked(one.Key)).ToList();
            var fresh = due.Where(one => one.Value.Problem is null).OrderByDescending(one => one.Value.UsedAt);
            var retries = due.Where(one => one.Value.Problem is not null)
                // In the background, only a further use leads to a retry.
                .Where(one => one.Value.UrgentAt is not null || one.Value.UsedAt >= one.Value.RetryAt)
                .OrderBy(one => one.Value.RetryAt)
                .Take(MaxRetries - running.Count(one => one.Problem is not null));
            taken.AddRange(fresh.Concat(retries).Take(MaxSearches - running.Count).Select(one => one.Key));
        }

        foreach (var name in taken) demands[name].IsSearching = true;
        return taken;
    }

    /// <summary>Ends a search. The next pause is a quarter of the time for which the operator has been away.</summary>
    /// <returns>Whether an urgently needed operator has just become unreachable.</returns>
    public bool End(string name, string? problem, TimeSpan now)
    {
        var demand = demands[name];
        var isNew = demand.Problem is null && problem is not null;
        if (isNew || problem is null) demand.FailingSince = now;
        demand.IsSearching = false;
        demand.Problem = problem;
        var pause = Math.Clamp((now - demand.FailingSince).Ticks / 4, MinPause.Ticks, MaxPause.Ticks);
        demand.RetryAt = now + TimeSpan.FromTicks(pause);
        return isNew && demand.UrgentAt is not null;
    }

    private sealed class Demand
    {
        public TimeSpan UsedAt { get; set; }

        /// <summary>The last urgent use, or null if that was long ago.</summary>
        public TimeSpan? UrgentAt { get; set; }

        public (TimeSpan? UrgentAt, TimeSpan UsedAt) Rank => (UrgentAt, UsedAt);

        public TimeSpan FailingSince { get; set; }

        public TimeSpan RetryAt { get; set; }

        public bool IsSearching { get; set; }

        public string? Problem { get; set; }

        public void Reset(TimeSpan now)
        {
            Problem = null;
            RetryAt = now;
        }
    }
}
