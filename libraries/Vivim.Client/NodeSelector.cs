using Grpc.Core;

namespace Vivim.Client;

/// <summary>
/// Chooses the node that a client calls, and keeps it until it fails. With one address, it asks and checks nothing.
/// Safe for concurrent use: calls that fail together share one choice.
/// </summary>
/// <param name="minHeight">The height that the client's reads need.</param>
internal sealed class NodeSelector(IReadOnlyList<NodeChannel> nodes, Func<ulong> minHeight, TimeProvider time) : IDisposable
{
    private readonly NodeRouter router = new();
    private readonly Lock gate = new();
    private volatile NodeChannel current = nodes[0];
    private volatile bool hasAnswered;
    private Task<NodeChannel>? choice;
    private NodeChannel? avoided;

    /// <summary>The first status that was accepted. It fixes the chain and the cluster.</summary>
    private NodeProbe? reference;

    /// <summary>For the generated clients. Each call needs the options of a <see cref="CallAttempt"/>.</summary>
    public CallInvoker Invoker => HasSeveral ? router : current.Invoker;

    public Uri Current => current.Address;

    public bool HasSeveral => nodes.Count > 1;

    /// <summary>Whether one of several nodes has ever answered, if only that it is starting.</summary>
    public bool HasAnswered => hasAnswered;

    /// <exception cref="VivimException">NODES_DIFFER, or no node serves.</exception>
    public async ValueTask<CallAttempt> BeginAsync(CancellationToken cancellationToken)
    {
        if (!HasSeveral) return new CallAttempt(this, current, cancellationToken);
        Task<NodeChannel> pending;
        lock (gate)
        {
            if (choice is null or { IsFaulted: true }) choice = Task.Run(ChooseAsync, CancellationToken.None);
            pending = choice;
        }

        var node = await pending.WaitAsync(cancellationToken).ConfigureAwait(false);
        var attempt = new CallAttempt(this, node, cancellationToken);
        router.Add(attempt);
        return attempt;
    }

    /// <summary>Has the next attempt choose again, unless the client has already left this node.</summary>
    /// <param name="avoid">Whether to prefer another node whose status is as good.</param>
    public void Suspect(NodeChannel node, bool avoid)
    {
        lock (gate)
        {
            if (node != current || choice is not { IsCompleted: true }) return;
            choice = null;
            avoided = avoid ? node : null;
        }
    }

    public void Dispose()
    {
        foreach (var node in nodes) node.Dispose();
    }

    private async Task<NodeChannel> ChooseAsync()
    {
        // Beginning at the current node gives each of the others its turn.
        List<NodeChannel> ring = [.. nodes.SkipWhile(node => node != current).Union(nodes)];
        var probes = await NodeProbe.RunAsync(ring, IsUsable, time).ConfigureAwait(false);
        if (probes.Any(probe => probe.Status is not null || probe.Failure!.RetryAfter is not null)) hasAnswered = true;
        reference ??= RequireOneCluster(probes);

        // While the database is away no node is ready, and all of them still serve reads.
        var height = minHeight();
        var best = probes.Where(IsUsable)
            .OrderBy(probe => probe.Status!.Problems.Count > 0)
            .ThenBy(probe => probe.Node == avoided)
            .ThenBy(probe => probe.Status!.Height < height)
            .FirstOrDefault();

        // A node at capacity gives no status, but serves calls with a token.
        if (best is null && probes[0].Failure is not { IsNoRoom: true }) throw Explain(probes);
        current = best?.Node ?? current;
        return current;
    }

    private bool IsUsable(NodeProbe probe) => probe.Status is not null && probe.FindDifference(reference) is null;

    private static NodeProbe? RequireOneCluster(NodeProbe[] probes)
    {
        var first = probes.FirstOrDefault(probe => probe.Status is not null);
        return probes.Select(probe => probe.FindDifference(first)).OfType<string>().FirstOrDefault() is { } difference
            ? throw new VivimException(VivimException.NodesDiffer, $"{difference}: give only the addresses of one cluster")
            : first;
    }

    private VivimException Explain(NodeProbe[] probes)
    {
        var causes = string.Join("; ", probes.Select(probe => probe.Failure switch
        {
            null => probe.FindDifference(reference),
            { Reason: VivimException.Unreachable } => $"{probe.Node.Address.OriginalString} does not answer",
            var failure => $"{probe.Node.Address.OriginalString}: {failure.Message}",
        }));
        return probes.All(probe => probe.Failure is null)
            ? new VivimException(VivimException.NodesDiffer, "the nodes now have another chain or database: connect again")
            : VivimException.ForNoNode($"no node serves: {causes}");
    }
}
