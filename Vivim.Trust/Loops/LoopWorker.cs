using Vivim.Actors.Workers;
using Vivim.Chain.Queries;

namespace Vivim.Trust.Loops;

/// <summary>
/// A worker that repeats one step while it runs. It waits out transient failures, and restarts on any other.
/// </summary>
internal abstract class LoopWorker(TimeProvider clock) : ServiceWorker, IDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource stopping = new();
    private Task running = Task.CompletedTask;
    private volatile WorkerHealth health = new(HealthStatus.Healthy, "has not read the chain yet");

    protected TimeProvider Clock => clock;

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

    public override Task<WorkerHealth> CheckHealth(CancellationToken cancellationToken) => Task.FromResult(health);

    public void Dispose() => stopping.Dispose();

    /// <summary>Does some work, and then waits until there may be more.</summary>
    protected abstract Task Step(CancellationToken cancellation);

    protected void Report(HealthStatus status, string message) => health = new WorkerHealth(status, message);

    private async Task Run(CancellationToken cancellation)
    {
        try
        {
            while (true) await StepOrPause(cancellation);
        }
        catch (Exception e)
        {
            if (!cancellation.IsCancellationRequested) Break(e);
        }
    }

    private async Task StepOrPause(CancellationToken cancellation)
    {
        try
        {
            await Step(cancellation);
        }
        catch (Exception e) when (ValidatorSender.IsTransient(e))
        {
            await Task.Delay(RetryPause, clock, cancellation);
        }
    }
}
