using Akka.Actor;
using Vivim.Actors.Tasks;

namespace Vivim.Actors.Workers;

/// <summary>
/// Stands in for a host-bound worker whose node is absent. It reports the absence and leaves the worker's data untouched.
/// </summary>
public sealed class AwayWorker : ReceiveActor
{
    public AwayWorker(string id, string host)
    {
        var sentence = $"{id} is bound to the node {host}, which is not there";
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
