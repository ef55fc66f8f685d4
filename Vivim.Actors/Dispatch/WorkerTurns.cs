
namespace Vivim.Actors.Dispatch;

/// <summary>Grants turns by <see cref="TurnShares"/>. A node has one for its tasks, and one for its loops. Thread-safe.</summary>
/// <param name="atOnce">How many turns run at the same time.</param>
public sealed class WorkerTurns(int atOnce)
{
    private readonly Lock gate = new();
    private readonly TurnShares shares = new(atOnce);
    private readonly Dictionary<string, TaskCompletionSource> waiting = new(StringComparer.Ordinal);

    /// <summary>Completes when the holder's turn begins. A holder has one request or one turn at a time.</summary>
    public Task Take(string holder, int priority)
    {
        var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (gate)
        {
            waiting[holder] = turn;
            shares.Ask(holder, priority);
            Grant();
        }

        return turn.Task;
    }

    /// <summary>Ends the holder's turn, if it has one.</summary>
    public void Return(string holder, TimeSpan used)
    {
        lock (gate)
        {
            shares.Return(holder, used);
            Grant();
        }
    }

    /// <summary>Removes a holder, along with its turn or its request.</summary>
    public void Forget(string holder)
    {
        lock (gate)
        {
            waiting.Remove(holder);
            shares.Forget(holder);
            Grant();
        }
    }

    private void Grant()
    {
        while (shares.Grant() is { } holder && waiting.Remove(holder, out var turn)) turn.SetResult();
    }
}
