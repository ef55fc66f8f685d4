using System.Collections.Concurrent;
using Akka.Actor;

namespace Vivim.Actors.Sharding;

/// <summary>
/// Delays the restart of an entity that fails repeatedly. Its keepers and any other sender wake it immediately.
/// Without a delay, it would fail several times a second on a database that refuses writes. Thread-safe.
/// </summary>
public sealed class RestartPauses(TimeProvider clock) : IExtension
{
    /// <summary>The longest pause. The recovery-event-timeout of the journals leaves room for it.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    /// <summary>An entity that has run this long without a failure restarts immediately after its next failure.</summary>
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    /// <summary>This many failures in a row are no accident.</summary>
    private const int LoopFailures = 3;

    private readonly ConcurrentDictionary<string, Failures> failed = new(StringComparer.Ordinal);

    private readonly record struct Failures(int InRow, long Last, string Cause);

    /// <summary>Returns the actor system's instance.</summary>
    public static RestartPauses Of(ActorSystem system) => system.WithExtension<RestartPauses, Provider>();

    /// <summary>Records that an entity stopped because of a failure.</summary>
    public void Failed(string persistenceId, string cause)
    {
        var now = clock.GetTimestamp();
        foreach (var (other, failures) in failed)
        {
            if (clock.GetElapsedTime(failures.Last, now) > Memory) failed.TryRemove(other, out _);
        }

        failed.AddOrUpdate(
            persistenceId, new Failures(1, now, cause), (_, before) => new Failures(before.InRow + 1, now, cause));
    }

    /// <summary>Says why an entity keeps failing on this node. Null if it does not.</summary>
    public string? DescribeLoop(string persistenceId) =>
        failed.TryGetValue(persistenceId, out var failures)
        && failures.InRow >= LoopFailures
        && clock.GetElapsedTime(failures.Last) <= Memory
            ? $"it has failed {failures.InRow} times in a row: {failures.Cause}"
            : null;

    /// <summary>Ends all pauses, because the database has returned.</summary>
    public void Reset() => failed.Clear();

    /// <summary>
    /// Returns the remaining pause of a starting entity. There is no pause after the first failure, then 1 s, 2 s, and so on.
    /// </summary>
    public TimeSpan Left(string persistenceId)
    {
        if (!failed.TryGetValue(persistenceId, out var failures) || failures.InRow < 2) return TimeSpan.Zero;
        var seconds = Math.Min(Longest.TotalSeconds, Math.ScaleB(1, Math.Min(failures.InRow, 10) - 2));
        var left = TimeSpan.FromSeconds(seconds) - clock.GetElapsedTime(failures.Last);
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    private sealed class Provider : ExtensionIdProvider<RestartPauses>
    {
        public override RestartPauses CreateExtension(ExtendedActorSystem system) => new(TimeProvider.System);
    }
}
