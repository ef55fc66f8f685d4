using System.Diagnostics;
using System.Text.Json.Nodes;
using Vivim.Agents.SocialTools;
using Vivim.Client;
using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>The median calls a second of a node, and of a bare server that returns the same result.</summary>
internal sealed record McpRate(string Tool, int ResultBytes, int Node, int Bare, double Ratio);

/// <param name="BeforeMb">The node's resident set before the idle clients connect.</param>
/// <param name="IdleMb">Its highest resident set in the ten seconds after.</param>
internal sealed record McpReport(long ToolListBytes, int IdleClients, long BeforeMb, long IdleMb, List<McpRate> Rates);

/// <summary>Measures idle MCP clients, and then reading calls against <see cref="BareMcpServer"/>.</summary>
internal static class McpBenchmark
{
    private const int People = 100;
    private const int GrantsOfPerson = 10;
    private const int Connections = 10;
    private const int Rounds = 5;

    private static readonly TimeSpan Round = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(15);
    private static readonly string[] Tools = [SocialToolNames.ReadProfile, SocialToolNames.ReadFeed];

    /// <summary>All clients share one address here, so its limits are lifted.</summary>
    private static readonly string[] Settings =
    [
        "genesis.block-interval = 250ms", "limits.calls-per-second = 1000000", "limits.bytes-per-second = 1000000000",
        "limits.max-connections = 16384",
    ];

    public static async Task<McpReport> Run()
    {
        await using var folder = await WorkFolder.CreateAsync(null);
        var grpcPort = FreePort.Next();
        await File.WriteAllLinesAsync(folder.PathOf("node.conf"), Settings.Select(setting => $"vivim.{setting}"));
        string[] arguments =
        [
            "--data", folder.PathOf("data"), "--config", folder.PathOf("node.conf"),
            "--http-port", $"{FreePort.Next()}", "--grpc-port", $"{grpcPort}",
        ];
        using var node = LoggedProcess.Start([.. BuiltProgram.Gateway(), .. arguments], folder.PathOf("node.log"));
        try
        {
            var address = folder.PathOf("data/address");
            await Wait.UntilAsync(
                () => Task.FromResult(File.Exists(address)), TimeSpan.FromMinutes(2), "the node serves", default);
            using var client = VivimClient.Connect(new Uri($"http://127.0.0.1:{grpcPort}"));
            var people = await Task.WhenAll(Enumerable.Range(0, People).Select(i => CreatePerson(client, i)));
            var grants = people.SelectMany(own => own).ToList();
            var idle = await MeasureIdle(node.Id, grants);
            return idle with { Rates = await MeasureRates(grants[0], folder) };
        }
        finally
        {
            await node.KillAsync();
        }
    }

    /// <summary>The first person also has a profile, and a home feed of more than a page.</summary>
    private static async Task<List<CreateGrantResponse>> CreatePerson(VivimClient client, int number)
    {
        using var key = SigningKey.Generate();
        var person = client.As(key);
        await person.RegisterAsync();
        List<CreateGrantResponse> grants = [];
        for (var i = 0; i < GrantsOfPerson; i++)
        {
            var request = new CreateGrantRequest
            {
                Name = $"client{i}",
                Tools = { SocialToolNames.All },
                CallsPerMinute = 10_000_000,
            };
            grants.Add(await client.Grants(key).CreateAsync(person, request));
        }

        if (number > 0) return grants;
        await person.SetProfileAsync(new Draft("Alice\nReads a lot."));
        await Task.WhenAll(
            Enumerable.Range(0, 30).Select(i => person.PostAsync(new Draft($"{i}: {new string('x', 200)}"))));
        return grants;
    }

    private static async Task<McpReport> MeasureIdle(int processId, List<CreateGrantResponse> grants)
    {
        using var process = Process.GetProcessById(processId);
        var clients = grants.ConvertAll(grant => new McpLoad(new Uri(grant.Url), grant.Token));
        var before = process.WorkingSet64;
        var toolListBytes = 0L;
        foreach (var client in clients) toolListBytes = await client.Connect();

        var peak = 0L;
        for (var second = 0; second < 10; second++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
            process.Refresh();
            peak = Math.Max(peak, process.WorkingSet64);
        }

        clients.ForEach(client => client.Dispose());
        return new McpReport(toolListBytes, clients.Count, before / 1_000_000, peak / 1_000_000, []);
    }

    private static async Task<List<McpRate>> MeasureRates(CreateGrantResponse grant, WorkFolder folder)
    {
        using var node = new McpLoad(new Uri(grant.Url), grant.Token);
        var results = new JsonObject();
        foreach (var tool in Tools) results[tool] = await node.Call(tool);
        await File.WriteAllTextAsync(folder.PathOf("results.json"), results.ToJsonString());

        var port = FreePort.Next();
        string[] command =
            ["dotnet", typeof(McpBenchmark).Assembly.Location, "bare-mcp", $"{port}", folder.PathOf("results.json")];
        using var server = LoggedProcess.Start(command, folder.PathOf("bare.log"));
        try
        {
            using var bare = new McpLoad(new Uri($"http://127.0.0.1:{port}/mcp"), grant.Token);
            List<McpRate> rates = [];
            foreach (var tool in Tools) rates.Add(await Compare(tool, results[tool]!.ToJsonString().Length, node, bare));
            return rates;
        }
        finally
        {
            await server.KillAsync();
        }
    }

    /// <summary>The node's warm-up also gives the bare server time to start.</summary>
    private static async Task<McpRate> Compare(string tool, int resultBytes, McpLoad node, McpLoad bare)
    {
        await node.MeasureRate(tool, Connections, WarmUp);
        await bare.MeasureRate(tool, Connections, WarmUp);
        List<double> ofNode = [];
        List<double> ofBare = [];
        for (var round = 0; round < Rounds; round++)
        {
            ofNode.Add(await node.MeasureRate(tool, Connections, Round));
            ofBare.Add(await bare.MeasureRate(tool, Connections, Round));
        }

        var nodeRate = ofNode.Order().ElementAt(Rounds / 2);
        var bareRate = ofBare.Order().ElementAt(Rounds / 2);
        return new McpRate(tool, resultBytes, (int)nodeRate, (int)bareRate, Math.Round(nodeRate / bareRate, 2));
    }
}
