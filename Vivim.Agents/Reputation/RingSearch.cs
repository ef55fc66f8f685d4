using Microsoft.Extensions.Logging;
using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Scores;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Reputation;

/// <summary>Analyzes the follows on demand, and again only after a change. Callers share one analysis. Thread-safe.</summary>
internal sealed class RingSearch(
    IChain chain, GraphBudget budget, TimeProvider clock, ILogger log, CancellationToken stopping)
{
    /// <summary>A larger graph changes while it is analyzed, so every caller would start the next analysis.</summary>
    private const int MaxAlwaysFreshFollows = 1_000_000;

    /// <summary>The analysis of such a graph is reused for so many times its duration.</summary>
    private const int ReuseFactor = 20;

    /// <summary>A slower analysis may outlast its caller, who must then find the result on asking again.</summary>
    private static readonly TimeSpan MaxAlwaysFreshDuration = TimeSpan.FromSeconds(10);

    private readonly Lock gate = new();
    private Task<Outcome>? latest;

    /// <summary>Returns a current analysis, or a recent one of a large graph. Making one goes on if the caller leaves.</summary>
    /// <param name="height">The state's height when the caller asked.</param>
    /// <exception cref="CallRefusedException">OUT_OF_MEMORY: the graph is too large.</exception>
    public async Task<ReputationAnalysis> GetAnalysis(
        ulong height, IReadOnlyDictionary<Did, TrustBasis> seeds, CancellationToken cancellation)
    {
        var known = StartUnlessRunning(outdated: null, seeds);
        var outcome = await known.WaitAsync(cancellation);
        if (clock.GetElapsedTime(outcome.Ended) >= outcome.Lifetime && !await IsCurrent(outcome.Analysis))
        {
            outcome = await StartUnlessRunning(outdated: known, seeds).WaitAsync(cancellation);
        }

        return outcome.Analysis ?? throw ErrorReason.OutOfMemory.Because(outcome.Refusal, retryAfter: GraphBudget.RetryAfter);

        async Task<bool> IsCurrent(ReputationAnalysis? analysis) => analysis is not null && analysis.HasSeeds(seeds)
            && (analysis.Height >= height || await FollowSnapshot.IsCurrent(analysis.Height, chain, cancellation));
    }

    private Task<Outcome> StartUnlessRunning(Task<Outcome>? outdated, IReadOnlyDictionary<Did, TrustBasis> seeds)
    {
        lock (gate)
        {
            if (latest is null or { IsFaulted: true } or { IsCanceled: true } || latest == outdated) latest = Analyze(seeds);
            return latest;
        }
    }

    private async Task<Outcome> Analyze(IReadOnlyDictionary<Did, TrustBasis> seeds)
    {
        var begun = clock.GetTimestamp();
        try
        {
            var snapshot = await FollowSnapshot.Read(chain, budget, stopping);
            var isLarge = snapshot.FollowCount > MaxAlwaysFreshFollows;
            var analysis = await Task.Factory.StartNew(
                () => new ReputationAnalysis(snapshot, seeds),
                stopping,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default);
            var duration = clock.GetElapsedTime(begun);
            var lifetime = isLarge || duration > MaxAlwaysFreshDuration ? duration * ReuseFactor : TimeSpan.Zero;
            return new Outcome(analysis, Refusal: null, clock.GetTimestamp(), lifetime);
        }
        catch (CallRefusedException refusal) when (refusal.Reason == ErrorReason.OutOfMemory)
        {
            log.LogWarning("{Refusal}", refusal.Message);
            return new Outcome(Analysis: null, refusal.Message, clock.GetTimestamp(), GraphBudget.RetryAfter);
        }
    }

    /// <summary>An analysis, or why there is none.</summary>
    /// <param name="Ended">A timestamp.</param>
    /// <param name="Lifetime">How long it stands whatever changes.</param>
    private sealed record Outcome(ReputationAnalysis? Analysis, string? Refusal, long Ended, TimeSpan Lifetime);
}
