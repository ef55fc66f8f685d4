using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Loops;
using Vivim.Actors.Peers;
using Vivim.Extensions;
using Vivim.Protocol.Peers;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Operators;

/// <summary>
/// Connects to the operators that this node's people need. It is the shell of a <see cref="DemandCore"/>. Thread-safe.
/// </summary>
/// <param name="dialer">Null if the node has no transport of its own.</param>
internal sealed class OperatorDialer(
    OperatorLinks links, PeerCalls calls, HomeKey home, IPeerDialer? dialer, TimeProvider clock)
{
    /// <summary>The change that a member announces while it has a transport.</summary>
    public const string TransportTopic = "transport";

    /// <summary>How long a caller waits for a link. The search goes on without it.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>A little shorter than a lookup's connections last.</summary>
    private static readonly TimeSpan ExploreInterval = TimeSpan.FromSeconds(25);

    private readonly Lock gate = new();
    private readonly DemandCore core = new();
    private readonly LoopSignal needed = new();
    private readonly long begun = clock.GetTimestamp();
    private TaskCompletionSource? exploration;
    private TimeSpan exploredAt;

    /// <summary>Whether other nodes of this cluster may have a connection that this node lacks.</summary>
    public required bool HasMembers { get; init; }

    public required ILogger Log { get; init; }

    /// <summary>Whether another member has said that it talks to other operators.</summary>
    public bool HasMemberWithTransport { get; set; }

    /// <summary>Whether this node may dial operators.</summary>
    public bool IsEnabled => dialer is { Obstacle: null };

    /// <summary>Null if the node has no transport of its own.</summary>
    public Loop? Loop => dialer is null ? null : new Loop("operator-links", step => Maintain(dialer, step));

    private TimeSpan Now => clock.GetElapsedTime(begun);

    /// <summary>Has another operator dialled, or its link held, and does not wait.</summary>
    /// <returns>False if no dial can follow.</returns>
    public bool Demand(string @operator, DemandPriority priority)
    {
        if (dialer is null || OperatorSearch.FindKey(@operator) is null) return false;
        lock (gate) core.Use(@operator, priority, Now);
        if (!links.IsLinked(@operator)) needed.Set();
        return IsEnabled;
    }

    /// <summary>As an urgent <see cref="Demand"/>, but without the pause that follows a failed search.</summary>
    public void SearchNow(string @operator)
    {
        lock (gate) core.EndPause(@operator, Now);
        Demand(@operator, DemandPriority.Urgent);
    }

    /// <summary>
    /// Why this node cannot search for an operator, or why its last search has failed. Null if neither holds.
    /// </summary>
    public string? FindProblem(string @operator)
    {
        if (dialer is null) return "this node has no transport: set peers.listen or peers.connect";
        lock (gate) return dialer.Obstacle ?? core.FindProblem(@operator);
    }

    /// <summary>Waits briefly for a link, unless the last search has failed: a dead operator must not slow every message.</summary>
    /// <returns>Whether this node is connected to the operator.</returns>
    public async Task<bool> Connect(string @operator, DemandPriority priority, CancellationToken cancellation)
    {
        var deadline = Demand(@operator, priority) ? Now + ConnectTimeout : TimeSpan.Zero;
        while (!links.IsLinked(@operator))
        {
            lock (gate)
            {
                if (Now >= deadline || core.FindProblem(@operator) is not null) return false;
            }

            await Task.Delay(OperatorSearch.PollInterval, clock, cancellation);
        }

        return true;
    }

    /// <summary>Asks an operator, over a new link or another member's if need be.</summary>
    /// <returns>Null if no answer has come.</returns>
    public async Task<PeerAnswer?> Ask(string @operator, PeerRequest request, TimeSpan timeout, CancellationToken cancellation)
    {
        if (await Connect(@operator, DemandPriority.Urgent, cancellation) || !HasMembers)
        {
            return await links.AskDirectly(@operator, request, timeout, cancellation);
        }

        // The others may have to dial first.
        if (dialer is null) timeout += ConnectTimeout;
        return await calls.Ask(PeerId.Members, new PeerRequest(request) { PassTo = @operator }, timeout, cancellation);
    }

    /// <summary>Connects briefly to more peers, for something whose operator is unknown. Callers share one lookup.</summary>
    public async Task Explore(CancellationToken cancellation)
    {
        if (!IsEnabled || links.Operators.Count == 0) return;
        Task explored;
        lock (gate)
        {
            if (exploration is null || (exploration.Task.IsCompleted && Now - exploredAt >= ExploreInterval))
            {
                exploration = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                exploredAt = Now;
                needed.Set();
            }

            explored = exploration.Task;
        }

        await explored.WaitAsync(ConnectTimeout, clock, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task Maintain(IPeerDialer transport, LoopStep step)
    {
        if (HasMembers) calls.Announce([TransportTopic]);
        var peers = links.Peers;
        // Only now has the relay loaded the home key.
        if (peers.Count > 0 && OperatorSearch.FindKey(await home.GetName(step.Cancellation)) is { } key) transport.Advertise(key);
        lock (gate)
        {
            foreach (var name in core.TakeDue(peers.Contains, Now))
            {
                step.Fork(new object(), stopping => Search(transport, name, stopping));
            }

            if (exploration is { Task.IsCompleted: false } due) step.Fork(due, stopping => LookUpAny(transport, due, stopping));
            transport.Update(Describe(peers, transport.MaxLinks));
        }

        using var idle = CancellationTokenSource.CreateLinkedTokenSource(step.Cancellation);
        await step.Idle(needed.Wait(idle.Token), Interval, clock);
        await idle.CancelAsync();
    }

    private OperatorLinkState Describe(ILookup<string, PeerId> peers, int maxLinks)
    {
        var linked = core.Operators.FindAll(peers.Contains);
        var held = linked.Take(maxLinks).SelectMany(name => peers[name].Take(OperatorLinks.MaxPeersOfOperator));
        return new OperatorLinkState(held.ToHashSet(), linked.Count, core.Problems);
    }

    private async Task Search(IPeerDialer transport, string name, CancellationToken stopping)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        string? problem = null;
        try
        {
            problem = transport.Obstacle ?? await new OperatorSearch(name, links, calls, home, transport, clock).Run(ended.Token);
        }
        finally
        {
            bool isNew;
            lock (gate) isNew = core.End(name, problem, Now);
            if (isNew) Log.LogInformation("no path leads to the operator {Operator}: {Problem}", name, problem);
            needed.Set();
            await ended.CancelAsync();
        }
    }

    private async Task LookUpAny(IPeerDialer transport, TaskCompletionSource done, CancellationToken stopping)
    {
        await transport.ConnectNear(PeerId.OfEncodedKey(RandomNumberGenerator.GetBytes(64)), stopping);
        // The new peers have yet to prove their operators.
        await Task.Delay(Interval / 2, clock, stopping);
        done.TrySetResult();
    }
}
