using Microsoft.Extensions.Logging;
using Vivim.Agents.Budgets;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Providers;
using Vivim.Agents.Secrets;
using Vivim.Agents.Settings;
using Vivim.Protocol.Errors;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Agents.Calls;

/// <summary>One try of a call at one route.</summary>
internal sealed class Attempt(Route route, V1.AiCall call, ProviderLine line)
{
    public Route Route => route;

    public V1.AiCall Call => call;

    public ProviderLine Line => line;

    /// <summary>What the provider says that the call has used.</summary>
    public V1.AiUsage? Usage { get; set; }

    /// <summary>Whether the caller has got any output. Such a call is never repeated.</summary>
    public bool HasOutput { get; set; }
}

/// <summary>A kind of call.</summary>
/// <param name="Size">Bounds the call at a route.</param>
/// <param name="Run">Speaks to the provider, and sets the attempt's usage.</param>
internal sealed record CallWork<T>(Func<Route, CallSize> Size, Func<Attempt, CancellationToken, Task<T>> Run);

/// <summary>
/// Takes a call through its routes until one answers: reserve, call, settle. Each attempt is an entry of the log, which names the keys
/// that were passed over before it.
/// </summary>
internal sealed class Attempts(
    AiSettings settings, Reservations reservations, MasterKeys masterKeys, ProviderNetwork network, AiMeter meter, TimeProvider clock,
    ILogger log)
{
    /// <summary>Covers the time between a reservation and its call, and between the call's end and its settlement.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(15);

    private readonly Breakers breakers = new();

    private long Now => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Why this node passes over a provider key at present, or null.</summary>
    public CallRefusedException? Resting(V1.ApiKey key) =>
        breakers.RestingUnder($"{key.Name} ", Now) ?? breakers.Resting(ServerOf(key), Now);

    /// <summary>Opens a line with one of a provider key's secrets.</summary>
    /// <exception cref="CallRefusedException">MASTER_KEY_UNUSABLE.</exception>
    public ProviderLine Open(V1.ApiKey key, KeySecret? secret) => new(
        network.To(key.AllowsPrivateAddress),
        key.Name == EmbeddedModel.Name ? "embedded://local" : key.Address,
        secret is null ? "" : masterKeys.Open(key, secret),
        settings.StalledAfter);

    /// <exception cref="CallRefusedException">No route has answered. The reason is that of the last route.</exception>
    public async Task<(T Answer, CallReceipt Receipt)> Run<T>(
        CallOrder order, IReadOnlyList<Route> routes, CallWork<T> work, CancellationToken cancellation)
    {
        List<string> passedOver = [];
        for (var round = 1; ; round++)
        {
            List<(Route Route, CallRefusedException Refusal)> failed = [];
            foreach (var route in routes)
            {
                if (failed is [.., var last]) PassOver(last.Route, last.Refusal, passedOver);
                var outcome = await Try(order, route, work, string.Join(", ", passedOver), cancellation);
                if (outcome.Refusal is null) return (outcome.Answer!, outcome.Receipt!);
                failed.Add((route, outcome.Refusal));
            }

            var again = failed.Where(one => one.Refusal.RetryAfter <= settings.LongestPause && IsWorthRepeating(one.Refusal)).ToList();
            if (again.Count == 0 || round == settings.Rounds) throw failed[^1].Refusal;
            PassOver(failed[^1].Route, failed[^1].Refusal, passedOver);
            // Jitter keeps the calls that have failed together from returning together.
            await Task.Delay(
                again.Min(one => one.Refusal.RetryAfter!.Value) * (round + Random.Shared.NextDouble()) / round, clock, cancellation);
            routes = again.ConvertAll(one => one.Route);
        }
    }

    private static string ServerOf(V1.ApiKey key) => $"{key.Provider}@{key.Address}";

    /// <summary>An attempt in doubt may have been charged, so the call does not buy it again from the same key.</summary>
    private static bool IsWorthRepeating(CallRefusedException refusal) =>
        refusal.Reason == ErrorReason.ProviderUnavailable || refusal.Reason == ErrorReason.ProviderRateLimited;

    private void PassOver(Route route, CallRefusedException refusal, List<string> passedOver)
    {
        passedOver.Add($"{route.Key.Name}: {refusal.Reason.Name}");
        meter.Count(refusal.Reason);
        log.LogInformation("a call falls back from {Fallback}, {Cause}", passedOver[^1], refusal.Message);
    }

    private async Task<Outcome<T>> Try<T>(CallOrder order, Route route, CallWork<T> work, string fallback, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        // A caller can provoke some failures, so each breaker covers no more than its kind of failure proves.
        var (server, model, own) = (ServerOf(route.Key), $"{route.Key.Name} {route.Model}", $"{route.Key.Name} for {order.VirtualKey}");
        if ((breakers.Pass(own, Now) ?? breakers.Pass(model, Now) ?? breakers.Pass(server, Now)) is { } resting) return new(resting);
        var call = reservations.Entry(order, route, work.Size(route));
        call.Fallback = fallback;
        ReservedCall reserved;
        try
        {
            reserved = await reservations.Reserve(order, call, settings.Timeout + Margin);
        }
        catch (CallRefusedException refusal)
        {
            return new(refusal);
        }

        var outcome = await Call(order, route, reserved, work, cancellation);
        if (outcome.Refusal is not { } failure) Array.ForEach([server, model, own], breakers.Succeeded);
        else if (failure.Reason == ErrorReason.ProviderUnavailable) breakers.Failed(server, failure, Now);
        else if (failure.Reason == ErrorReason.ProviderBrokeOff) breakers.Failed(own, failure, Now);
        else if (IsWorthRepeating(failure) || failure.Reason == ErrorReason.ProviderRefusedKey) breakers.Failed(model, failure, Now);
        return outcome;
    }

    /// <summary>Settles the reservation however the call ends. While a rotation overlaps, the former secret gets a second try.</summary>
    private async Task<Outcome<T>> Call<T>(
        CallOrder order, Route route, ReservedCall reserved, CallWork<T> work, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(settings.Timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        var (call, secrets) = (reserved.Call, new Queue<KeySecret?>(reserved.Record.Secrets(Now).DefaultIfEmpty()));
        while (true)
        {
            Attempt? attempt = null;
            try
            {
                using var line = Open(reserved.Record.Key, secrets.Dequeue());
                if (order.Permit is { } permit) await permit(call);
                var begun = clock.GetTimestamp();
                var answer = await work.Run(attempt = new(route, call, line), either.Token);
                var (took, settled) = (clock.GetElapsedTime(begun), Reservations.Answered(call, route.Price, attempt.Usage));
                order.OnSettled?.Invoke(settled);
                return new(null, answer, new(settled, await reservations.Settle(settled) ?? reserved.Payer, took));
            }
            catch (Exception e)
            {
                var refusal = cancellation.IsCancellationRequested ? ErrorReason.CallCancelled.Because()
                    : attempt?.Line.Explain(e) ?? e as CallRefusedException ?? ErrorReason.Internal.Because();
                if (refusal.Reason == ErrorReason.ProviderRefusedKey && secrets.Count > 0) continue;
                var phase = attempt is { Line.MayBeCharged: true } ? V1.AiCallPhase.InDoubt : V1.AiCallPhase.Failed;
                var ended = Reservations.Ended(call, phase, refusal.Reason.Name);
                order.OnSettled?.Invoke(ended);
                await reservations.Settle(ended);
                return cancellation.IsCancellationRequested || attempt is { HasOutput: true } ? throw refusal : new(refusal);
            }
        }
    }

    private sealed record Outcome<T>(CallRefusedException? Refusal, T? Answer = default, CallReceipt? Receipt = null);
}
