using System.Collections.Concurrent;
using System.Text;
using Vivim.Actors.Messaging;
using Vivim.Agents.Persistence;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Runtime;

/// <summary>
/// Makes a stop fail closed. Each call needs a permit, which is a fresh read of the database. A stop is acknowledged
/// only after all older permits have expired, so it needs no answer from a node that is cut off. Thread-safe.
/// </summary>
internal sealed class StopGuard : IDisposable
{
    private const string Topic = "agents-stopped";

    private static readonly TimeSpan PermitLifetime = TimeSpan.FromSeconds(2);

    /// <summary>Covers the way from the permit's check into the tool or the socket.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, CancellationTokenSource> interrupts = new();
    private readonly AgentStore store;
    private readonly WorkerBus bus;
    private readonly TimeProvider clock;
    private readonly IDisposable subscription;

    public StopGuard(AgentStore store, WorkerBus bus, TimeProvider clock)
    {
        this.store = store;
        this.bus = bus;
        this.clock = clock;
        subscription = bus.Subscribe(Topic, Interrupt);
    }

    /// <summary>Throws unless the agent may begin a call right now.</summary>
    /// <param name="isOverride">Whether a person has ordered the call. Only the emergency stop holds it back.</param>
    /// <exception cref="CallRefusedException">AGENTS_STOPPED or DATABASE_UNAVAILABLE.</exception>
    public async Task RequirePermit(string agent, bool isOverride, CancellationToken cancellation)
    {
        var requestedAt = clock.GetTimestamp();
        await store.Read(tables => tables.Agents.RequireActive(agent, isOverride), cancellation);
        if (clock.GetElapsedTime(requestedAt) >= PermitLifetime)
            throw ErrorReason.DatabaseUnavailable.Because("the database was too slow to rule out a stop");
    }

    /// <summary>Links a token to the agent's next stop.</summary>
    public CancellationTokenSource CancelOnStop(string agent, CancellationToken cancellation) =>
        CancellationTokenSource.CreateLinkedTokenSource(interrupts.GetOrAdd(agent, _ => new()).Token, cancellation);

    /// <summary>Follows a stop's commit: cancels running calls, and waits until no permit is left.</summary>
    /// <param name="agent">Empty for all.</param>
    public Task Enforce(string agent, CancellationToken cancellation)
    {
        bus.Publish(Topic, new WorkerMessage(
            Id: $"{Guid.NewGuid():n}",
            From: "oversight",
            To: WorkerMessage.Everyone,
            Type: Topic,
            Encoding.UTF8.GetBytes(agent),
            MessagePriority.High,
            PermitLifetime,
            CorrelationId: null,
            clock.GetUtcNow()));
        return Task.Delay(PermitLifetime + Margin, clock, cancellation);
    }

    public void Dispose() => subscription.Dispose();

    private async Task<ReadOnlyMemory<byte>> Interrupt(WorkerMessage message, CancellationToken cancellation)
    {
        foreach (var agent in message.Payload.IsEmpty ? interrupts.Keys : [Encoding.UTF8.GetString(message.Payload.Span)])
        {
            if (interrupts.TryRemove(agent, out var interrupt)) await interrupt.CancelAsync();
        }

        return ReadOnlyMemory<byte>.Empty;
    }
}
