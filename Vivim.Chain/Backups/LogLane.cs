using Vivim.Actors.Dispatch;
using Vivim.Actors.Loops;
using Vivim.Storage.Backups;
using Vivim.Storage.Backups.Log;

namespace Vivim.Chain.Backups;

/// <summary>
/// One writer of the backup log, with its own thread and segments, so that a large file delays no block.
/// It works in rounds. All callers that arrive during one round share the next. Thread-safe.
/// </summary>
/// <param name="round">Writes and syncs what is new.</param>
internal sealed class LogLane(string name, LogWriter writer, Action<LogWriter> round, TimeProvider clock) : IDisposable
{
    /// <summary>A disk that takes longer counts as failing, so that it delays only the first callers.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly Lock gate = new();
    private readonly BlockingThreads thread = new($"backup log {name}", 1);
    private Task? nextRound;
    private volatile string? problem;

    /// <summary>Why the last round has failed, or null.</summary>
    public string? Problem => problem;

    /// <summary>Creates the loop that runs a round at intervals, and reports its failures.</summary>
    public Loop Repeat(TimeSpan interval) =>
        Loop.Every(interval, $"backup-log-{name}", cancellation => Ship().WaitAsync(cancellation))
            with { RunsWhileStopping = true };

    /// <summary>Waits for a round that begins after this call, unless the lane is failing.</summary>
    public Task AwaitRound() => problem is null ? TryRound() : Task.CompletedTask;

    /// <summary>Waits for a round that begins after this call, for a limited time. It never throws.</summary>
    public async Task TryRound()
    {
        var shipped = Ship();
        await shipped.WaitAsync(Patience, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!shipped.IsCompleted) problem = $"its disk has not answered within {Patience.TotalSeconds} s";
    }

    /// <summary>Runs a last round, so that an orderly stop loses nothing.</summary>
    public void Dispose()
    {
        _ = Ship();
        thread.Dispose();
        writer.Dispose();
    }

    private Task Ship()
    {
        lock (gate) return nextRound ??= thread.Run(RunRound, CancellationToken.None);
    }

    private void RunRound()
    {
        lock (gate) nextRound = null;
        try
        {
            writer.CloseIfCut();
            round(writer);
            problem = null;
        }
        catch (Exception e)
        {
            problem = e.Message;
            writer.Close();

            // A loop retries after an IOException.
            if (e is BackupException or InvalidDataException) throw new IOException(e.Message, e);
            throw;
        }
    }
}
