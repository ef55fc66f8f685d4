using Vivim.Actors.Loops;
using Vivim.Actors.Workers;
using Vivim.Chain.Queries;
using Vivim.Protocol;
using Vivim.Trust.Loops;

namespace Vivim.Trust.Scores;

/// <summary>
/// Computes its node's scores: when a reader asks for newer ones, and otherwise at an interval. They depend only on the
/// state of their height, so it stores nothing, and a node that began with a snapshot gets the same.
/// </summary>
internal sealed class RepuCalcWorker(IChain chain, ScoreBoard board, TimeSpan interval, TimeProvider clock)
    : ServiceWorker
{
    public const string TypeName = "repucalc";

    /// <summary>Anybody can ask for a round, so the worker rests three times as long as it has worked.</summary>
    private const int RestFactor = 3;

    private readonly ChainFollower follower = new(TypeName, chain, ScoreInputs.EventTypes);
    private ScoreInputs inputs = new();
    private ScoreTable? table;
    private long computedVersion;
    private volatile string status = "has not read the chain yet";

    public override IReadOnlyList<Loop> Loops => [new(TypeName, Step)];

    public override Task<WorkerHealth> CheckHealth(CancellationToken cancellationToken) =>
        Task.FromResult(new WorkerHealth(HealthStatus.Healthy, status));

    private async Task Step(LoopStep step)
    {
        var cancellation = step.Cancellation;
        if (follower.NeedsCopy)
        {
            inputs = new ScoreInputs();
            table = null;
            await follower.Copy(ScoreInputs.Prefixes, inputs.Copy, step);
        }

        var facts = (await chain.State.Read(TypeName, ValidatorFacts.Read, cancellation)).Value;
        if (!await follower.TryAdvance(facts.Height, inputs.Apply, cancellation)) return;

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
