using Microsoft.Extensions.Logging;
using Vivim.Agents.Ai.Settings;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Calls;

/// <summary>Chooses one call's next route: each in turn, and then again those whose failure may pass.</summary>
internal sealed class Fallback(IReadOnlyList<Route> routes, AiSettings settings, AiMeter meter, ILogger log)
{
    private readonly List<string> passedOver = [];
    private readonly List<(Route Route, CallRefusedException Refusal)> failed = [];
    private Queue<Route> waiting = new(routes);
    private int round = 1;

    /// <summary>The keys that have failed so far, with their reasons.</summary>
    public string PassedOver => string.Join(", ", passedOver);

    public void Fail(Route route, CallRefusedException refusal) => failed.Add((route, refusal));

    /// <exception cref="CallRefusedException">
    /// No route is left. The reason is that of the last one that fits the request.
    /// </exception>
    public async ValueTask<Route> Next(TimeProvider clock, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        if (waiting.Count > 0)
        {
            if (failed.Count > 0) PassOverLast();
            return waiting.Dequeue();
        }

        var again = failed.FindAll(
            one => one.Refusal.RetryAfter <= settings.LongestPause && IsWorthRepeating(one.Refusal));
        if (again.Count == 0 || round == settings.Rounds)
            throw failed.FindLast(one => one.Refusal.Reason != ErrorReason.InvalidArgument).Refusal ?? failed[0].Refusal;
        PassOverLast();

        // Jitter keeps the calls that have failed together from returning together.
        var pause = again.Min(one => one.Refusal.RetryAfter!.Value) * (round + Random.Shared.NextDouble()) / round;
        await Task.Delay(pause, clock, cancellation);
        round++;
        failed.Clear();
        waiting = new(again.Select(one => one.Route));
        return waiting.Dequeue();
    }

    /// <summary>An attempt in doubt may have been charged, so the call does not buy it again from the same key.</summary>
    private static bool IsWorthRepeating(CallRefusedException refusal) =>
        refusal.Reason == ErrorReason.ProviderUnavailable || refusal.Reason == ErrorReason.ProviderRateLimited;

    /// <summary>The log gets no message that may quote a prompt.</summary>
    private void PassOverLast()
    {
        var (route, refusal) = failed[^1];
        passedOver.Add($"{route.Key.Name}: {refusal.Reason.Name}");
        meter.Count(refusal.Reason);
        var cause = refusal.Reason.Code == Grpc.Core.StatusCode.InvalidArgument ? refusal.Reason.Remedy : refusal.Message;
        log.LogInformation("a call falls back from {Fallback}, {Cause}", passedOver[^1], cause);
    }
}
