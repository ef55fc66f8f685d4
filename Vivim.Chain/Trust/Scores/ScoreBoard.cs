using Vivim.Actors.Loops;
using Vivim.Protocol.Errors;

namespace Vivim.Chain.Trust.Scores;

/// <summary>The scores that the state of a height gives.</summary>
internal sealed record ScoreRound(ulong Height, ScoreTable Table);

/// <summary>
/// Where the worker publishes its rounds, and readers ask for newer ones. It outlives the worker's incarnations.
/// Thread-safe.
/// </summary>
internal sealed class ScoreBoard(TimeProvider clock)
{
    private readonly LoopSignal demands = new();

    private TaskCompletionSource published = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile ScoreRound? latest;
    private volatile string? refusal;

    /// <summary>Null before the first round, and during a refusal.</summary>
    public ScoreRound? Latest => latest;

    /// <summary>Why the node has no scores, if the graph exceeds its budget.</summary>
    public string? Refusal => refusal;

    public void Publish(ScoreRound round)
    {
        latest = round;
        refusal = null;
        WakeReaders();
    }

    /// <summary>Withdraws the scores until the next round, since they would grow ever older.</summary>
    public void Refuse(string reason)
    {
        refusal = reason;
        latest = null;
        WakeReaders();
    }

    /// <summary>Waits for a round of a height or a later one, and asks for it if needed.</summary>
    /// <returns>Null if the time is over first.</returns>
    /// <exception cref="CallRefusedException">OUT_OF_MEMORY, with the <see cref="Refusal"/>.</exception>
    public async Task<ScoreRound?> Reach(ulong height, TimeSpan timeout, CancellationToken cancellation)
    {
        var begun = clock.GetTimestamp();
        while (true)
        {
            var next = Volatile.Read(ref published).Task;
            if (latest is { } round && round.Height >= height) return round;
            if (refusal is { } reason) throw ErrorReason.OutOfMemory.Because(reason, retryAfter: GraphBudget.RetryAfter);
            var left = timeout - clock.GetElapsedTime(begun);
            if (left <= TimeSpan.Zero) return null;
            demands.Set();
            await next.WaitAsync(left, clock, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Waits until a reader asks for a newer round, or the time is over.</summary>
    public async Task WaitForDemand(TimeSpan timeout, CancellationToken cancellation)
    {
        using var timer = new CancellationTokenSource(timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, cancellation);
        await demands.Wait(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
    }

    private void WakeReaders() =>
        Interlocked.Exchange(ref published, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
}
