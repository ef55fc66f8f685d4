using Vivim.Extensions;
using AgentPermission = Vivim.Protocol.V1.AgentPermission;

namespace Vivim.Social.Projections;

/// <summary>Keeps one projection of its node up to date. After a failure, the next incarnation goes on from the stored position.</summary>
internal sealed class ProjectionWorker(IProjection projection) : ServiceWorker
{
    /// <summary>Its one job: throws the projection away, which the worker then builds again.</summary>
    public const string Rebuild = "rebuild";

    public override IReadOnlyList<Job> Jobs { get; } = [new(Rebuild, IsIdempotent: true) { Permission = AgentPermission.WithApproval }];

    public override IReadOnlyList<Loop> Loops => [new(projection.Name, projection.Advance)];

    public override async Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken)
    {
        await projection.Discard(cancellationToken);
        return "the projection is being built again; the worker's health tells when it is done";
    }

    public override Task<HealthResult> CheckHealth(CancellationToken cancellationToken) => projection.Report(cancellationToken);
}
