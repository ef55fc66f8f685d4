using System.Text.Json;
using Vivim.Benchmarks;
using Vivim.Benchmarks.Ageing;
using Vivim.Benchmarks.Comparison;
using Vivim.Benchmarks.Drills;
using Vivim.Benchmarks.Moderation;
using Vivim.Protocol.Errors;

if (args is ["bare-content"])
{
    await BareContent.Serve();
    return 0;
}

if (args is ["bare-proxy", var port, var upstream])
{
    await BareProxy.Serve(int.Parse(port), upstream);
    return 0;
}

if (args is ["bare-mcp", var mcpPort, var results])
{
    await BareMcpServer.Serve(int.Parse(mcpPort), results);
    return 0;
}

if (args is ["transport-peer"])
{
    await TransportPeer.Serve();
    return 0;
}

if (args is ["ageing", var minutes, var record, .. ([] or ["leaks"]) and var planted]
    && int.TryParse(minutes, out var length) && length >= 2)
{
    return await AgeingRun.Run(TimeSpan.FromMinutes(length), record, plantsLeaks: planted.Length > 0);
}

// `record FILE` goes before any benchmark, and keeps its report for docs/benchmarks.md.
string? resultFile = null;
if (args is ["record", var target, .. var recorded])
{
    // A run takes minutes, so a file that cannot be written should fail before it.
    if (!Directory.Exists(Path.GetDirectoryName(Path.GetFullPath(target))))
    {
        await Console.Error.WriteLineAsync($"the folder of {target} does not exist");
        return 2;
    }

    resultFile = target;
    args = recorded;
}

object? report = args switch
{
    ["agents"] => new { idle = await IdleAgentsBenchmark.Run(), logging = await DecisionLogBenchmark.Run() },
    ["agents", "default"] => await IdleAgentsBenchmark.RunDefault(),
    ["drills", "healthy", var time] when int.TryParse(time, out var count) && count > 0 => await DrillsBenchmark.RunHealthy(count),
    ["drills", .. { Length: <= 1 } only] => await DrillsBenchmark.Run(only.FirstOrDefault("")),
    ["ai", var portkey] => await AiBenchmark.Run(portkey),
    ["messages", "stored"] => await MessagesBenchmark.RunStored(),
    ["messages", "direct"] => await DirectMessageBenchmark.Run(),
    ["messages", "receipts"] => await MessagesBenchmark.RunReceipts(),
    ["messages"] => new { node = await MessagesBenchmark.Run(), commits = await MlsCommitBenchmark.Run() },
    ["chat"] => await ChatBenchmark.Run(part: null),
    ["chat", "first-token" or "offline"] => await ChatBenchmark.Run(args[1]),
    ["moderation", var texts, .. var harmless] => await ExitOnBadInput(ModerationBenchmark.Run(texts, harmless)),
    ["train", var texts, var output, .. { Length: <= 1 } model] =>
        await ExitOnBadInput(ModerationBenchmark.Train(texts, output, model.FirstOrDefault())),
    ["sync"] => await SyncBenchmark.Run(),
    ["mcp"] => await McpBenchmark.Run(),
    ["content"] => await ContentBenchmark.Run(CancellationToken.None),
    ["chain"] => await ChainBenchmark.Run(null, CancellationToken.None),
    ["chain", var rate] when int.TryParse(rate, out var paced) && paced > 0 => await ChainBenchmark.Run(paced, CancellationToken.None),
    ["state"] => await StateBenchmark.Run(keys: 10_000_000),
    ["state", var keys] when int.TryParse(keys, out var count) && count >= 100_000 => await StateBenchmark.Run(count),
    ["state-once", var file, var keys, var budget, var rounds] =>
        StateLoad.Run(file, int.Parse(keys), long.Parse(budget), int.Parse(rounds)),
    ["large-node", var keys, .. { Length: <= 1 } keep] when int.TryParse(keys, out var count) && count >= 100_000 =>
        await LargeNodeBenchmark.Run(count, keep.FirstOrDefault()),
    ["work"] => await WorkBenchmark.Run(CancellationToken.None),
    ["feed", var graph] => await FeedBenchmark.Run(graph, posts: 200_000, CancellationToken.None),
    ["feed", var graph, var posts] when int.TryParse(posts, out var count) && count >= 10_000 =>
        await FeedBenchmark.Run(graph, count, CancellationToken.None),
    ["rings", var graph] => RingBenchmark.Run(graph, RingBenchmark.ReportedSeed),
    ["rings", var graph, var seed] when int.TryParse(seed, out var first) => RingBenchmark.Run(graph, first),
    ["graph-file", var graph] => await GraphFileBenchmark.Run(graph),
    ["graph-file-once", var graph] => GraphFileBenchmark.CheckOnce(graph),
    ["web-streams"] => await WebStreamsBenchmark.Run(),
    ["upgrade", var release, var graph] => await UpgradeBenchmark.Run(release, graph, CancellationToken.None),
    ["transport"] => await TransportBenchmark.Run(),
    ["transport", "websocket"] => await TransportBenchmark.RunWebSocket(),
    ["transport", "webrtc"] => await WebRtcBenchmark.Run() ?? throw new FileNotFoundException("install python3-aiortc"),
    ["transport", "http3"] => await Http3Benchmark.Run() ?? throw new FileNotFoundException("put Caddy 2.11 on the PATH"),
    ["governance"] => GovernanceBenchmark.Run(graphFile: null),
    ["governance", var graph] => GovernanceBenchmark.Run(graph),
    ["checksums"] => ChecksumBenchmark.Run(),
    ["reach"] => new { firstMessageMs = await FirstMessageBenchmark.Run(), texts = await TextSpreadBenchmark.Run() },
    ["gossip"] => GossipBenchmark.Run(),
    ["consensus"] => ConsensusBenchmark.Run(),
    ["state-sync", var graph] => await StateSyncBenchmark.Run(graph, CancellationToken.None),
    ["cluster-state-sync", var graph, .. { Length: <= 1 } keep] =>
        await ClusterStateSyncBenchmark.Run(graph, keep.FirstOrDefault(), CancellationToken.None),
    ["cluster"] => await ClusterBenchmark.Run(null, CancellationToken.None),
    ["cluster", var rate] when int.TryParse(rate, out var paced) && paced > 0 => await ClusterBenchmark.Run(paced, CancellationToken.None),
    ["load"] => await LoadBenchmark.RunNode(),
    ["load", "cluster"] => await LoadBenchmark.RunCluster(),
    ["scale"] => await ScaleBenchmark.Run(),
    ["load", "calls"] => await ComparisonBenchmark.Flood(),
    ["compare", .. { Length: <= 1 } packages] => await ComparisonBenchmark.Run(packages.FirstOrDefault()),
    ["counts"] => await CountsBenchmark.Run(),
    ["pages"] => await PagesBenchmark.Run(),
    ["community", var graph, .. { Length: <= 1 } keep] => await CommunityBenchmark.Run(graph, keep.FirstOrDefault(), only: null),
    ["community", var graph, var keep, var people] when int.TryParse(people, out var count) && count > 0 =>
        await CommunityBenchmark.Run(graph, keep, count),
    ["operators"] => await OperatorsBenchmark.Run(CancellationToken.None),
    _ => null,
};
if (report is null)
{
    await Console.Error.WriteLineAsync(
        "usage: dotnet run -c Release --project tools/Vivim.Benchmarks -- [record FILE] "
        + "compare [BLUESKY-FOLDER]|scale|chain [PER-SECOND]|consensus|cluster [PER-SECOND]|operators|web-streams|"
        + "agents [default]|drills [NAME|healthy MINUTES]|"
        + "chat [first-token|offline]|community GRAPH-FILE [FOLDER-TO-KEEP [PEOPLE]]|load [cluster|calls]|pages|counts|"
        + "checksums|gossip|mcp|messages [direct|stored|receipts]|reach|sync|work|state [KEYS]|upgrade RELEASE-FOLDER GRAPH-FILE|"
        + "moderation TEXTS-FOLDER [HARMLESS-FILE...]|train TEXTS-FOLDER OUTPUT-FILE [MODEL-FOLDER]|"
        + "ageing MINUTES CSV-FILE [leaks]|"
        + "rings GRAPH-FILE [RANDOM-SEED]|graph-file GRAPH-FILE|large-node KEYS [FOLDER-TO-KEEP]|"
        + "governance [GRAPH-FILE]|ai PORTKEY-FILE|content|transport [websocket|http3|webrtc]|"
        + "feed GRAPH-FILE [POSTS]|state-sync GRAPH-FILE|cluster-state-sync GRAPH-FILE [FOLDER-TO-KEEP]");
    return 2;
}

var json = new JsonSerializerOptions(JsonSerializerDefaults.Web) { WriteIndented = true };
Console.WriteLine(JsonSerializer.Serialize(report, json));
if (resultFile is not null)
{
    await File.WriteAllTextAsync(resultFile, JsonSerializer.Serialize(RecordedResult.Create(args, report), json) + "\n");
}

return 0;

// Operators run these commands too, on files of their own.
static async Task<object> ExitOnBadInput(Task<object> command)
{
    try
    {
        return await command;
    }
    catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException or CallRefusedException)
    {
        await Console.Error.WriteLineAsync(e.Message);
        Environment.Exit(1);
        throw;
    }
}
