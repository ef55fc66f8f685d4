using System.Collections.Concurrent;
using System.Text;
using Google.Protobuf;
using Vivim.Actors.Messaging;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Runtime;

/// <summary>
/// Makes a stop fail closed. Each call needs a permit, which is a fresh read of the database. A stop is acknowledged
/// only after all older permits have expired, so it needs no answer from a node that is cut off. Thread-safe.
/// </summary>
internal sealed class StopGuard : IDisposable
{
    /// <summary>Stands for the node's calls that are no agent's. No agent's name has a colon.</summary>
    public const string Assistants = ":assistants";

    /// <summary>Stands for the programs on the OpenAI routes.</summary>
    public const string Programs = ":programs";

    private const string Topic = "agents-stopped";
    private const string PendingTopic = "agents-stop-pending";
    private const int MaxReads = 3;

    private static readonly TimeSpan PermitLifetime = TimeSpan.FromSeconds(2);

    /// <summary>Covers the way from the permit's check into the tool or the socket.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, CancellationTokenSource> interrupts = new();
    private readonly ConcurrentDictionary<string, PendingStop> pending = new();
    private readonly AgentStore store;
    private readonly WorkerBus bus;
    private readonly TimeProvider clock;
    private readonly IDisposable subscription;
    private readonly IDisposable pendingSubscription;
    private volatile StopReading? lastReading;

    public StopGuard(AgentStore store, WorkerBus bus, TimeProvider clock)
    {
        this.store = store;
        this.bus = bus;
        this.clock = clock;
        subscription = Subscribe(Topic, payload => Interrupt(Encoding.UTF8.GetString(payload.Span)));
        pendingSubscription = Subscribe(PendingTopic, payload => Keep(PendingStop.Parser.ParseFrom(payload.Span)));
    }

    /// <summary>Throws unless the agent may begin a call right now.</summary>
    /// <param name="isOverride">Whether a person has ordered the call. Only the emergency stop holds it back.</param>
    /// <exception cref="CallRefusedException">AGENTS_STOPPED or DATABASE_UNAVAILABLE.</exception>
    public Task RequirePermit(string agent, bool isOverride, CancellationToken cancellation) =>
        ReadInTime(_ => store.Read(tables => tables.Agents.RequireActive(agent, isOverride), cancellation));

    /// <summary>Does the same for a caller that is no agent. These are many, so they share a permit for a while.</summary>
    /// <exception cref="CallRefusedException">AGENTS_STOPPED or DATABASE_UNAVAILABLE.</exception>
    public async Task RequireNoStop(bool isProgram, CancellationToken cancellation)
    {
        if (lastReading is { } last && Permits(last) && clock.GetElapsedTime(last.RequestedAt) < PermitLifetime / 2) return;
        var reading = await ReadInTime(async requestedAt =>
            new StopReading(await store.ReadForCaller(tables => tables.Agents.ReadStop(), cancellation), requestedAt));
        lastReading = reading;
        if (!Permits(reading)) throw AgentTable.CreateStopRefusal();

        bool Permits(StopReading one) => !one.Stop.Stopped || (isProgram && !one.Stop.IncludesPrograms);
    }

    /// <summary>Links a token to the agent's next stop.</summary>
    public CancellationTokenSource CancelOnStop(string agent, CancellationToken cancellation) =>
        CancellationTokenSource.CreateLinkedTokenSource(interrupts.GetOrAdd(agent, _ => new()).Token, cancellation);

    /// <summary>Follows a stop's commit: cancels running calls, and waits until no permit is left.</summary>
    /// <param name="agent">Empty for all but <see cref="Programs"/>.</param>
    public Task Enforce(string agent, CancellationToken cancellation)
    {
        Publish(Topic, Encoding.UTF8.GetBytes(agent));
        return Task.Delay(PermitLifetime + Margin, clock, cancellation);
    }

    /// <summary>
    /// Follows a stop's failed commit. The nodes that can be reached cancel its calls, and store it before their next permit.
    /// </summary>
    public Task EnforcePending(PendingStop stop)
    {
        Publish(PendingTopic, stop.ToByteArray());
        return Keep(stop);
    }

    /// <summary>Stores the stops that have come while the database was away.</summary>
    public async Task StorePending()
    {
        foreach (var entry in pending)
        {
            await store.Write(tables => tables.Agents.StorePending(entry.Value));
            pending.TryRemove(entry);
        }
    }

    public void Dispose()
    {
        subscription.Dispose();
        pendingSubscription.Dispose();
    }

    private void Publish(string topic, byte[] payload) => bus.Publish(topic, new WorkerMessage(
        Id: $"{Guid.NewGuid():n}",
        From: "oversight",
        To: WorkerMessage.Everyone,
        Type: topic,
        payload,
        MessagePriority.High,
        PermitLifetime,
        CorrelationId: null,
        clock.GetUtcNow()));

    private IDisposable Subscribe(string topic, Func<ReadOnlyMemory<byte>, Task> handle) =>
        bus.Subscribe(topic, async (message, _) =>
        {
            await handle(message.Payload);
            return ReadOnlyMemory<byte>.Empty;
        });

    private async Task Keep(PendingStop stop)
    {
        // Under a key of its own, so that a later, narrower stop does not let the programs go.
        pending[stop.IncludesPrograms ? Programs : stop.Agent] = stop;
        await Interrupt(stop.Agent);
        if (stop.IncludesPrograms) await Interrupt(Programs);
    }

    /// <summary>A read that has outlasted its permit proves nothing, and is repeated.</summary>
    private async Task<T> ReadInTime<T>(Func<long, Task<T>> read)
    {
        for (var attempt = 0; attempt < MaxReads; attempt++)
        {
            await StorePending();
            var requestedAt = clock.GetTimestamp();
            var result = await read(requestedAt);
            if (clock.GetElapsedTime(requestedAt) < PermitLifetime) return result;
        }

        throw ErrorReason.DatabaseUnavailable.Because("the database was too slow to rule out a stop");
    }

    private async Task Interrupt(string named)
    {
        lastReading = null;
        foreach (var agent in named.Length == 0 ? interrupts.Keys.Except([Programs]) : [named])
        {
            if (interrupts.TryRemove(agent, out var interrupt)) await interrupt.CancelAsync();
        }
    }

    private sealed record StopReading(EmergencyStop Stop, long RequestedAt);
}
