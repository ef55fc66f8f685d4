using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Sql.Journal;
using Vivim.Actors.Sharding;
using Vivim.Protocol;
using Vivim.Storage.Postgres;

namespace Vivim.Actors.Telemetry;

/// <summary>
/// The SQL journal with timed writes, which akka.conf names as the class of every journal.
/// The time covers the database and its queue, but not message delivery to and from the journal actor.
/// The journal also delays the recovery of an entity that fails repeatedly (<see cref="RestartPauses"/>).
/// If the journal is a file, the setting <c>held-file</c> names it. Writes fail once that file has been deleted or replaced.
/// </summary>
public sealed class MeasuredJournal(Config config) : SqlWriteJournal(config)
{
    /// <summary>A pause may end early, so it is checked this often.</summary>
    private static readonly TimeSpan PauseCheck = TimeSpan.FromMilliseconds(250);

    private readonly JournalPoolsSetup? shared = Context.System.Settings.Setup.Get<JournalPoolsSetup>().GetOrElse(null!);

    // The actor is named after its plugin, vivim-journals.GROUP.
    private readonly string journal = Context.Self.Path.Name.Split('.')[^1];
    private readonly HeldFile? file = config.GetString("held-file", "") is { Length: > 0 } path ? HeldFile.OfDatabase(path) : null;

    public override void AroundPreStart()
    {
        JournalMeter.Opened(journal);
        base.AroundPreStart();
    }

    /// <summary>Bounds a recovery. The entity will act on these events, so they must first be safe from a failover.</summary>
    public override async Task<long> ReadHighestSequenceNrAsync(
        string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        // Bound to its server before the read, so that a new primary cannot confirm what the former one has shown.
        await using var connection = shared?.Pools[journal].Create();
        var highest = await base.ReadHighestSequenceNrAsync(persistenceId, fromSequenceNr, cancellationToken);
        if (connection is null || highest == 0) return highest;
        await connection.OpenAsync(cancellationToken);
        await ReplicationBarrier.PassAsync(connection);
        return highest;
    }

    protected override bool AroundReceive(Receive receive, object message)
    {
        // An entity asks for its events first, and does nothing before it has them.
        if (message is ReplayMessages replay && RestartPauses.Of(Context.System).Left(replay.PersistenceId) is { Ticks: > 0 } pause)
        {
            Context.System.Scheduler.ScheduleTellOnce(pause < PauseCheck ? pause : PauseCheck, Self, replay, Sender);
            return true;
        }

        return base.AroundReceive(receive, message);
    }

    protected override async Task<IImmutableList<Exception>> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        var (start, writes) = (Stopwatch.GetTimestamp(), messages.ToList());
        // A batch may hold only deferred handlers. It has nothing to write or to measure.
        if (writes.Count == 0) return ImmutableList<Exception>.Empty;
        try
        {
            var outcome = await base.WriteMessagesAsync(writes, cancellationToken);
            file?.Require();
            JournalMeter.Written(journal, Stopwatch.GetElapsedTime(start));
            return outcome;
        }
        catch
        {
            JournalMeter.Failed(journal);
            throw;
        }
    }
}
