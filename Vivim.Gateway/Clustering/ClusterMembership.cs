using System.Data.Common;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;

namespace Vivim.Gateway.Clustering;

/// <summary>How a node becomes a member of its operator's cluster.</summary>
internal static class ClusterMembership
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(10);

    /// <summary>Refuses settings of which half say that the node is one of a cluster: it would run the whole network by itself.</summary>
    /// <exception cref="StartException">There is no name, but an address or other nodes.</exception>
    public static void RequireWhole(ClusterSettings settings)
    {
        if (!settings.IsAlone) return;
        var stray = settings.SeedNodes.Count > 0
            ? "seed-nodes"
            : settings.Address.Port > 0 ? "port" : settings.Tls is not null ? "tls" : null;
        if (stray is not null)
            throw new StartException(
                $"vivim.cluster.{stray} is set, but vivim.cluster.name is not: "
                + "name the node for a cluster; without a name it is on its own and opens no remoting port");
    }

    /// <summary>Tries the remoting port, because Akka.NET would report a port that it cannot bind with several stack traces.</summary>
    /// <exception cref="StartException">The port is taken, or the address is not one of this machine's.</exception>
    public static void RequirePort(ClusterSettings settings)
    {
        if (settings.IsAlone) return;
        try
        {
            var address = IPAddress.TryParse(settings.BindHost, out var given) ? given : Dns.GetHostAddresses(settings.BindHost)[0];
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, settings.Address.Port));
        }
        catch (SocketException e)
        {
            throw new StartException(
                $"the remoting port {settings.BindHost}:{settings.Address.Port} cannot be bound: {e.Message}; "
                + "check vivim.cluster.port, vivim.cluster.host and vivim.cluster.bind-host");
        }
    }

    /// <summary>Joins, and returns when the node is up. While the node waits, it logs what it waits for.</summary>
    /// <param name="registry">Null for a node on its own, which joins itself.</param>
    /// <returns>Whether this node has founded the cluster.</returns>
    /// <exception cref="StartException">No node let it in within the join timeout.</exception>
    public static async Task<bool> Join(
        ActorSystem system, ClusterSettings settings, NodeRegistry? registry, ILogger log, CancellationToken cancellation)
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        // Akka.NET's own JoinAsync reports a cancellation as a failure to join.
        var up = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        cluster.RegisterOnMemberUp(() => up.TrySetResult());
        if (registry is null)
        {
            cluster.Join(cluster.SelfAddress);
            await up.Task.WaitAsync(cancellation);
            return true;
        }

        // Only the first seed node founds a cluster. It must not while there is one, however slowly that answers.
        var isFirstSeed = settings.SeedNodes[0] == settings.Address;
        var others = await (isFirstSeed ? registry.TryFound(cancellation) : registry.OthersUp(cancellation));
        var seeds = others.Count == 0 ? settings.SeedNodes : others.Union(settings.SeedNodes).Except([settings.Address]);
        cluster.JoinSeedNodes(seeds.Select(seed => cluster.SelfAddress.WithHost(seed.Host).WithPort(seed.Port)));
        for (var left = settings.JoinTimeout; !await IsDone(up.Task, left < ReportInterval ? left : ReportInterval, cancellation);)
        {
            left -= ReportInterval;
            var obstacle = await Obstacle(settings, registry, cancellation);
            if (left <= TimeSpan.Zero)
                throw new StartException(
                    $"this node has not joined its cluster within {settings.JoinTimeout.TotalSeconds:N0} s: {obstacle}");
            log.LogWarning("this node has not joined its cluster yet: {Obstacle}", obstacle);
        }

        await registry.MarkUp(cancellation);
        return isFirstSeed && others.Count == 0;
    }

    private static async Task<bool> IsDone(Task task, TimeSpan within, CancellationToken cancellation)
    {
        await task.WaitAsync(within, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
        return task.IsCompleted;
    }

    private static async Task<string> Obstacle(ClusterSettings settings, NodeRegistry registry, CancellationToken cancellation)
    {
        try
        {
            return Obstacle(settings, await registry.OthersUp(cancellation));
        }
        catch (DbException e)
        {
            return $"the database does not answer: {e.Message}";
        }
    }

    /// <param name="othersUp">The members that the database knows. They tell a missing cluster from one that refuses this node.</param>
    private static string Obstacle(ClusterSettings settings, IReadOnlyList<HostPort> othersUp) =>
        othersUp.Count > 0
            ? $"the cluster is up at {string.Join(", ", othersUp)}, but has not let it in; check that the nodes reach each other, "
                + "and that all have the same certificate authority and vivim.cluster.insecure-bind"
        : settings.SeedNodes[0] == settings.Address
            ? "no other node is up, and this node has not formed a cluster; start it again"
        : $"no node is up, and only the first seed node, {settings.SeedNodes[0]}, forms a cluster; "
            + "start that node, or if it is lost, put another node first in vivim.cluster.seed-nodes";
}
