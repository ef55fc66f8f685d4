using Akka.Actor;
using Microsoft.Extensions.Logging;

namespace Vivim.Actors.Health;

/// <summary>
/// Tracks the node's health for readiness, gRPC health, status and metrics. Each probe runs every two seconds and never overlaps itself.
/// Probes run independently, so a hanging probe delays no other. Reading the results runs no probe. Thread-safe.
/// </summary>
public sealed class NodeHealth(TimeProvider clock, ILogger log) : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>The timeout of a probe. If a probe cannot be cancelled, as on a hanging disk, its last answer expires instead.</summary>
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(8);

    /// <summary>Slightly more than the longest time between two answers of a probe.</summary>
    private static readonly TimeSpan Lifetime = AnswerLimit + (2 * Interval);

    private readonly Lock gate = new();
    private readonly HealthBook book = new(Lifetime);
    private readonly List<Task> watching = [];
    private readonly List<Func<string?>> warningSources = [];
    private readonly CancellationTokenSource stopping = new();
    private readonly long begun = clock.GetTimestamp();
    private volatile string? waitingFor = "the node is starting";
    private volatile string? warning;

    /// <summary>A sentence that says what the node is waiting for, or null once the node serves.</summary>
    public string? WaitingFor
    {
        get => waitingFor;
        set => waitingFor = value;
    }

    /// <summary>A public sentence about what the operator must do soon, or null. It does not affect readiness.</summary>
    public string? Warning
    {
        get => warning;
        set => warning = value;
    }

    /// <summary>Lists public sentences about work that keeps failing. They do not affect readiness.</summary>
    public Func<IEnumerable<string>> ListOutages { get; set; } = () => [];

    /// <summary>Adds the source of a further <see cref="Warning"/>. It must not block.</summary>
    public void AddWarning(Func<string?> source)
    {
        lock (gate) warningSources.Add(source);
    }

    /// <summary>Starts running these probes too.</summary>
    /// <returns>A task that completes when each probe has answered or failed once.</returns>
    public Task Watch(params IReadOnlyList<Probe> probes)
    {
        var first = new List<Task>();
        lock (gate)
        {
            foreach (var probe in probes)
            {
                book.Add(probe);
                var answered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                first.Add(answered.Task);
                watching.Add(Task.Run(() => Watch(probe, answered)));
            }
        }

        return Task.WhenAll(first);
    }

    /// <summary>Returns the latest results.</summary>
    public ProbeReport Read()
    {
        var waiting = waitingFor;
        lock (gate)
        {
            var report = book.Read(clock.GetElapsedTime(begun));
            if (waiting is not null) report = new ProbeReport([new ProbeResult("start", waiting), .. report.Results]);
            var warnings = warningSources.Select(source => source()).Prepend(warning).OfType<string>();
            return report with { Warnings = [.. warnings, .. ListOutages()] };
        }
    }

    /// <summary>Stops all probes.</summary>
    public async ValueTask DisposeAsync()
    {
        await stopping.CancelAsync();
        // A probe that cannot be cancelled must not delay the shutdown.
        await Task.WhenAny(Task.WhenAll(watching), Task.Delay(Interval, CancellationToken.None));
    }

    private async Task Watch(Probe probe, TaskCompletionSource answered)
    {
        try
        {
            while (true)
            {
                var (problem, detail) = await Ask(probe);
                bool hasTurned;
                lock (gate) hasTurned = book.Answer(probe, problem, clock.GetElapsedTime(begun));
                answered.TrySetResult();
                if (hasTurned && problem is null) log.LogInformation("the probe {Probe} finds all well again", probe.Name);
                else if (hasTurned) log.LogWarning("not ready, by the probe {Probe}: {Problem}{Detail}", probe.Name, problem, detail);
                await Task.Delay(Interval, clock, stopping.Token);
            }
        }
        catch (Exception) when (stopping.IsCancellationRequested)
        {
            // The node is stopping, and so is the probed component.
            answered.TrySetResult();
        }
    }

    /// <returns>
    /// The public description of the problem, and details that go only to the log because they may contain paths and addresses.
    /// </returns>
    private async Task<(string? Problem, string Detail)> Ask(Probe probe)
    {
        using var limit = new CancellationTokenSource(AnswerLimit, clock);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, stopping.Token);
        try
        {
            return (await probe.Ask(end.Token), "");
        }
        catch (Exception e) when (e is OperationCanceledException or AskTimeoutException && !stopping.IsCancellationRequested)
        {
            return ($"{probe.Trouble}: no answer within {AnswerLimit.TotalSeconds:N0} s", "");
        }
        catch (Exception e) when (!stopping.IsCancellationRequested)
        {
            return (probe.Trouble, $": {e.Message.ReplaceLineEndings(" ")}");
        }
    }
}
