using System.Diagnostics;
using Vivim.Client;
using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Protocol.Keys;

namespace Vivim.Benchmarks.Drills;

/// <summary>The operators' nodes for one run of a drill, and the load that goes on beside it.</summary>
internal sealed class DrillStage : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly Stack<Func<ValueTask>> owned = new();
    private readonly CancellationTokenSource end = new();
    private readonly List<Task> loads = [];

    public GatewayCluster Network { get; private set; } = null!;

    /// <summary>The first operator's node, whose incidents count.</summary>
    public ClusterNode Node => Network[1];

    public WorkerOperator Workers => Node.Client.OperateWorkers(GetKey(Node));

    public AgentOperator Agents => Node.Client.OperateAgents(GetKey(Node));

    public bool HasAgents { get; private init; }

    /// <summary>A peer that the node is told to stay connected to, if the drill has one.</summary>
    public TransportPeer? Peer { get; set; }

    /// <summary>Founds a network, and starts no node.</summary>
    public static async Task<DrillStage> Create(Operators operators, bool hasAgents)
    {
        var stage = new DrillStage { HasAgents = hasAgents };
        var folder = stage.Own(await WorkFolder.CreateAsync());
        var network = stage.Own(new LoopbackNetwork(OperatorNetwork.NodesOf(operators)));
        stage.Network = stage.Own(await OperatorNetwork.FoundAsync(operators, folder, network, default));
        if (!hasAgents) stage.Set("agents.network-health.autostart", "off");
        return stage;
    }

    public static Task Await(Func<Task<bool>> condition, string what) => Wait.UntilAsync(condition, Patience, what, default);

    /// <summary>Returns the seconds until a condition holds, or null if it does not within a time.</summary>
    public static async Task<double?> Time(Func<Task<bool>> condition, TimeSpan limit)
    {
        var clock = Stopwatch.StartNew();
        while (clock.Elapsed < limit)
        {
            if (await condition()) return Math.Round(clock.Elapsed.TotalSeconds);
            await Task.Delay(500);
        }

        return null;
    }

    /// <summary>Gives all nodes a setting.</summary>
    public void Set(string key, string value)
    {
        foreach (var node in Network.Nodes) node.Set(key, value);
    }

    /// <summary>Gives a type of worker the pauses of a long back-off, so that supervision does not end the drill.</summary>
    public Task BackOff(string type)
    {
        Set($"workers.{type}.retry.first-pause", "600s");
        Set($"workers.{type}.retry.longest-pause", "600s");
        return Task.CompletedTask;
    }

    public SigningKey GetKey(ClusterNode node) => Keep(SigningKey.ReadFrom(Path.Combine(node.Data, "keys", "operator.key")));

    public async Task<Person> Register(ClusterNode node)
    {
        var person = node.Client.As(Keep(SigningKey.Generate()));
        await person.RegisterAsync();
        return person;
    }

    /// <summary>Has somebody post at the first node about twice a second, which also keeps blocks coming.</summary>
    public async Task StartPosting()
    {
        var person = await Register(Node);
        Repeat(TimeSpan.FromMilliseconds(500), number => person.PostAsync(new Draft($"Post {number}")));
    }

    /// <summary>Repeats a step until the drill ends. A step that the fault refuses is part of the drill.</summary>
    public void Repeat(TimeSpan interval, Func<int, Task> step) => loads.Add(Task.Run(async () =>
    {
        using var ticks = new PeriodicTimer(interval);
        for (var number = 0; await ticks.WaitForNextTickAsync(end.Token); number++)
        {
            await step(number).WaitAsync(end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }));

    public T Own<T>(T resource)
        where T : IAsyncDisposable
    {
        owned.Push(resource.DisposeAsync);
        return resource;
    }

    public async ValueTask DisposeAsync()
    {
        await end.CancelAsync();
        await Task.WhenAll(loads).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (owned.TryPop(out var dispose)) await dispose();
        end.Dispose();
    }

    private SigningKey Keep(SigningKey key)
    {
        lock (owned)
        {
            owned.Push(() =>
            {
                key.Dispose();
                return ValueTask.CompletedTask;
            });
        }

        return key;
    }
}
