using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Sql.Journal;
using Vivim.Actors.Sharding;
using Vivim.Protocol;

namespace Vivim.Actors.Telemetry;

/// <summary>
/// The SQL journal with timed writes, which akka.conf names as the class of every journal.
/// The time covers the database and its queue, but not message delivery to and from the journal actor.
/// The journal also delays the recovery of an entity that fails repeatedly (<see cref="RestartPauses"/>).
/// If the journal is a file, the setting <c>held-file</c> names it. Writes fail once that file has been deleted or replaced.
/// </summary>
public sealed class MeasuredJournal(Config config) : SqlWriteJournal(config)
{
    // The actor is named after its plugin, vivim-journals.GROUP.
    private readonly string journal = Context.Self.Path.Name.Split('.')[^1];
    private readonly HeldFile? file = config.GetString("held-file", "") is { Length: > 0 } path ? HeldFile.OfDatabase(path) : null;

    public override void AroundPreStart()
    {
        JournalMeter.Opened(journal);
        base.AroundPreStart();
    }

    protected override bool AroundReceive(Receive receive, object message)
    {
        // An entity asks for its events first, and does nothing before it has them.
        if (message is ReplayMessages replay && RestartPauses.Of(Context.System).Left(replay.PersistenceId) is { Ticks: > 0 } pause)
        {
            Context.System.Scheduler.ScheduleTellOnce(pause, Self, replay, Sender);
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
