using System.Runtime.ExceptionServices;
using Akka.Actor;
using Akka.Event;
using Vivim.Extensions;

namespace Vivim.Actors.Loops;

/// <summary>
/// Owns loops that have no worker, or whose worker is not hosted yet or has lost its journal. It fails with their
/// fault, so its supervisor restarts them.
/// </summary>
internal sealed class LoopActor(LoopHost host, IReadOnlyList<Loop> loops) : UntypedActor
{
    private readonly Task adoption = host.Adopted;

    protected override void PreStart() =>
        host.RunUntilAdopted(loops, adoption).PipeTo(Self, success: fault => new Ended(fault));

    protected override void PostStop() => host.StopUnlessAdopted(adoption);

    protected override void OnReceive(object message)
    {
        if (message is not Ended ended) Unhandled(message);
        else if (ended.Fault is null) Context.Stop(Self);
        else ExceptionDispatchInfo.Throw(ended.Fault);
    }

    /// <param name="Fault">Null if a worker has adopted the loops.</param>
    private sealed record Ended(Exception? Fault) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
