using Vivim.Actors.Tasks;
using Vivim.Actors.Workers;
using Vivim.Protocol.Errors;

namespace Vivim.Social.Projections;

/// <summary>Keeps one projection of its node up to date. After a failure, the next incarnation goes on from the stored position.</summary>
internal sealed class ProjectionWorker(IProjection projection) : ServiceWorker, IDisposable
{
    /// <summary>Its one job: throws the projection away, which the worker then builds again.</summary>
    public const string Rebuild = "rebuild";

    private readonly CancellationTokenSource stopping = new();
    private Task running = Task.CompletedTask;

    public override IReadOnlyList<Job> Jobs { get; } = [new(Rebuild, IsIdempotent: true)];

    public override Task Start(CancellationToken cancellationToken)
    {
        running = Run(stopping.Token);
        return Task.CompletedTask;
    }

    public override async Task Stop(CancellationToken cancellationToken)
    {
        await stopping.CancelAsync();
        await running.WaitAsync(cancellationToken);
    }

    public override async Task<string> Execute(TaskAttempt attempt, CancellationToken cancellationToken)
    {
        await projection.Discard(cancellationToken);
        return "the projection is being built again; the worker's health tells when it is done";
    }

    public override Task<WorkerHealth> CheckHealth(CancellationToken cancellationToken) => projection.Report(cancellationToken);

    public void Dispose() => stopping.Dispose();

    private async Task Run(CancellationToken cancellation)
    {
        try
        {
            while (!cancellation.IsCancellationRequested) await projection.Advance(cancellation);
        }
        catch (Exception e)
        {
            var isStopping = cancellation.IsCancellationRequested || (e as CallRefusedException)?.Reason == ErrorReason.NotReady;
            if (!isStopping) Break(e);
        }
    }
}
