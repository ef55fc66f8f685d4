using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace Vivim.Transport.Connections;

/// <summary>The handlers of one kind of event. Events wait in a bounded queue until the first handler is attached. Thread-safe.</summary>
internal sealed class Subscribers<T>(int capacity, ILogger log)
{
    private readonly Lock gate = new();
    private readonly Channel<T> events = Channel.CreateBounded<T>(capacity);
    private volatile Func<T, Task>[] handlers = [];

    public void Add(Func<T, Task> handler)
    {
        lock (gate)
        {
            handlers = [.. handlers, handler];
            if (handlers.Length == 1) _ = Task.Run(Pump);
        }
    }

    /// <summary>Queues an event whose source cannot wait. If the queue is full, the event is lost.</summary>
    public void Post(T item)
    {
        if (!TryQueue(item)) log.LogDebug("an event {Event} is lost, because no handler takes it", typeof(T).Name);
    }

    /// <returns>False if the queue is full.</returns>
    public bool TryQueue(T item) => events.Writer.TryWrite(item);

    /// <summary>Waits until the queue has room. Another event may take that room first.</summary>
    /// <exception cref="IOException">The queue takes no more events.</exception>
    public async Task WaitForRoom(CancellationToken cancellation)
    {
        if (!await events.Writer.WaitToWriteAsync(cancellation)) throw new IOException("the transport has stopped");
    }

    /// <summary>The handlers still get the events that wait.</summary>
    public void Complete() => events.Writer.TryComplete();

    private async Task Pump()
    {
        await foreach (var item in events.Reader.ReadAllAsync())
        {
            foreach (var handler in handlers)
            {
                try
                {
                    await handler(item);
                }
                catch (Exception e)
                {
                    log.LogWarning(e, "a handler of the event {Event} has failed", typeof(T).Name);
                }
            }
        }
    }
}
