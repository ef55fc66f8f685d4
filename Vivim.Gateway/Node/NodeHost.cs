using Microsoft.Extensions.Diagnostics.HealthChecks;
using Vivim.Actors.Health;
using Vivim.Actors.Logging;
using Vivim.Actors.Parts;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Health;

namespace Vivim.Gateway.Node;

/// <summary>Ties a node to the lifetime of the process, and answers readiness checks.</summary>
internal sealed class NodeHost : IReadiness, IHealthCheck, IAsyncDisposable
{
    private readonly IHostApplicationLifetime lifetime;
    private volatile string? fault;

    public NodeHost(
        NodeSettings settings,
        IReadOnlyList<INodePart> parts,
        TimeProvider clock,
        ILoggerFactory loggers,
        LogBook log,
        IHostApplicationLifetime lifetime)
    {
        this.lifetime = lifetime;
        Node = new RunningNode(settings, parts, clock, loggers, log, End, lifetime.ApplicationStopping);
    }

    public RunningNode Node { get; }

    /// <summary>Why the node stopped by itself; null when it did not.</summary>
    public string? Fault => fault;

    public bool IsReady => !IsStopping && Node.Health.WaitingFor is null;

    public ProbeReport Health => IsStopping ? ProbeReport.Of("stop", "the node is stopping") : Node.Health.Read();

    /// <summary>Whether a load balancer should use this node: it is ready, or it has been and no member is now.</summary>
    public bool ShouldServe => IsReady && (Health.IsHealthy || Node.Members.IsNeeded);

    private bool IsStopping => lifetime.ApplicationStopping.IsCancellationRequested;

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var health = Health;
        var warnings = health.Warnings.Select(warning => $"warning: {warning}");
        return Task.FromResult(health.IsHealthy
            ? HealthCheckResult.Healthy(string.Join('\n', warnings.Prepend("ready")))
            : HealthCheckResult.Unhealthy(string.Join('\n', health.Problems.Concat(warnings))));
    }

    public ValueTask DisposeAsync() => Node.DisposeAsync();

    private void End(string? reason)
    {
        fault ??= reason;
        lifetime.StopApplication();
    }
}
