using System.Diagnostics;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Cli.Load;
using Vivim.Client;
using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Postgres;
using Vivim.Faults.Processes;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Social.Tables;
using Vivim.Storage.Content;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>
/// Two nodes on PostgreSQL take a graph and many posts. Bob, who follows most, then reads while the chain is busy,
/// and pages through all posts while his node is killed. The run fails if he misses a post, or gets one twice.
/// </summary>
internal sealed class FeedBenchmark(
    GatewayCluster cluster, GraphPeople people, PostLoad load, string chainId, SigningKey key, KeyStore keys,
    CancellationToken cancellation)
{
    private const int BusyPerSecond = 200, BusySeconds = 15;
    private const string Settings = "cluster.insecure-bind = true, limits.calls-per-second = 100000";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(20);

    private double commitSeconds;

    private ClusterNode Node => cluster[1];

    private FeedClient Feeds => field ??= Node.Client.Feeds(key);

    public static async Task<object> Run(string graphFile, int posts, CancellationToken cancellation)
    {
        await WorkFolder.RemoveStaleAsync();
        await using var work = await WorkFolder.CreateAsync(null);
        await using var network = new LoopbackNetwork(2);
        await using var database = await PostgresServer.CreateAsync(work.Folder("postgres"), [network.HostAddress], cancellation);
        await using var cluster =
            await GatewayCluster.CreateAsync(new ClusterShape(2, Settings: Settings), work, network, database, cancellation);
        await cluster.StartAsync(cancellation);
        using var text = File.OpenText(graphFile);
        var (graph, genesis) = (GraphFile.Parse(text), await cluster[1].Client.GetGenesisAsync(cancellation));
        await new GraphLoad(cluster[1].Client, graph, TimeProvider.System).RunAsync(static (_, _, _) => { }, cancellation);
        var (people, bob) = (new GraphPeople(graph), graph.Follows.Index().MaxBy(follows => follows.Item.Count).Index);
        var load = new PostLoad(graph, people, genesis.ChainId, posts);
        foreach (var node in cluster.Nodes) load.Store(new ContentFolder(node.Data).Database);
        load.Pin(database, network.HostAddress);

        using var key = people.KeyOf(bob);
        var keys = new KeyStore(work.Folder("keys"));
        key.WriteTo(Path.Combine(keys.Folder, "bob"));
        var run = new FeedBenchmark(cluster, people, load, genesis.ChainId, key, keys, cancellation);
        var (committing, busyHomePage, rebuild) = (await run.Commit(), await run.ReadWhileBusy(), await run.Rebuild());
        var (search, failover) = (await run.Search(), await run.Failover());
        await cluster[1].KillForGoodAsync();
        var file = Path.Combine(cluster[1].Data, FeedDatabase.FileName);
        var inFile = new FeedFileBenchmark(file, genesis.Hash, load.Documents);
        var record =
            new PostRecord(people.DidOf(0), default, 0, new Revision(new(load.Documents.Keys.First(), []), 0, 0), [], null, null, null);
        return new
        {
            posts,
            follows = graph.EdgeCount,
            bobFollows = graph.Follows[bob].Count,
            committing,
            busyHomePage,
            rebuild,
            search,
            failover,
            stateBytesPerPost = SocialKey.Post(default).Length + record.ToBytes().Length,
            projectionBytesPerPost = new FileInfo(file).Length / posts,
            home = inFile.Home(people.DidOf(bob)),
            indexing = await inFile.Indexing(cancellation),
            processors = Environment.ProcessorCount,
        };
    }

    /// <summary>The documents in the feeds of a node's data folder.</summary>
    public static long CountTexts(string data) => QueryFeeds(data, "SELECT count(*) FROM document");

    private static long QueryFeeds(string data, string sql)
    {
        var connection = Storage.Sqlite.SqliteDatabase.OpenReader(Path.Combine(data, FeedDatabase.FileName));
        using var feeds = new FeedConnection(connection, takedowns: new());
        return feeds.Query(sql, row => row.GetInt64(0))[0];
    }

    /// <summary>Submits as fast as the cluster takes it. Then measures how much later the feed and the index have everything.</summary>
    private async Task<object> Commit()
    {
        var clock = Stopwatch.StartNew();
        await load.Commit(Node.Client, Limit, cancellation);
        commitSeconds = clock.Elapsed.TotalSeconds;
        var feedLagSeconds = await Seconds(() => Projected(load.Posts[^1]));
        var indexLagSeconds = Math.Round(feedLagSeconds + await Seconds(Indexed), 1);
        return new { perSecond = (int)(load.Posts.Count / commitSeconds), feedLagSeconds, indexLagSeconds };
    }

    private async Task<object> ReadWhileBusy()
    {
        var (sending, times) = (ChainBenchmark.Submit(Node.Client, Reactions(), cancellation), new List<double>());
        while (!sending.IsCompleted)
        {
            var begun = Stopwatch.GetTimestamp();
            await Feeds.ListAsync(V1.FeedKind.Home, cancellationToken: cancellation);
            times.Add(Math.Round(Stopwatch.GetElapsedTime(begun).TotalMilliseconds, 1));
            await Task.Delay(10, cancellation);
        }

        await sending;
        times.Sort();
        return new
        {
            txPerSecond = BusyPerSecond,
            reads = times.Count,
            p50Ms = times[times.Count / 2],
            p99Ms = times[times.Count * 99 / 100]
        };

        async IAsyncEnumerable<TransactionEnvelope> Reactions()
        {
            using var pace = new PeriodicTimer(TimeSpan.FromSeconds(10.0 / BusyPerSecond));
            for (var i = 0; i < BusyPerSecond * BusySeconds; i++)
            {
                if (i % 10 == 0) await pace.WaitForNextTickAsync(cancellation);
                var post = ByteString.CopyFrom(load.Posts[^(i + 1)].IdOn(chainId).Bytes);
                yield return load.Sign(i % people.Count, new() { React = new() { Post = post, Emoji = "+" } });
            }
        }
    }

    private async Task<object> Rebuild()
    {
        using var operatorKey = cluster.OperatorKey();
        var clock = Stopwatch.StartNew();
        var (workers, task) = (Node.Client.OperateWorkers(operatorKey), $"{Guid.NewGuid():n}");
        await Seconds(async () =>
            (await workers.SubmitTaskAsync($"feedagg-{Node.Name}", task, "rebuild", cancellationToken: cancellation))
                .Task.Phase == V1.TaskPhase.Done);
        await Seconds(() => Projected(load.Posts[0]));
        var seconds = clock.Elapsed.TotalSeconds;
        await Seconds(Indexed);
        return new
        {
            seconds = Math.Round(seconds, 1),
            withTextsSeconds = Math.Round(clock.Elapsed.TotalSeconds, 1),
            secondsPerMillion = Math.Round(seconds * 1e6 / load.Posts.Count),
            ratioToCommitting = Math.Round(commitSeconds / seconds, 1),
            withTextsRatioToCommitting = Math.Round(commitSeconds / clock.Elapsed.TotalSeconds, 1),
        };
    }

    /// <summary>Bob mutes the author of the first Japanese post, and finds exactly the others.</summary>
    private async Task<object> Search()
    {
        await Feeds.PreferAsync(V1.PreferenceKind.Mute, $"{people.DidOf(0)}", "on", cancellation);
        var japanese = Enumerable.Range(0, load.Posts.Count).Where(i => i % 100 == 0).ToList();
        var wanted = japanese.Where(i => i % people.Count != 0).Select(i => load.Posts[i]).ToList();
        foreach (var word in (string[])[PostLoad.Japanese, PostLoad.Japanese[1..]])
            RequireEachOnce(wanted, await ReadAll(["search", word], _ => Task.FromResult(Node)));
        await Feeds.PreferAsync(V1.PreferenceKind.Mute, $"{people.DidOf(0)}", "", cancellation);
        return new { found = wanted.Count, muted = japanese.Count - wanted.Count };
    }

    private async Task<object> Failover()
    {
        var (half, clock) = (load.Posts.Count / 100, Stopwatch.StartNew());
        RequireEachOnce(load.Posts, await ReadAll(["feed", "--public"], async page =>
        {
            if (page == half) await cluster[2].KillForGoodAsync();
            return cluster[page < half ? 2 : 1];
        }));
        return new { killedAfterPage = half, readOnce = load.Posts.Count, seconds = Math.Round(clock.Elapsed.TotalSeconds, 1) };
    }

    /// <summary>Runs a command of the CLI once for each page.</summary>
    private async Task<List<string>> ReadAll(string[] command, Func<int, Task<ClusterNode>> nodeOfPage)
    {
        var (ids, token) = (new List<string>(), "");
        for (var number = 0; token is not null; number++)
        {
            var node = (await nodeOfPage(number)).Address.Grpc.OriginalString;
            using var output = new StringWriter();
            string[] arguments = [.. command, "--limit", "50", "--page", token, "--json", "--key", "bob", "--node", node];
            if (await new VivimCommand(keys, output, output).RunAsync(arguments, cancellation) != 0)
                throw new InvalidOperationException($"{output}");
            var page = JsonNode.Parse($"{output}")!;
            ids.AddRange(page["posts"]!.AsArray().Select(post => (string)post!["id"]!));
            token = (string?)page["nextPage"];
        }

        return ids;
    }

    private void RequireEachOnce(List<TransactionEnvelope> wanted, List<string> found)
    {
        if (found.Count != wanted.Count || !found.ToHashSet().SetEquals(wanted.Select(post => $"{post.IdOn(chainId)}")))
            throw new InvalidOperationException(
                $"read {found.Count} posts, {found.Distinct().Count()} different, instead of {wanted.Count}");
    }

    private async Task<bool> Projected(TransactionEnvelope post) => (await Feeds.ExplainAsync(post.IdOn(chainId), cancellation)).IsShown;

    private Task<bool> Indexed() =>
        Task.FromResult(cluster.Nodes.All(node => QueryFeeds(node.Data, "SELECT EXISTS (SELECT 1 FROM missing)") == 0));

    private async Task<double> Seconds(Func<Task<bool>> holds)
    {
        var clock = Stopwatch.StartNew();
        while (!await holds())
        {
            if (clock.Elapsed > Limit) throw new TimeoutException("a projection stands still");
            await Task.Delay(100, cancellation);
        }

        return Math.Round(clock.Elapsed.TotalSeconds, 1);
    }
}
