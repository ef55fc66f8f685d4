using Microsoft.Extensions.Logging;
using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Loops;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Transactions;

namespace Vivim.Chain.Trust.Scores;

/// <summary>
/// Computes its node's scores: when a reader asks for newer ones, and otherwise at an interval. They depend only on the
/// state of their height, so it stores nothing, and a node that began with a snapshot gets the same.
/// While the graph exceeds its budget, the node has no scores.
/// </summary>
internal sealed class RepuCalcWorker(
    IChain chain, ScoreBoard board, TimeSpan interval, GraphBudget budget, TimeProvider clock, ILogger log) : ServiceWorker
{
    public const string TypeName = "repucalc";

    /// <summary>Anybody can ask for a round, so the worker rests three times as long as it has worked.</summary>
    private const int RestFactor = 3;

    private readonly ChainFollower follower = new(TypeName, chain, ScoreInputs.EventTypes);
    private ScoreInputs inputs = new();
    private ScoreTable? table;
    private long computedVersion;
    private volatile string status = "has not read the chain yet";

    public override Management Management => Management.Deferrable;

    public override IReadOnlyList<Loop> Loops => [new(TypeName, Step)];

    public override Task<HealthResult> CheckHealth(CancellationToken cancellationToken) =>
        Task.FromResult(board.Refusal is { } refusal
            ? new HealthResult(HealthStatus.Degraded, refusal)
            : new HealthResult(HealthStatus.Healthy, status));

    private async Task Step(LoopStep step)
    {
        try
        {
            await RunRound(step);
        }
        catch (CallRefusedException refusal) when (refusal.Reason == ErrorReason.OutOfMemory)
        {
            DropMirror();
            board.Refuse(refusal.Message);
            log.LogWarning("{Refusal}", refusal.Message);
            await step.Idle(Task.Delay(GraphBudget.RetryAfter, clock, step.Cancellation));
        }
    }

    private async Task RunRound(LoopStep step)
    {
        var cancellation = step.Cancellation;
        if (follower.NeedsCopy)
        {
            DropMirror();
            await follower.Copy(ScoreInputs.Prefixes, Copy, step);
        }

        var facts = (await chain.State.Read(TypeName, ValidatorFacts.Read, cancellation)).Value;
        if (!await follower.TryAdvance(facts.Height, Apply, cancellation)) return;

        var begun = clock.GetTimestamp();
        table = await Task.Factory.StartNew(
            () => Compute(facts), cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        computedVersion = inputs.Follows.Version;
        board.Publish(new ScoreRound(facts.Height, table));
        status =
            $"{table.Count:N0} scores from {inputs.Follows.FollowCount:N0} follows at height {facts.Height}, root {table.Root}";

        await step.Idle(Task.Delay(clock.GetElapsedTime(begun) * RestFactor, clock, cancellation));
        await step.Idle(board.WaitForDemand(interval, cancellation));
    }

    private void DropMirror()
    {
        follower.Reset();
        inputs = new ScoreInputs();
        table = null;
    }

    private void Copy(byte[] key, byte[] value)
    {
        inputs.Copy(key, value);
        RequireBudget();
    }

    private void Apply(LedgerEvent happened)
    {
        inputs.Apply(happened);
        RequireBudget();
    }

    private void RequireBudget() => budget.Require(inputs.EntryCount, inputs.Follows.FollowCount, "compute scores");

    private static bool AreEqual(IReadOnlyDictionary<Hash256, ScoreBase> left, Dictionary<Hash256, ScoreBase> right) =>
        left.Count == right.Count && left.All(entry => right.GetValueOrDefault(entry.Key) == entry.Value);

    private ScoreTable Compute(ValidatorFacts facts)
    {
        var bases = inputs.ComputeBases(facts);
        return table is not null && computedVersion == inputs.Follows.Version && AreEqual(table.Bases, bases)
            ? table
            : new ScoreTable(inputs.Follows, bases);
    }
}
