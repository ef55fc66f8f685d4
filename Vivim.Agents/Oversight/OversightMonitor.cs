using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Vivim.Agents.Runtime;

namespace Vivim.Agents.Oversight;

/// <summary>Tells the operators what needs them, through every node's metrics and log.</summary>
internal sealed class OversightMonitor
{
    private readonly AgentRuntime runtime;
    private volatile bool isStopped;
    private volatile int waiting;

    public OversightMonitor(AgentRuntime runtime, Meter meter)
    {
        this.runtime = runtime;
        meter.CreateObservableGauge(
            "vivim.agents.emergency.stop", () => isStopped ? 1 : 0, description: "1 during an emergency stop");
        meter.CreateObservableGauge(
            "vivim.agents.decisions.waiting", () => waiting, description: "Decisions that wait for a person");
    }

    public async Task Refresh(CancellationToken cancellation)
    {
        var stop = await runtime.Store.Read(tables => tables.Agents.ReadStop(), cancellation);
        if (stop.Stopped && !isStopped)
        {
            runtime.Log.LogWarning(
                "EMERGENCY STOP by {Operator}: no agent works before `vivim agents resume`. Reason: {Reason}",
                stop.By.Length > 0 ? stop.By : "the node",
                stop.Reason.Length > 0 ? stop.Reason : "none given");
        }

        isStopped = stop.Stopped;
        waiting = (int)await runtime.Store.Read(tables => tables.Decisions.CountWaiting().Values.Sum(), cancellation);
    }
}
