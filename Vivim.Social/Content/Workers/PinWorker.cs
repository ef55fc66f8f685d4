using System.Data.Common;
using Vivim.Extensions;
using AgentPermission = Vivim.Protocol.V1.AgentPermission;

namespace Vivim.Social.Content.Workers;

/// <summary>What the social part gives the <see cref="PinWorker"/>.</summary>
/// <param name="ReleaseFiles">Unpins the files of deleted posts.</param>
internal sealed record PinUpkeep(ContentStores Stores, Func<LoopStep, Task> ReleaseFiles);

/// <summary>Looks after the cluster's table of pins and reservations. A cluster has one such worker.</summary>
internal sealed class PinWorker(PinUpkeep upkeep) : ServiceWorker
{
    /// <summary>The name of its type.</summary>
    public const string TypeName = "pinmanager";

    /// <summary>Its one job: deletes expired reservations, and reports the totals.</summary>
    public const string Expire = "expire";

    private readonly ContentStores stores = upkeep.Stores;

    public override IReadOnlyList<Job> Jobs { get; } = [new(Expire, IsIdempotent: true) { Permission = AgentPermission.WithApproval }];

    public override IReadOnlyList<Schedule> Schedules => [stores.Settings.ExpireSchedule];

    public override IReadOnlyList<Loop> Loops => [new(TypeName, upkeep.ReleaseFiles)];

    public override async Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken)
    {
        var (expired, total) = await stores.Claims(claims => (claims.DropExpired(), claims.Total()), cancellationToken);
        return $"deleted {expired} expired reservations; {total.Pins} pins hold {total.Bytes} bytes";
    }

    public override async Task<HealthResult> CheckHealth(CancellationToken cancellationToken)
    {
        try
        {
            await stores.Claims(claims => claims.Wanted(null, 1), cancellationToken);
            return new HealthResult(HealthStatus.Healthy, "the pins can be read");
        }
        catch (DbException e)
        {
            return new HealthResult(HealthStatus.Unhealthy, $"the pins cannot be read: {e.Message}");
        }
    }
}
