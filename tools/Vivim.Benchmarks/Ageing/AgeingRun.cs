using System.Diagnostics;
using Vivim.Client;
using Vivim.Faults.Processes;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Benchmarks.Ageing;

/// <summary>
/// Runs the community's load on a node whose retention times are a minute, and fails if anything grows with time
/// (docs/internals/testing.md#ageing).
/// </summary>
internal static class AgeingRun
{
    private const int People = 500;
    private const int RoundSeconds = 10;

    /// <summary>Those who leave and arrive in each round.</summary>
    private const int Turnover = 10;

    /// <summary>The share of the calls that may fail. Two acts of one person in one block conflict.</summary>
    private const double MaxFailureShare = 0.01;

    private const string Settings = """
        vivim {
          peers.listen = "/ip4/127.0.0.1/tcp/0"
          state-sync.every-heights = 30
          messages { keep = 30s, keep-headers = 60s }
          testing.short-retention = true
          storage { grace = 10s, upload-expires-after = 60s }
          decision-log { anchor-interval = 2s, archive-after = 30s, keep = 60s }
          logging.keep-records = 256
          supervision.keep-events = 256
          agents.ticker { model = rules, level = autonomous, interval = 2s, tools = current_time, instructions = "current_time {}" }
          agents.reputation.interval = 20s
          reputation.interval = 20s
          workers {
            gc { schedule = "every 10s", ai-schedule = "every 10s", message-schedule = "every 10s", log-schedule = "every 10s" }
            gc { scrub-schedule = "every 60s", content-schedule = "every 10s" }
            pinmanager.schedule = "every 2s"
            datasync.schedule = "every 2s"
            backup { schedule = "every 120s", keep = 2 }
          }
        }
        """;

    private static readonly string[] Agents = ["ticker", "moderation", "network-health", "reputation"];

    /// <param name="record">The file that gets all samples, as CSV.</param>
    /// <param name="plantsLeaks">Whether the node leaks memory, handles, connections and blocks.</param>
    /// <returns>The exit code: 0 if nothing leaks.</returns>
    public static async Task<int> Run(TimeSpan duration, string record, bool plantsLeaks)
    {
        await using var work = await WorkFolder.CreateAsync(null);
        var heapFile = Path.Combine(work.Root, "heap");
        string[] settings =
        [
            Settings,
            $"vivim.workers.backup.directory = \"{Path.Combine(work.Root, "backups")}\"",
            $"vivim.ledger.keep-blocks = {(plantsLeaks ? 0 : 90)}",
        ];
        var environment = HeapProbe.CreateEnvironment(heapFile, plantsLeaks);
        await using var node = await BenchmarkNode.Start(work.Root, settings, environment);
        using var key = SigningKey.ReadFrom(Path.Combine(node.Data, "keys", "operator.key"));
        var agents = node.Client.OperateAgents(key);
        foreach (var name in Agents) await agents.StartAgentAsync(new() { Name = name });

        var sampler = new NodeSampler(node, node.Client.Operate(key), heapFile);
        var samples = await Record(node, key, sampler, duration, plantsLeaks);
        await WriteCsv(record, samples);
        var trends = AgeingCore.FindTrends(samples);
        Console.WriteLine($"{"",-36} {"early",12} {"late",12} {"may grow by",12}");
        foreach (var trend in trends.Where(trend => trend.Late > 0))
        {
            var mark = trend.Leaks ? "  LEAK" : "";
            Console.WriteLine($"{trend.Name,-36} {trend.Early,12} {trend.Late,12} {trend.AllowedGrowth,12}{mark}");
        }

        var audit = await agents.AuditAgentsAsync(new());
        var findings = audit.Checks.SelectMany(check => check.Findings).ToList();
        findings.ForEach(finding => Console.WriteLine($"the audit finds: {finding}"));
        return trends.Exists(trend => trend.Leaks) || findings.Count > 0 ? 1 : 0;
    }

    private static async Task<List<AgeingSample>> Record(
        BenchmarkNode node, SigningKey key, NodeSampler sampler, TimeSpan duration, bool lingers)
    {
        var chainId = (await node.Client.GetStatusAsync()).ChainId;
        using var population = new Population(node, chainId, await ReadHome(node.Client), lingers);
        await population.Arrive(1);
        var load = new CommunityLoad();
        await population.ListPresent()[0].Post("the first post");
        await load.Read(population.ListPresent()[0], FeedKind.Public);
        while (population.People < People) await population.Arrive(Math.Min(100, People - population.People));

        var logIdentity = Did.Parse((await node.Client.OperateAgents(key).AuditAgentsAsync(new())).AnchorSender);
        var kept = new KeptData(0, 0, 0, Posts: 1, Reactions: 0, Anchors: 0);
        List<AgeingSample> samples = [];
        long calls = 0;
        SortedDictionary<string, int> failures = new(StringComparer.Ordinal);
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < duration;)
        {
            var applying = load.Apply(population.ListPresent(), TimeSpan.FromSeconds(RoundSeconds));
            await population.Arrive(Turnover);
            var (reads, messages, reactions, posts) = await applying;
            await population.Leave(Turnover);

            LatencyReport[] reports = [reads.Report(), messages.Report(), reactions.Report(), posts.Report()];
            calls += reports.Sum(report => report.Calls);
            foreach (var (reason, count) in reports.SelectMany(report => report.Failures))
            {
                failures[reason] = failures.GetValueOrDefault(reason) + count;
            }

            kept = new KeptData(
                population.People,
                population.Visits,
                population.Follows,
                kept.Posts + posts.Report().Calls,
                kept.Reactions + reactions.Report().Calls,
                (long)(await node.Client.GetAccountAsync(logIdentity)).Nonce);
            samples.Add(new AgeingSample((int)clock.Elapsed.TotalSeconds, kept, await sampler.Read()));
            if (samples.Count % 6 == 0) Console.WriteLine($"{clock.Elapsed:mm\\:ss}  {DescribeCalls()}; {kept}");
        }

        // A node that refuses its load would leak nothing.
        return failures.Values.Sum() <= calls * MaxFailureShare
            ? samples
            : throw new FaultsException($"too many calls have failed: {DescribeCalls()}");

        string DescribeCalls() =>
            string.Join(", ", failures.Select(failure => $"{failure.Value} {failure.Key}").Prepend($"{calls} calls"));
    }

    private static async Task<string> ReadHome(VivimClient client)
    {
        using var key = SigningKey.Generate();
        await client.As(key).RegisterAsync();
        return (await client.Messaging(key).GetMailboxAsync()).Home;
    }

    private static Task WriteCsv(string file, List<AgeingSample> samples)
    {
        var names = samples[^1].Figures.Keys.Order(StringComparer.Ordinal).ToList();
        var rows = samples.Select(sample =>
            $"{sample.Second},{sample.Kept.Keys},"
            + $"{string.Join(',', names.Select(name => sample.Figures.GetValueOrDefault(name)))}");
        return File.WriteAllLinesAsync(file, rows.Prepend($"second,kept keys,{string.Join(',', names)}"));
    }
}
