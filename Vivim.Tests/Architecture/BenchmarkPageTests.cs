using System.Text.Json.Nodes;

namespace Vivim.Tests.Architecture;

/// <summary>Generates the tables of docs/benchmarks.md from the recorded runs in docs/benchmarks, and judges their targets.</summary>
public sealed class BenchmarkPageTests
{
    private static readonly string[] ResultHeader = ["", "result", "target"];

    private readonly SortedDictionary<string, JsonNode> runs = new(
        Directory.GetFiles(Repository.PathOf("docs", "benchmarks"), "*.json")
            .ToDictionary(file => Path.GetFileNameWithoutExtension(file), file => JsonNode.Parse(File.ReadAllText(file))!),
        StringComparer.Ordinal);

    [Fact]
    public void The_tables_have_the_recorded_figures() => GeneratedFile.AssertBlocksCurrent(
        Repository.PathOf("docs", "benchmarks.md"),
        new()
        {
            ["comparison"] = FormatComparison(),
            ["comparison-cpu"] = FormatCosts(),
            ["community"] = FormatCommunity(),
            ["scale"] = FormatScale(GetResult("scale")),
            ["node"] = FormatNode(GetResult("chain")),
            ["cluster"] = FormatCluster(GetResult("cluster")),
            ["operators"] = FormatOperators(GetResult("operators")),
            ["overload"] = $"{FormatOverload("one node", GetResult("load"))}\n{FormatOverload("a cluster", GetResult("load-cluster"))}",
            ["calls"] = FormatCalls(GetResult("load-calls")),
            ["messages"] = FormatMessages(GetResult("messages-stored")),
            ["moderation"] = FormatModeration(GetResult("moderation")),
            ["drills"] = FormatDrills(GetResult("drills")),
            ["rings"] = FormatRings(GetResult("rings")),
            ["runs"] = FormatRuns(),
        });

    [Fact]
    public void The_readme_has_the_recorded_comparison() =>
        GeneratedFile.AssertBlocksCurrent(Repository.PathOf("README.md"), new() { ["comparison"] = FormatComparison() });

    [Theory]
    [InlineData(400.0, "400 MB")]
    [InlineData(400.1, "**400 MB**")]
    [InlineData(null, "**none**")]
    public void A_figure_that_misses_its_target_or_is_absent_is_bold(double? value, string expected) =>
        Assert.Equal(expected, $"{new BenchmarkFigure(value, "MB").AtMost(400)}");

    private JsonNode GetResult(string name) => runs[name]["result"]!;

    private string FormatComparison()
    {
        var run = GetResult("compare");
        var best = Math.Max(Theirs("posts"), Theirs("postsWide"));
        return Markdown.FormatTable(["", "VIVIM", "Bluesky", "target"],
        [
            Row("from a post until a follower sees it, p50", Read(run, "postUntilSeen.vivim.p50Ms", "ms")
                .AtMost(Read(run, "postUntilSeen.bluesky.p50Ms").Value!.Value / 2), $"{Read(run, "postUntilSeen.bluesky.p50Ms", "ms")}"),
            Row("posts a second, by 32 writers who wait", Ours("posts").AtLeast(5 * Theirs("posts")), $"{Theirs("posts")}"),
            Row("posts a second, at best", Ours("postsWide").AtLeast(12 * best), $"{best}"),
            Row("likes a second, by 32 writers who wait", Ours("likes").AtLeast(2 * Theirs("likes")), $"{Theirs("likes")}"),
            Row("encrypted direct messages a second, by 32 senders", Read(GetResult("messages-direct"), "perSecond"), "not published"),
            Row("home pages a second", Ours("pages").AtLeast(2 * Theirs("pages")), $"{Theirs("pages")}"),
            Row("peak memory of the servers", Read(run, "peakMemoryMb.vivim", "MB"), $"{Read(run, "peakMemoryMb.bluesky", "MB")}"),
        ]);

        BenchmarkFigure Ours(string phase) => Read(run, $"{phase}.vivim.perSecond");

        double Theirs(string phase) => Read(run, $"{phase}.bluesky.perSecond").Value!.Value;

        static string[] Row(string name, BenchmarkFigure ours, string theirs) => [name, $"{ours}", theirs, ours.ToRow(name)[^1]];
    }

    private string FormatCosts() => Markdown.FormatTable(
        ["server CPU for", "VIVIM", "Bluesky"],
        [
            .. from kind in (string[])["post", "like", "page"]
               select (string[])
               [
                   $"a {kind}",
                   $"{Read(GetResult("compare"), $"{kind}s.vivim.cpuMs", "ms", 1)}",
                   $"{Read(GetResult("compare"), $"{kind}s.bluesky.cpuMs", "ms", 1)}",
               ],
            ["a direct message", $"{Read(GetResult("messages-direct"), "cpuMs", "ms", 1).AtMost(2)}", ""],
        ]);

    private string FormatCommunity() => Markdown.FormatTable(
        ["people", "read, p50", "read, p99", "message, p99", "post until its block, p99", "failed calls", "peak memory", "CPU"],
        from run in runs
        where run.Key.StartsWith("community-", StringComparison.Ordinal)
        from level in List(run.Value["result"]!["levels"])
        orderby (int)level["people"]!
        select (string[])
        [
            $"{Read(level, "people")}",
            $"{Read(level, "reads.p50Ms", "ms")}",
            $"{Read(level, "reads.p99Ms", "ms").AtMost(200)}",
            $"{Read(level, "messages.p99Ms", "ms")}",
            $"{Read(level, "posts.p99Ms", "ms")}",
            FormatFailures(level),
            $"{Read(level, "peakRssMb", "MB").AtMost(800)}",
            $"{Read(level, "nodeCpuPercent", "% of a core")}",
        ]);

    private static string FormatFailures(JsonNode level)
    {
        var kinds = ((string[])["reads", "messages", "reactions", "posts"]).Select(kind => level[kind]!).ToList();
        var failed = kinds.SelectMany(kind => kind["failures"]!.AsObject()).Sum(reason => (int)reason.Value!);
        return $"{failed:N0} of {kinds.Sum(kind => (int)kind["calls"]!):N0}";
    }

    private static string FormatScale(JsonNode run) => Markdown.FormatTable(
        ["nodes", "home pages a second", "the nodes' CPU for a page", "from a post until it is seen, p50"],
        from level in List(run["levels"])
        let alone = Read(List(run["levels"]).First(), "pages.perSecond").Value!.Value
        select (string[])
        [
            $"{Read(level, "nodes")}",
            $"{Read(level, "pages.perSecond").AtLeast((int)level["nodes"]! == 4 ? 3 * alone : 0)}",
            $"{Read(level, "pages.cpuMs", "ms", 1)}",
            $"{Read(level, "postUntilSeen.p50Ms", "ms").AtMost(200)}",
        ]);

    private static string FormatNode(JsonNode run) => Markdown.FormatTable(ResultHeader,
    [
        Read(run, "committedPerSecond").ToRow("transactions a second, in a burst"),
        Read(run, "ratio", decimals: 2).AtLeast(0.5).ToRow("the same, as a share of the baseline"),
        Read(run, "commitP50Ms", "ms").AtMost(1_200).ToRow("commit latency at half that rate, p50"),
        Read(run, "commitP99Ms", "ms").ToRow("the same, p99"),
        Read(run, "peakRssMb", "MB").AtMost(500).ToRow("peak memory"),
        Read(run, "bytesPerTx", "bytes").ToRow("disk for each transaction, with write-ahead logs"),
        Read(run, "startToReadyMs", "ms").AtMost(8_000).ToRow("from the start until it is ready"),
    ]);

    private static string FormatCluster(JsonNode run) => Markdown.FormatTable(ResultHeader,
    [
        Read(run, "committedPerSecond").AtLeast(800).ToRow("transactions a second, in a burst"),
        Read(run, "ratioToEtcd", decimals: 2).AtLeast(0.5).ToRow("the same, as a share of etcd's writes"),
        Read(run, "commitP50Ms", "ms").ToRow("commit latency at half that rate, p50"),
        Read(run, "commitP99Ms", "ms").AtMost(2_000).ToRow("the same, p99"),
        Read(run, "rssPerNodeMb", "MB").AtMost(400).ToRow("peak memory of a node"),
        Read(run, "formationMs", "ms").AtMost(10_000).ToRow("from the start until all nodes are ready"),
        Read(run, "pauseAfterKillMs", "ms").ToRow("longest gap between blocks after the kill"),
        Read(run, "failoverMs", "ms").AtMost(15_000).ToRow("from the kill until that node's validator signs elsewhere"),
    ]);

    private static string FormatOperators(JsonNode run) => Markdown.FormatTable(ResultHeader,
    [
        Read(run, "operators.committedPerSecond").ToRow("transactions a second, in a burst"),
        Read(run, "throughputRatio", decimals: 2).AtLeast(0.8).ToRow("the same, as a share of the cluster's"),
        Read(run, "operators.commitP50Ms", "ms").ToRow("commit latency at 100 a second, p50"),
        Read(run, "operators.commitP99Ms", "ms").ToRow("the same, p99"),
        Read(run, "cluster.commitP50Ms", "ms").ToRow("the cluster's commit latency at 100 a second, p50"),
        Read(run, "cluster.commitP99Ms", "ms").ToRow("the same, p99"),
        Read(run, "peerBytesPerTx", "bytes").ToRow("traffic between the operators for each transaction"),
    ]);

    /// <summary>Only 15 quiet people send at each load, so their p99 is the slowest of them.</summary>
    private static string FormatOverload(string name, JsonNode run) => Markdown.FormatTable(
        [$"load on {name}", "offered a second", "committed a second", "the crowd's latency, p50", "slowest quiet person"],
        from level in List(run["levels"])
        let load = (double)level["load"]!
        let peak = List(run["levels"]).Max(one => (double)one["committedPerSecond"]!)
        select (string[])
        [
            $"{load} × its burst rate",
            $"{load * (double)run["capacityPerSecond"]!:N0}",
            $"{Read(level, "committedPerSecond").AtLeast(load > 1 ? 0.9 * peak : 0)}",
            $"{Read(level, "crowd.p50Ms", "ms")}",
            $"{Read(level, "quiet.p99Ms", "ms").AtMost(3_000)}",
        ]);

    private static string FormatCalls(JsonNode run) => Markdown.FormatTable(
        ["calls in flight", "committed a second", "latency, p50", "latency, p99"],
        from level in List(run)
        let peak = List(run).Max(one => (double)one["perSecond"]!)
        select (string[])
        [
            $"{Read(level, "inFlight")}",
            $"{Read(level, "perSecond").AtLeast((int)level["inFlight"]! > 2_000 ? 0.9 * peak : 0)}",
            $"{Read(level, "latency.p50Ms", "ms")}",
            $"{Read(level, "latency.p99Ms", "ms")}",
        ]);

    private static string FormatMessages(JsonNode run) => Markdown.FormatTable(
        ["writers", "journal appends a second", "messages a second, by a circle's actor alone", "by the whole node"],
        from row in List(run)
        let target = (double)row["journalAppends"]! * ((int)row["writers"]! == 1 ? 0.5 : 1)
        select (string[])
        [
            $"{Read(row, "writers")}",
            $"{Read(row, "journalAppends")}",
            $"{Read(row, "byEntity").AtLeast(target)}",
            $"{Read(row, "byGrpc").AtLeast(target)}",
        ]);

    private static string FormatDrills(JsonNode run)
    {
        var table = Markdown.FormatTable(
            ["fault", "over without agents", "over with agents", "right cause named", "the agents' acts"],
            from row in List(run["drills"])
            select (string[])
            [
                $"{row["fault"]}",
                FormatSeconds(row["repairedWithoutAgents"]),
                FormatSeconds(row["repaired"]),
                FormatSeconds(row["explained"]),
                string.Join(", ", List(row["acts"]).Select(act => $"{act}".ToLowerInvariant())),
            ]);
        return $"{table}\nWith agents, {Read(run, "repaired").AtLeast(9)} faults were over without a person, against a target of 9, "
            + $"and without agents {run["repairedWithoutAgents"]}. Of the rest, {run["escalatedWithTheRightCause"]} had an incident "
            + $"with the right cause. The bad model's retuning: {run["badModel"]}.\n";

        static string FormatSeconds(JsonNode? seconds) => seconds is null ? "no" : $"{seconds} s";
    }

    private static string FormatModeration(JsonNode run) => Markdown.FormatTable(
        ["classifier", "bad texts", "harmless texts", "recall", "its target", "false alarms", "abstains"],
        from row in List(run["heldOut"])
        let target = (string?)row["label"] == "spam" ? 0.85 : 0.75
        select (string[])
        [
            $"{row["label"]}",
            $"{Read(row, "bad")}",
            $"{Read(row, "harmless")}",
            $"{Read(row, "recall", decimals: 2).AtLeast(target)}",
            $"{target}",
            $"{(double)row["falseAlarms"]!:P1}",
            $"{(double)row["abstained"]!:P1}",
        ]);

    private static string FormatRings(JsonNode run) => Markdown.FormatTable(
        ["fakes", "edges of each among fakes", "attack edges", "seeds", "precision", "recall", "real people accused, mean"],
        from row in List(run["rows"])
        let hasFakes = (int)row["scenario"]!["fakes"]! > 0
        let camouflage = (int)row["scenario"]!["camouflage"]!
        select (string[])
        [
            $"{Read(row, "scenario.fakes")}{(camouflage > 0 ? $", who each also follow {camouflage} people" : "")}",
            hasFakes ? $"{Read(row, "scenario.degree")}" : "",
            hasFakes ? $"{Read(row, "scenario.attackEdges")}" : "",
            $"{Read(row, "scenario.seeds")}",
            hasFakes ? $"{Read(row, "precision", decimals: 2)}" : "",
            hasFakes ? $"{Read(row, "recall", decimals: 2)}" : "",
            $"{Read(row, "meanAccused")}",
        ]);

    private string FormatRuns() => string.Join('\n',
        from run in runs
        let row = (string[])[$"[{run.Key}.json](benchmarks/{run.Key}.json)", $"`{run.Value["command"]}`", $"{run.Value["date"]}"]
        group row by FormatHardware(run.Value["hardware"]!) into machine
        select $"These runs were made on {machine.Key}.\n\n{Markdown.FormatTable(["file", "arguments", "date"], machine)}");

    private static string FormatHardware(JsonNode hardware) =>
        $"{hardware["cores"]} cores ({hardware["processor"]} at {(double)hardware["mhz"]! / 1_000:N1} GHz), "
        + $"with {hardware["memoryGib"]} GiB of memory, {hardware["system"]} and {hardware["runtime"]}";

    private static IEnumerable<JsonNode> List(JsonNode? array) => array!.AsArray().OfType<JsonNode>();

    /// <summary>Reads the number at a path with dots. It fails on an unknown name, while a null stays null.</summary>
    private static BenchmarkFigure Read(JsonNode report, string path, string unit = "", int decimals = 0)
    {
        var value = path.Split('.').Aggregate((JsonNode?)report, (node, name) => node!.AsObject().Single(one => one.Key == name).Value);
        return new BenchmarkFigure((double?)value, unit, decimals);
    }
}
