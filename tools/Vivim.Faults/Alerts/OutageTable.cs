using Vivim.Faults.Cluster;
using Vivim.Faults.Processes;
using Vivim.Faults.Table;
using Vivim.Faults.Traffic;

namespace Vivim.Faults.Alerts;

/// <summary>The outages that prove the alerts of monitoring/alerts.yml.</summary>
internal static class OutageTable
{
    private const int DelaySeconds = 4;

    private static readonly ClusterShape Three = new(Nodes: 3);

    public static IReadOnlyList<StagedOutage> All { get; } =
    [
        new(
            new("dead", "kill -9 of one node of three", FaultNeeds.Nothing, run => run.Cluster[3].KillForGoodAsync()) { Shape = Three },
            ["NodeSilent", "NodeNotReady", "MemberMissing"],
            StartStoppedAsync)
        {
            Meanwhile = ListMissingAsync,
        },
        new(
            new("cut", "one node of three is cut off from the others", FaultNeeds.Network, run => run.Network.PartitionAsync(3))
            {
                Shape = Three,
            },
            ["NodeNotReady", "MemberMissing", "NodeBehind"],
            run => run.Network.HealAsync()),
        new(
            new("stuck", "one node of two hangs, and the other restarts and cannot join", FaultNeeds.Nothing, StickAsync)
            {
                Shape = new ClusterShape(Nodes: 2),
            },
            ["ChainStands", "NodeNotReady", "MemberMissing"],
            run => Task.WhenAll(run.Cluster.Nodes.Select(node => node.KillAsync())))
        {
            // Long enough for the node to give up and start again.
            Meanwhile = run => run.WaitAsync(30),
        },
        new(
            new("database", "kill -9 of PostgreSQL, and later of the node", FaultNeeds.Nothing, run => run.Database.KillAsync())
            {
                Shape = new ClusterShape(Nodes: 1, Settings: "consensus.stall-limit = 60s"),
            },
            ["JournalFailing", "DatabaseDown", "NodeNotReady", "ChainStands"],
            run => run.Database.StartAsync(run.Cancellation))
        {
            Meanwhile = RestartWithoutDatabaseAsync,
        },
        new(
            new("slow", $"PostgreSQL needs {DelaySeconds} s for a write of the pool or a signer", FaultNeeds.Nothing, SlowDownAsync)
            {
                Shape = new ClusterShape(Nodes: 1),
            },
            ["JournalSlow", "CommitSlow"],
            run => run.Database.QueryAsync(Delay(0), run.Cancellation)),
        new(
            new("flood", "two of four operators stop, and 51,000 transactions arrive", FaultNeeds.Nothing, FloodAsync)
            {
                Operators = Operators.Four,
            },
            ["ChainStands", "PeerMissing", "PoolFilling"],
            StartStoppedAsync),
        new(
            new("skew", "the clocks of four operators are minutes apart", FaultNeeds.Nothing, run => SkewAsync(run, stepSeconds: 600))
            {
                Operators = Operators.Four,
            },
            ["ConsensusStruggles", "ChainStands"],
            run => SkewAsync(run, stepSeconds: 0)),
        new(
            new("certificate", "a node's certificate has 20 days left", FaultNeeds.Nothing, ShortenCertificateAsync)
            {
                Shape = new ClusterShape(Nodes: 1),
            },
            ["CertificateExpiring"],
            async run =>
            {
                await run.Cluster[1].InitAsync(run.Cancellation);
                await run.Cluster[1].RestartAsync([], run.Cancellation);
            }),
        .. LoneOutages.All,
    ];

    private static Task StartStoppedAsync(FaultRun run)
    {
        foreach (var node in run.Cluster.Nodes.Where(node => !node.IsSupervised)) node.Start();
        return Task.CompletedTask;
    }

    private static Task ListMissingAsync(FaultRun run) => Wait.UntilAsync(
        async () =>
        {
            var list = await run.Cluster.RunCliAsync(["nodes", "list"], run.Cancellation);
            var isShown = list.Split('\n').Select(row => row.Split(' ')).Any(cells => cells.Contains("node3") && cells.Contains("missing"));
            if (isShown) run.Say($"vivim nodes list\n{list}");
            return isShown;
        },
        GatewayCluster.ReadyLimit,
        "`vivim nodes list` shows node3 as missing",
        run.Cancellation);

    /// <summary>The alerts need twice the stall limit to fire, and the node must still serve reads then.</summary>
    private static async Task RestartWithoutDatabaseAsync(FaultRun run)
    {
        var node = run.Cluster[1];
        if (node.Restarts > 0) throw new FaultsException($"{node.Name} has ended by itself");
        await node.Client.GetBlockAsync(1, run.Cancellation);
        await node.KillAsync();
        await Wait.UntilAsync(
            () => Task.FromResult(node.Restarts >= 5), GatewayCluster.ReadyLimit, $"{node.Name} fails in a loop", run.Cancellation);
    }

    /// <summary>The frozen node keeps its place in the database, so the other must join it and may not found a cluster.</summary>
    private static async Task StickAsync(FaultRun run)
    {
        await run.Cluster[1].FreezeAsync();
        await run.Cluster[2].KillAsync();
    }

    private static async Task SlowDownAsync(FaultRun run) => await run.Database.QueryAsync(
        $"""
        {Delay(DelaySeconds)};
        CREATE TRIGGER delay BEFORE INSERT ON pool_journal EXECUTE FUNCTION delay();
        CREATE TRIGGER delay BEFORE UPDATE ON signer EXECUTE FUNCTION delay();
        """,
        run.Cancellation);

    private static string Delay(int seconds) =>
        $"CREATE OR REPLACE FUNCTION delay() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep({seconds}); RETURN NULL; END'";

    private static async Task FloodAsync(FaultRun run)
    {
        var client = run.Cluster[1].Client;
        using var crowd = await Crowd.RegisterAsync(client, 200, run.Cancellation);
        await Task.WhenAll(run.Cluster[3].KillForGoodAsync(), run.Cluster[4].KillForGoodAsync());
        await foreach (var answer in client.SubmitManyAsync(crowd.NextFollows(51_000).ToAsyncEnumerable(), run.Cancellation))
        {
            if (answer.Refused is { } refused) throw new FaultsException($"a follow was refused: {refused.Reason}: {refused.Message}");
        }
    }

    private static async Task ShortenCertificateAsync(FaultRun run)
    {
        var (host, tls) = (run.Cluster[1].Address.Host, Path.Combine(run.Cluster.NetworkFolder, "tls"));
        await SystemProgram.RunAsync(
            [
                "openssl", "req", "-new", "-days", "20", "-subj", $"/CN={host}", "-addext", $"subjectAltName=IP:{host}",
                "-CA", $"{tls}/authority.crt", "-CAkey", $"{tls}/authority.key", "-key", $"{tls}/{host}.key", "-out", $"{tls}/{host}.crt",
            ],
            cancellationToken: run.Cancellation);
        await run.Cluster[1].RestartAsync([], run.Cancellation);
    }

    /// <summary>No validator then finds the time of another's proposal acceptable.</summary>
    private static Task SkewAsync(FaultRun run, int stepSeconds) => Task.WhenAll(run.Cluster.Nodes.Skip(1).Select(node =>
        node.RestartAsync([("testing.clock-offset", $"{(node.Number - 1) * stepSeconds}s")], run.Cancellation)));
}
