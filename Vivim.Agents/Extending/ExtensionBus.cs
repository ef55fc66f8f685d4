using Vivim.Actors.Messaging;
using Vivim.Extensions;

namespace Vivim.Agents.Extending;

/// <inheritdoc cref="IExtensionBus"/>
internal sealed class ExtensionBus(string extension, WorkerBus bus, TimeProvider clock) : IExtensionBus
{
    /// <summary>Keeps the extensions' topics apart from the node's own.</summary>
    private const string TopicPrefix = "extensions-";

    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(10);

    public void Publish(string topic, ReadOnlyMemory<byte> payload) =>
        bus.Publish(TopicPrefix + topic, CreateMessage(WorkerMessage.Everyone, topic, payload));

    public IDisposable Subscribe(string topic, Func<WorkerMessage, CancellationToken, Task> handle) =>
        bus.Subscribe(TopicPrefix + topic, async (message, cancellation) =>
        {
            await handle(message, cancellation);
            return ReadOnlyMemory<byte>.Empty;
        });

    public async Task<ReadOnlyMemory<byte>> Request(string worker, string type, ReadOnlyMemory<byte> payload) =>
        (await bus.Request(CreateMessage(worker, type, payload))).Payload;

    private WorkerMessage CreateMessage(string to, string type, ReadOnlyMemory<byte> payload) => new(
        Id: $"{Guid.NewGuid():n}",
        From: extension,
        to,
        type,
        payload,
        MessagePriority.Normal,
        TimeToLive,
        CorrelationId: null,
        clock.GetUtcNow());
}
