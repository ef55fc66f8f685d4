using System.Diagnostics.Metrics;
using Akka.Actor;
using Vivim.Actors.Parts;
using Vivim.Actors.Supervision;
using Vivim.Protocol;
using Vivim.Storage.Sqlite;

namespace Vivim.Gateway.Metrics;

/// <summary>The host's own metrics. They are read on demand, so they cost nothing on an unmonitored node.</summary>
internal static class NodeMetrics
{
    public static void Watch(PartContext node, SupervisionTally supervision)
    {
        var (meter, system, folder) = (node.Meter, node.System, node.Folder.FullPath);
        var cluster = Akka.Cluster.Cluster.Get(system);
        var workers = new WorkerInstruments(meter);
        system.ActorOf(Props.Create(() => new WorkerMeter(workers)), "worker-meter");
        meter.CreateObservableGauge(
            "vivim.probe.healthy",
            () => node.Health.Read().Results.Select(result => Labelled(result.Problem is null ? 1 : 0, "probe", result.Name)),
            description: "1 where a probe of this node's health finds all well, 0 where it does not");
        meter.CreateObservableGauge(
            "vivim.data.damaged", () => DataDamage.In(folder).Count, "files",
            "Files of this node that were found damaged since it started");
        meter.CreateObservableCounter(
            "vivim.supervision.events",
            () => supervision.Read().Select(tally => Labelled(tally.Count, "kind", KebabCase.Of(tally.Kind.ToString()))),
            description: "Supervision events of this node since it started, by kind");
        meter.CreateObservableGauge(
            "vivim.cluster.members",
            () => cluster.State.Members.CountBy(member => member.Status)
                .Select(status => Labelled(status.Value, "status", status.Key.ToString().ToLowerInvariant())),
            description: "Members of the cluster by status, as this node sees them");
        meter.CreateObservableGauge(
            "vivim.cluster.unreachable", () => cluster.State.Unreachable.Count, "members", "Members this node or others cannot reach");
        meter.CreateObservableGauge(
            "vivim.mailbox.depth", () => MailboxDepths.Read(system).Select(depth => Labelled(depth.Value, "actor", depth.Key)), "messages",
            "Messages in the fullest mailbox of each kind of actor on this node, what is stashed not counted");
    }

    private static Measurement<long> Labelled(long value, string label, string text) =>
        new(value, KeyValuePair.Create(label, (object?)text));
}
