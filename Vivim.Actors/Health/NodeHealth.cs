using Akka.Actor;
using Microsoft.Extensions.Logging;

namespace Vivim.Actors.Health;

/// <summary>
/// How the node is, for all who want to know: readiness, gRPC health, status, figures. Each probe is asked every two seconds, one question
/// of it at a time, on its own: one that hangs delays no other. To read costs nothing but reading. Thread-safe.
/// </summary>
public sealed class NodeHealth(TimeProvider clock, ILogger log) : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a question waits. One that cannot be given up, as to a disk that hangs, leaves its last answer to grow old.
    /// </summary>
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(8);

    /// <summary>The longest that a probe takes from one answer to the next, and a little more.</summary>
    private static readonly TimeSpan Lifetime = AnswerLimit + (2 * Interval);

    private readonly Lock gate = new();
    private readonly HealthBook book = new(Lifetime);
    private readonly List<Task> watching = [];
    private readonly CancellationTokenSource stopping = new();
    private readonly long begun = clock.GetTimestamp();
    private volatile string? waitingFor = "the node is starting";

    /// <summary>What the node waits for before it serves, in a sentence; null when it serves.</summary>
    public string? WaitingFor
    {
        get => waitingFor;
        set => waitingFor = value;
    }

    /// <summary>Asks these too from now on.</summary>
    /// <returns>Done when each has answered once, or failed to.</returns>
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

    /// <summary>The last answers.</summary>
    public ProbeReport Read()
    {
        var waiting = waitingFor;
        lock (gate)
        {
            var report = book.Read(clock.GetElapsedTime(begun));
            return waiting is null ? report : new ProbeReport([new ProbeResult("start", waiting), .. report.Results]);
        }
    }

    /// <summary>Asks nothing more.</summary>
    public async ValueTask DisposeAsync()
    {
        await stopping.CancelAsync();
        // A question that cannot be given up must not hold up the stop.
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
            // The node stops, and with it what was asked.
            answered.TrySetResult();
        }
    }

    /// <returns>The problem for everybody, and what the log alone is told of it: it may name paths and addresses.</returns>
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
