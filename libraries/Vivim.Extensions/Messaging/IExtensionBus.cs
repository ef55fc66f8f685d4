namespace Vivim.Extensions;

/// <summary>Sends <see cref="WorkerMessage"/>s within the cluster, each at most once.</summary>
public interface IExtensionBus
{
    /// <summary>Sends a message to the topic's subscribers on all nodes. All extensions share the topics.</summary>
    void Publish(string topic, ReadOnlyMemory<byte> payload);

    /// <summary>Receives a topic's messages one at a time, until the result is disposed.</summary>
    IDisposable Subscribe(string topic, Func<WorkerMessage, CancellationToken, Task> handle);

    /// <summary>Asks a worker's <see cref="ServiceWorker.Receive"/>, on whichever node it runs, and returns the answer.</summary>
    /// <param name="worker">Its id, such as <c>trending-0</c>.</param>
    /// <exception cref="WorkerRequestException">It has given no answer within ten seconds.</exception>
    Task<ReadOnlyMemory<byte>> Request(string worker, string type, ReadOnlyMemory<byte> payload);
}
