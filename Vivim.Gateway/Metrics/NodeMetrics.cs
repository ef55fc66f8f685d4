using System.Diagnostics.Metrics;
using Akka.Actor;
using Vivim.Actors.Parts;
using Vivim.Actors.Supervision;
using Vivim.Extensions;
using Vivim.Gateway.Clustering;
using Vivim.Protocol;
using Vivim.Storage.Sqlite;

namespace Vivim.Gateway.Metrics;

/// <summary>The host's own metrics. They are read on demand, so they cost nothing on an unmonitored node.</summary>
internal static class NodeMetrics
{
    /// <summary>Adds the metrics that need nothing started, so that a node reports them however early it gets stuck.</summary>
    public static void WatchProcess(PartContext node)
    {
        var meter = node.Meter;
        node.Meters.Export(meter);
        meter.CreateObservableGauge(
            "vivim.build.info",
            () => Labelled(1, "version", ProgramVersion.Full),
            description: "Always 1, with the program's `version`");
        meter.CreateObservableGauge(
            "vivim.ready", () => node.Health.Read().IsHealthy && !node.Stopping.IsCancellationRequested ? 1 : 0,
            description: "1 while /readyz answers 200, otherwise 0");
        meter.CreateObservableGauge(
            "vivim.probe.healthy",
            () => node.Health.Read().Results.Select(result => Labelled(result.Problem is null ? 1 : 0, "probe", result.Name)),
            description: "1 if a `probe` of this node's health is healthy, otherwise 0. The probe stores says "
                + "whether the database is up");
    }

    /// <summary>Adds the time that is left for the certificate which the node shows to the others.</summary>
    public static void WatchCertificate(PartContext node, DateTimeOffset expiry) => node.Meter.CreateObservableGauge(
        "vivim.certificate.remaining",
        () => (expiry - node.Clock.GetUtcNow()).TotalSeconds,
        "s",
        "Time until this node's certificate or its authority expires. Absent without TLS");

    /// <summary>Adds the metrics of the data folder, the actors and the cluster.</summary>
    public static void Watch(PartContext node, SupervisionTally supervision, ClusterNodes nodes)
    {
        var (meter, system, folder) = (node.Meter, node.System, node.Folder.FullPath);
        var cluster = Akka.Cluster.Cluster.Get(system);
        var workers = new WorkerInstruments(meter);
        system.ActorOf(Props.Create(() => new WorkerMeter(workers)), "worker-meter");
        node.StartLoop(Loop.Tick(TimeSpan.FromSeconds(30), "outage-expiry", _ => node.Meters.EndUnusedOutages()));
        meter.CreateObservableGauge(
            "vivim.disk.free", () => new DriveInfo(folder).AvailableFreeSpace, "By", "Free bytes on the disk of the data folder");
        meter.CreateObservableGauge(
            "vivim.data.damaged", () => DataDamage.In(folder).Count, "files",
            "Files of this node that were found damaged since it started");
        meter.CreateObservableCounter(
            "vivim.supervision.events",
            () => supervision.Read().Select(tally => Labelled(tally.Count, "kind", KebabCase.Of(tally.Kind.ToString()))),
            description: "Events of the node's actors, shards and members since it started, by `kind`");
        meter.CreateObservableGauge(
            "vivim.cluster.members",
            () => cluster.State.Members.CountBy(member => member.Status)
                .Select(status => Labelled(status.Value, "status", status.Key.ToString().ToLowerInvariant())),
            description: "Members of the cluster as this node sees them, by `status`");
        meter.CreateObservableGauge(
            "vivim.cluster.member.up",
            () => nodes.Expected().Select(expected => Labelled(expected.IsUp ? 1 : 0, "member", expected.Name)),
            description: "For each `member` that the cluster expects: 1 if this node sees it up and reachable, "
                + "otherwise 0");
        meter.CreateObservableGauge(
            "vivim.cluster.unreachable",
            () => cluster.State.Unreachable.Count,
            "members",
            "Members that this node or another cannot reach");
        meter.CreateObservableGauge(
            "vivim.mailbox.depth",
            () => MailboxDepths.Read(system).Select(depth => Labelled(depth.Value, "actor", depth.Key)),
            "messages",
            "Messages in the fullest mailbox of each kind of `actor`, such as ledger or pool. A shard region "
                + "counts with its entities, and stashed messages do not count");
    }

    private static Measurement<long> Labelled(long value, string label, string text) =>
        new(value, KeyValuePair.Create(label, (object?)text));
}
