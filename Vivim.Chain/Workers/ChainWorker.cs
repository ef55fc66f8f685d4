using Akka.Actor;
using Vivim.Actors.Sharding;
using Vivim.Extensions;

namespace Vivim.Chain.Workers;

/// <summary>An entity of the chain, as a worker looks after it.</summary>
/// <param name="Region">Reaches it, wherever it runs.</param>
/// <param name="Id">Its id there.</param>
/// <param name="Name">What people call it.</param>
internal sealed record ChainEntity(IActorRef Region, string Id, string Name)
{
    /// <summary>Says why the entity keeps failing on this node. Null if it does not.</summary>
    public Func<string?> DescribeLoop { get; init; } = () => null;
}

/// <summary>
/// The worker that represents a chain entity: a pool partition, a block maker or a validator. It reports the entity's health, and restarts
/// or crashes the entity at an operator's request. The chain does not depend on this worker. Entities are hosted and kept alive without
/// workers, and stopping the worker does not affect them.
/// </summary>
/// <param name="entity">Found when it is first needed.</param>
internal sealed class ChainWorker(Func<ChainEntity> entity) : ServiceWorker
{
    /// <summary>The type of those for the pool's partitions.</summary>
    public const string Pool = "pool";

    /// <summary>The type of those for the validators' block makers.</summary>
    public const string BlockMaker = "block-maker";

    /// <summary>The type of those for validators.</summary>
    public const string Validator = "validator";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private volatile string node = "";

    /// <summary>The node that the entity last answered from. Empty while the entity does not answer.</summary>
    public override string Node => node;

    public override Management Management => Management.RestartOnly;

    /// <summary>How long the entity may take to answer; then what was sent to it may be lost.</summary>
    public TimeSpan AnswerLimit { get; init; } = TimeSpan.FromSeconds(3);

    /// <exception cref="TimeoutException">The entity has not answered.</exception>
    public override Task Initialize(CancellationToken cancellationToken) =>
        InTime("has not answered", asked => Answer(asked, null, cancellationToken));

    public override async Task<HealthResult> CheckHealth(CancellationToken cancellationToken)
    {
        var checkedOne = entity();
        if (await Check(checkedOne, cancellationToken) is { } status) return new HealthResult(Convert(status.Health), status.Message);

        // Its keeper restarts a failing entity anyway, so one more restart would not help.
        var silence = $"{NameOf(checkedOne)} did not answer within {AnswerLimit.TotalSeconds:0.##} s";
        return checkedOne.DescribeLoop() is { } loop
            ? new HealthResult(HealthStatus.Degraded, $"{loop}; {silence}")
            : new HealthResult(HealthStatus.Unhealthy, silence);
    }

    /// <exception cref="TimeoutException">The entity has not started a new incarnation.</exception>
    public override Task Renew(string by, CancellationToken cancellationToken) => InTime("has not begun anew", async renewed =>
    {
        // If the entity does not answer, its incarnation is unknown, so a later answer from any incarnation will do.
        var former = await Check(renewed, cancellationToken);
        renewed.Region.Tell(new RestartEntity(renewed.Id, by));
        await Answer(renewed, former?.Incarnation, cancellationToken);
    });

    public override Task Crash(string by, CancellationToken cancellationToken)
    {
        var crashed = entity();
        crashed.Region.Tell(new CrashEntity(crashed.Id, by));
        return Task.CompletedTask;
    }

    /// <summary>What the entity has not done before its time was over is said of it by name.</summary>
    private async Task InTime(string failure, Func<ChainEntity, Task> wait)
    {
        var asked = entity();
        try
        {
            await wait(asked);
        }
        catch (OperationCanceledException e)
        {
            var cause = asked.DescribeLoop() is { } loop ? $": {loop}" : "";
            throw new TimeoutException($"{NameOf(asked)} {failure}{cause}", e);
        }
    }

    private static HealthStatus Convert(EntityHealth health) => health switch
    {
        EntityHealth.Healthy => HealthStatus.Healthy,
        EntityHealth.Unhealthy => HealthStatus.Unhealthy,
        _ => HealthStatus.Degraded,
    };

    private static string NameOf(ChainEntity asked) => $"{asked.Name} in {asked.Region.Path.ToStringWithoutAddress()}";

    /// <summary>Waits until the entity answers from a new incarnation, or from any incarnation if the former one is unknown.</summary>
    private async Task Answer(ChainEntity asked, string? former, CancellationToken cancellationToken)
    {
        while (await Check(asked, cancellationToken) is not { } status || status.Incarnation == former)
            await Task.Delay(Pause, cancellationToken);
    }

    /// <summary>How the entity is; null where it does not answer.</summary>
    private async Task<EntityStatus?> Check(ChainEntity asked, CancellationToken cancellationToken)
    {
        try
        {
            var status = await asked.Region.Ask<EntityStatus>(new CheckEntity(asked.Id), AnswerLimit, cancellationToken);
            node = status.Node;
            return status;
        }
        catch (AskTimeoutException)
        {
            node = "";
            return null;
        }
    }
}
