namespace Vivim.Social.Content;

/// <summary>Limits the work under way, for each key and in all. Work waits in order of arrival. Thread-safe.</summary>
/// <param name="waitingPerKey">Further work of a key gets no turn.</param>
/// <param name="waitingInAll">Further work of any key gets no turn.</param>
internal sealed class Turns(int perKey, int inAll, int waitingPerKey, int waitingInAll = 4_096)
{
    private readonly Lock gate = new();
    private readonly Dictionary<string, int> runningByKey = new(StringComparer.Ordinal);
    private readonly HashSet<Turn> running = [];
    private readonly List<Turn> waiting = [];

    /// <summary>Takes a turn if one is free now. Disposing the turn ends it.</summary>
    public IDisposable? TryTake(string key)
    {
        lock (gate) return IsFree(key) ? Begin(new Turn(this, key)) : null;
    }

    /// <summary>Waits for a turn. Disposing the turn ends it.</summary>
    /// <returns>Null if too much work waits already.</returns>
    public async Task<IDisposable?> Take(string key, CancellationToken cancellation)
    {
        Turn turn;
        lock (gate)
        {
            if (TryTake(key) is { } free) return free;
            if (waiting.Count >= waitingInAll || waiting.Count(other => other.Key == key) >= waitingPerKey) return null;
            waiting.Add(turn = new Turn(this, key));
        }

        try
        {
            await turn.Begun.Task.WaitAsync(cancellation);
            return turn;
        }
        catch (OperationCanceledException)
        {
            turn.Dispose();
            throw;
        }
    }

    private bool IsFree(string key) => running.Count < inAll && runningByKey.GetValueOrDefault(key) < perKey;

    private Turn Begin(Turn turn)
    {
        waiting.Remove(turn);
        running.Add(turn);
        runningByKey[turn.Key] = runningByKey.GetValueOrDefault(turn.Key) + 1;
        turn.Begun.SetResult();
        return turn;
    }

    private void End(Turn turn)
    {
        lock (gate)
        {
            waiting.Remove(turn);
            if (!running.Remove(turn)) return;
            if (--runningByKey[turn.Key] == 0) runningByKey.Remove(turn.Key);
            if (waiting.Find(other => IsFree(other.Key)) is { } next) Begin(next);
        }
    }

    private sealed class Turn(Turns turns, string key) : IDisposable
    {
        public string Key => key;

        public TaskCompletionSource Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Dispose() => turns.End(this);
    }
}
