
namespace Vivim.Messaging.Operators;

/// <summary>
/// Decides which needed operators to search for, and whose links to hold. Anybody can name operators that do not exist,
/// so retries get few slots, and ever longer pauses. A deterministic core.
/// </summary>
internal sealed class DemandCore
{
    public const int MaxOperators = 1_024;
    public const int MaxSearches = 8;
    public const int MaxRetries = 2;

    /// <summary>How long a use keeps an operator sought. The relay's scans renew it while entries are due.</summary>
    public static readonly TimeSpan SearchTime = TimeSpan.FromSeconds(90);

    /// <summary>How long a use keeps a link open.</summary>
    public static readonly TimeSpan HoldTime = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(5);

    private readonly Dictionary<string, Demand> demands = new(StringComparer.Ordinal);

    /// <summary>The needed operators, the most recently used first.</summary>
    public List<string> Operators => [.. demands.OrderByDescending(one => one.Value.UsedAt).Select(one => one.Key)];

    /// <summary>Why the last search for an operator has failed, or null.</summary>
    public string? FindProblem(string name) => demands.GetValueOrDefault(name)?.Problem;

    public void Use(string name, TimeSpan now)
    {
        if (!demands.TryGetValue(name, out var demand))
        {
            if (demands.Count >= MaxOperators)
            {
                demands.Remove(demands.Where(one => !one.Value.IsSearching).MinBy(one => one.Value.UsedAt).Key);
            }

            demand = new Demand();
            demands[name] = demand;
        }

        demand.UsedAt = now;
    }

    /// <summary>Forgets what is no longer needed, and returns the searches to begin. Each needs an <see cref="End"/>.</summary>
    public List<string> TakeDue(Func<string, bool> isLinked, TimeSpan now)
    {
        foreach (var (name, demand) in demands)
        {
            if (isLinked(name)) demand.Problem = null;
            if (!demand.IsSearching && now - demand.UsedAt >= (isLinked(name) ? HoldTime : SearchTime)) demands.Remove(name);
        }

        var running = demands.Values.Where(one => one.IsSearching).ToList();
        var due = demands.Where(one => !one.Value.IsSearching && one.Value.RetryAt <= now && !isLinked(one.Key)).ToList();
        var fresh = due.Where(one => one.Value.Problem is null).OrderByDescending(one => one.Value.UsedAt);
        var retries = due.Where(one => one.Value.Problem is not null)
            .OrderBy(one => one.Value.RetryAt)
            .Take(MaxRetries - running.Count(one => one.Problem is not null));
        var taken = fresh.Concat(retries).Take(MaxSearches - running.Count).ToList();
        foreach (var (_, demand) in taken) demand.IsSearching = true;
        return taken.ConvertAll(one => one.Key);
    }

    /// <summary>Ends a search. The next pause is a quarter of the time for which the operator has been away.</summary>
    /// <returns>Whether the operator has just become unreachable.</returns>
    public bool End(string name, string? problem, TimeSpan now)
    {
        var demand = demands[name];
        var isNew = demand.Problem is null && problem is not null;
        if (isNew || problem is null) demand.FailingSince = now;
        demand.IsSearching = false;
        demand.Problem = problem;
        var pause = Math.Clamp((now - demand.FailingSince).Ticks / 4, MinPause.Ticks, MaxPause.Ticks);
        demand.RetryAt = now + TimeSpan.FromTicks(pause);
        return isNew;
    }

    private sealed class Demand
    {
        public TimeSpan UsedAt { get; set; }

        public TimeSpan FailingSince { get; set; }

        public TimeSpan RetryAt { get; set; }

        public bool IsSearching { get; set; }

        public string? Problem { get; set; }
    }
}
