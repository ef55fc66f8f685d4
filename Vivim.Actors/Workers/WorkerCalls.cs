using System.Threading.Channels;
using Akka.Actor;
using Vivim.Actors.Messaging;
using Vivim.Extensions;

namespace Vivim.Actors.Workers;

/// <summary>Lets code outside an actor await a <see cref="PendingCall"/>.</summary>
internal static class WorkerCalls
{
    /// <inheritdoc cref="NodeWorkers.Call"/>
    public static async Task<ReadOnlyMemory<byte>> Run(
        ActorSystem system,
        IActorRef region,
        CallWorker call,
        Func<ReadOnlyMemory<byte>, Task>? onOutput,
        CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var updates = Channel.CreateUnbounded<CallUpdate>();
        var pending = system.ActorOf(
            Props.Create<PendingCall>(region, call, updates.Writer), $"{WorkerBus.RequestName}{Guid.NewGuid():n}");
        try
        {
            using var registration = cancellation.Register(() => pending.Tell(new PendingCall.Cancelled()));
            await foreach (var update in updates.Reader.ReadAllAsync(CancellationToken.None))
            {
                if (update.Stage == CallStage.Done) return update.Payload;
                if (onOutput is not null) await onOutput(update.Payload);
            }

            throw new WorkerRequestException(RequestFailure.Died, "the node stops");
        }
        catch (WorkerRequestException) when (cancellation.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellation);
        }
        finally
        {
            system.Stop(pending);
        }
    }
}
