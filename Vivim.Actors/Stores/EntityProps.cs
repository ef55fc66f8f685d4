using Akka.Actor;

namespace Vivim.Actors.Stores;

/// <summary>Makes props from a function. Props made from an expression would compile it for each entity.</summary>
public static class EntityProps
{
    /// <summary>The props of an actor that a function creates.</summary>
    public static Props Create<TActor>(Func<TActor> create)
        where TActor : ActorBase => Props.CreateBy(new Producer<TActor>(create));

    private sealed class Producer<TActor>(Func<TActor> create) : IIndirectActorProducer
        where TActor : ActorBase
    {
        public Type ActorType => typeof(TActor);

        public ActorBase Produce() => create();

        public void Release(ActorBase actor)
        {
        }
    }
}
