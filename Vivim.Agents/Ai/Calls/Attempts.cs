using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Vivim.Agents.Ai.Answers;
using Vivim.Agents.Ai.Providers;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Calls;

/// <summary>
/// Takes a call through its routes until one answers: reserve, call, settle.
/// Each attempt is an entry of the log, which names the keys that were passed over before it. Thread-safe.
/// </summary>
internal sealed class Attempts(AttemptContext context, AiMeter meter, ILogger log)
{
    /// <summary>Covers the time between a reservation and its call, and between the call's end and its settlement.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(15);

    private readonly Breakers breakers = new();

    private long Now => context.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Why this node passes over a provider key at present, for anybody, or null.</summary>
    public CallRefusedException? Resting(V1.ApiKey key) =>
        breakers.RestingUnder($"{key.Name} ", Now) ?? breakers.RestingUnder(NameServer(key), Now);

    /// <exception cref="CallRefusedException">No route has answered, or an answer has broken off.</exception>
    public async IAsyncEnumerable<CallEvent> Run(
        CallOrder order, IReadOnlyList<Route> routes, ModelCall call, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var fallback = new Fallback(routes, context.Settings, meter, log);
        List<AnswerFrame> frames = [];
        while (true)
        {
            var route = await fallback.Next(context.Clock, cancellation);
            using var stop = context.Gate.CancelOnStop(order, cancellation);
            await context.Gate.RequireOpen(order, cancellation);
            await using var attempt = await TryBegin(order, route, call, fallback, stop.Token);
            if (attempt is null) continue;
            yield return new AttemptStarted(attempt.Call, attempt.Exchange.Ignored);

            var hasSentOutput = false;
            for (frames.Clear(); await attempt.Read(frames); frames.Clear())
            {
                hasSentOutput |= frames.Count > 0;
                foreach (var frame in frames) yield return new FrameReady(frame);
            }

            var receipt = await attempt.Settle();
            Record(order, route, attempt.Failure);
            if (attempt.Failure?.Refusal is { } refusal)
            {
                if (stop.IsCancellationRequested && !cancellation.IsCancellationRequested)
                {
                    throw ErrorReason.AgentsStopped.Because("an operator's stop has ended the call");
                }

                if (hasSentOutput || cancellation.IsCancellationRequested) throw refusal;
                fallback.Fail(route, refusal);
                continue;
            }

            attempt.Exchange.End(receipt.Call, receipt.Summarize(), frames);
            yield return new CallSettled(receipt) { Response = attempt.Exchange.Response };
            foreach (var frame in frames) yield return new FrameReady(frame);
            yield break;
        }
    }

    private static string NameServer(V1.ApiKey key) => $"{key.Provider}@{key.Address} ";

    /// <summary>The names of an attempt's breakers, from the narrowest to the widest.</summary>
    private static (FailureScope Scope, string Name)[] NameBreakers(CallOrder order, Route route) =>
    [
        (FailureScope.Caller, $"{route.Key.Name} {route.Model} for {order.VirtualKey} {order.Principal}"),
        (FailureScope.Key, $"{route.Key.Name} {route.Model}"),
        (FailureScope.Model, NameServer(route.Key) + route.Model),
        (FailureScope.Server, NameServer(route.Key)),
    ];

    /// <returns>Null if the route cannot take the request, is resting, or has no budget.</returns>
    private async Task<Attempt?> TryBegin(
        CallOrder order, Route route, ModelCall call, Fallback fallback, CancellationToken cancellation)
    {
        try
        {
            var prepared = call.Prepare(route, context.Settings);
            foreach (var (_, name) in NameBreakers(order, route))
            {
                if (breakers.Pass(name, Now) is not { } resting) continue;
                fallback.Fail(route, resting);
                return null;
            }

            var entry = context.Reservations.Entry(order, route, prepared.Size);
            entry.Fallback = fallback.PassedOver;
            var reserved = await context.Reservations.Reserve(order, entry, context.Settings.Timeout + Margin);
            return new Attempt(context, order, route, reserved, prepared, cancellation);
        }
        catch (CallRefusedException refusal)
        {
            fallback.Fail(route, refusal);
            return null;
        }
    }

    private void Record(CallOrder order, Route route, ProviderFailure? failure)
    {
        foreach (var (scope, name) in NameBreakers(order, route))
        {
            if (failure is null) breakers.Succeeded(name);
            else if (failure.Scope == scope) breakers.Failed(name, failure.Refusal, Now);
        }
    }
}
