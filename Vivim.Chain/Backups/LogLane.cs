using Vivim.Actors.Dispatch;
using Vivim.Extensions;
using Vivim.Storage.Backups.Log;

namespace Vivim.Chain.Backups;

/// <summary>
/// One writer of the backup log, with its own thread and segments, so that a large file delays no block.
/// It works in rounds. All callers that arrive during one round share the next. Thread-safe.
/// </summary>
/// <param name="round">Writes and syncs what is new.</param>
internal sealed class LogLane(string name, LogWriter writer, Action<LogWriter> round, TimeProvider clock) : IAsyncDisposable
{
    /// <summary>A disk that takes longer counts as failing, so that it delays only the first callers.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly Lock gate = new();
    private readonly BlockingThreads thread = new($"backup log {name}", 1);
    private Task? nextRound;
    private volatile string? problem;

    /// <summary>Why the last round has failed, or null.</summary>
    public string? Problem => problem;

    /// <summary>Whether a round may take longer than <see cref="Patience"/> on a good disk.</summary>
    public bool HasLongRounds { get; init; }

    /// <summary>Creates the loop that runs a round at intervals, and reports its failures.</summary>
    public Loop Repeat(TimeSpan interval)
    {
        return Loop.Every(interval, $"backup-log-{name}", Step) with { RunsWhileStopping = true };

        async Task Step(CancellationToken cancellation)
        {
            if (HasLongRounds) await Ship().WaitAsync(cancellation);
            else await TryRound();
            if (problem is { } cause) throw new IOException(cause);
        }
    }

    /// <summary>Waits for a round that begins after this call, unless the lane is failing.</summary>
    public Task AwaitRound() => problem is null ? TryRound() : Task.CompletedTask;

    /// <summary>Waits for a round that begins after this call, for a limited time. It never throws.</summary>
    public async Task TryRound()
    {
        var shipped = Ship();
        await shipped.WaitAsync(Patience, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!shipped.IsCompleted) problem = $"its disk has not answered within {Patience.TotalSeconds} s";
    }

    /// <summary>Runs a last round, so that an orderly stop loses nothing. A thread that hangs is left behind.</summary>
    public async ValueTask DisposeAsync()
    {
        var last = Ship();
        await last.WaitAsync(Patience, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!last.IsCompleted) return;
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
        }
    }
}
