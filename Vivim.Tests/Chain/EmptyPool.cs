using Akka.Actor;
using Vivim.Chain.Pool;

namespace Vivim.Tests.Chain;

/// <summary>Partitions in which nothing waits.</summary>
internal sealed class EmptyPool : ReceiveActor
{
    public EmptyPool() => Receive<Reap>(_ => Sender.Tell(new Reaped([])));
}
