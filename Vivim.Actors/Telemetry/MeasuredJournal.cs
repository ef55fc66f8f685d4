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
/// The SQL journal, with its writes measured: the queue to the database and the database, not the way of a message to the journal's mailbox and of
/// the answer back. akka.conf names it as every journal's class. It lets an entity that fails again and again begin after a pause
/// (<see cref="RestartPauses"/>). Where the journal is a file, the setting <c>held-file</c> names it: what is written after somebody has deleted or
/// replaced it has failed.
/// </summary>
public sealed class MeasuredJournal(Config config) : SqlWriteJournal(config)
{
    // The actor is named as its plugin is, vivim-journals.GROUP.
    private readonly string journal = Context.Self.Path.Name.Split('.')[^1];
    private readonly HeldFile? file = config.GetString("held-file", "") is { Length: > 0 } path ? HeldFile.OfDatabase(path) : null;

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
        var start = Stopwatch.GetTimestamp();
        try
        {
            var outcome = await base.WriteMessagesAsync(messages, cancellationToken);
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
