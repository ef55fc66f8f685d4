using Akka.Actor;

namespace Vivim.Chain.Pool;

/// <summary>How this node reaches the pool: by a proxy while it catches up, then by its own shard region. Thread-safe.</summary>
public sealed class PoolRoute
{
    private volatile IActorRef region = ActorRefs.Nobody;

    /// <summary>Takes every <see cref="IPoolMessage"/>.</summary>
    public IActorRef Region
    {
        get => region;
        set => region = value;
    }
}
