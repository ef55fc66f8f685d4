using Akka.Actor;
using Vivim.Actors.Tasks;

namespace Vivim.Actors.Workers;

/// <summary>
/// Stands in for a worker that no present node can run. It reports the absence and leaves the worker's data untouched.
/// </summary>
public sealed class AwayWorker : ReceiveActor
{
    public AwayWorker(string sentence)
    {
        Receive<LeaveWorker>(_ => Context.Stop(Self));
        Receive<WakeWorker>(_ => { });
        ReceiveAny(message =>
        {
            if (message is SubmitTask or ResolveTask) Sender.Tell(new TaskAnswer(TaskRefusal.WorkerAway, sentence, null));
            else if (message is IWorkerMessage) Sender.Tell(new Status.Failure(new InvalidOperationException(sentence)));
            else Unhandled(message);
        });
    }
}
