using Akka.Actor;

namespace Vivim.Actors.Workers;

/// <summary>Requests a turn for a worker. The reply is <see cref="TurnGranted"/>, sent when the turn begins.</summary>
internal sealed record AskTurn(string Worker, int Priority) : INoSerializationVerificationNeeded;

/// <summary>Allows a worker to work until it sends <see cref="ReturnTurn"/>.</summary>
internal sealed class TurnGranted : INoSerializationVerificationNeeded
{
    public static readonly TurnGranted Instance = new();
}

/// <summary>Ends a worker's turn, whether or not the worker used it.</summary>
internal sealed record ReturnTurn(string Worker, TimeSpan Used) : INoSerializationVerificationNeeded;

/// <summary>Grants turns to a node's workers using <see cref="TurnShares"/>. When an actor terminates, its turn is released.</summary>
public sealed class WorkerTurns : ReceiveActor
{
    private readonly TurnShares shares;
    private readonly Dictionary<string, IActorRef> workers = new(StringComparer.Ordinal);

    /// <param name="atOnce">How many tasks of the node's workers run at the same time.</param>
    public WorkerTurns(int atOnce)
    {
        shares = new TurnShares(atOnce);
        Receive<AskTurn>(ask =>
        {
            Know(ask.Worker);
            shares.Ask(ask.Worker, ask.Priority);
            Grant();
        });
        Receive<ReturnTurn>(turn =>
        {
            if (!Sender.Equals(workers.GetValueOrDefault(turn.Worker))) return;
            shares.Return(turn.Worker, turn.Used);
            Grant();
        });
        Receive<Terminated>(terminated =>
        {
            foreach (var (worker, _) in workers.Where(known => known.Value.Equals(terminated.ActorRef)).ToList())
            {
                workers.Remove(worker);
                shares.Forget(worker);
            }

            Grant();
        });
    }

    private void Know(string worker)
    {
        var known = workers.GetValueOrDefault(worker);
        if (Sender.Equals(known)) return;
        // Release any turn that the worker's previous actor still held.
        if (known is not null) shares.Forget(worker);
        workers[worker] = Sender;
        Context.Watch(Sender);
    }

    private void Grant()
    {
        while (shares.Grant() is { } worker) workers[worker].Tell(TurnGranted.Instance);
    }
}
