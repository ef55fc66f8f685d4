using Vivim.Actors.Parts;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.ToolServers;

/// <summary>Shows the tool servers' trouble in the node's metrics and health. Those are public, so they name no server.</summary>
internal static class ServerMeter
{
    public static void Watch(PartContext node, ServerWatch watch)
    {
        node.Meter.CreateObservableGauge(
            "vivim.ai.tool.servers.failing", CountFailing, description: "Tool servers that keep failing to answer this node");
        node.Meter.CreateObservableGauge(
            "vivim.ai.tools.changed",
            CountChanged,
            description: "Approved tools that are not used, because their server shows something else");
        node.Health.AddWarning(() => CountFailing() > 0 ? "a tool server does not answer; see: vivim ai servers list" : null);
        node.Health.AddWarning(
            () => CountChanged() > 0 ? "a server's tool has changed since its approval; see: vivim ai servers list" : null);

        long CountFailing() => watch.Servers.Values.Count(server => server.Outage.Problem is not null);

        long CountChanged() => watch.Servers.Values.SelectMany(server => server.ListTools())
            .Count(tool => tool.State is ServerToolState.Changed or ServerToolState.Gone);
    }
}
