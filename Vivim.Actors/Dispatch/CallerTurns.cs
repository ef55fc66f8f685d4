namespace Vivim.Actors.Dispatch;

/// <summary>
/// Makes expensive calls take turns instead of all running at once. A call works only while it holds a turn (<see cref="TurnRing{T}"/>).
/// The number of waiting calls is limited where calls enter the node. Thread-safe.
/// </summary>
/// <param name="atOnce">Turns at the same time.</param>
public sealed class CallerTurns(int atOnce)
{
    private readonly Lock gate = new();
    private readonly TurnRing<Turn> ring = new(atOnce);

    /// <summary>Calls that wait for a turn.</summary>
    public int Waiting
    {
        get
        {
            lock (gate) return ring.Waiting;
        }
    }

    /// <summary>Waits for a turn. Dispose the turn before waiting for anything else: others wait meanwhile.</summary>
    /// <param name="caller">Who shares turns: an address.</param>
    /// <exception cref="OperationCanceledException">Cancelled; the wish is withdrawn.</exception>
    public async Task<Turn> Next(string caller, CancellationToken cancellation)
    {
        var turn = new Turn(this);
        lock (gate)
        {
            ring.Ask(caller, turn);
            Grant();
        }

        try
        {
            await turn.Granted.Task.WaitAsync(cancellation);
            return turn;
        }
        catch
        {
            turn.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Holds a turn while an actor works for a caller. A caller who leaves cannot take a message out of a mailbox, so the turn lasts until
    /// the work has ended.
    /// </summary>
    /// <param name="work">Asks the actor. It must have a time limit, and must not heed the caller's cancellation.</param>
    /// <param name="cancellation">Ends only the wait for the turn.</param>
    public async Task<T> Run<T>(string caller, Func<Task<T>> work, CancellationToken cancellation)
    {
        using var turn = await Next(caller, cancellation);
        return await work();
    }

    private void Grant()
    {
        while (ring.Grant() is { } next) next.Granted.SetResult();
    }

    /// <summary>A turn, until it is disposed.</summary>
    public sealed class Turn : IDisposable
    {
        private readonly CallerTurns turns;

        internal Turn(CallerTurns turns) => this.turns = turns;

        internal TaskCompletionSource Granted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>Gives the turn to the next call, or withdraws the wish for it.</summary>
        public void Dispose()
        {
            lock (turns.gate)
            {
                turns.ring.Give(this);
                turns.Grant();
            }
        }
    }
}
