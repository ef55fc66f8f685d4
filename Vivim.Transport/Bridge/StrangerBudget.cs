namespace Vivim.Transport.Bridge;

/// <summary>The memory that all strangers share for large messages. Protected peers never wait for it. Thread-safe.</summary>
internal sealed class StrangerBudget
{
    /// <summary>A message up to this size needs no share of the budget, so that large messages cannot block requests.</summary>
    public const int SmallBytes = 32 << 10;

    private const long MaxQueuedBytes = 64 << 20;

    private long queuedBytes;

    /// <summary>A large message from a stranger is read and handled while it holds one of these.</summary>
    public SemaphoreSlim Turns { get; } = new(4);

    /// <summary>Whether another large message may be queued for a stranger.</summary>
    public bool HasRoom => Interlocked.Read(ref queuedBytes) < MaxQueuedBytes;

    /// <param name="bytes">Negative when a message leaves its queue.</param>
    public void Count(long bytes) => Interlocked.Add(ref queuedBytes, bytes);
}
