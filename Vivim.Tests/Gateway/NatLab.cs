using System.Text.Json;
using Vivim.Faults.Cluster;
using Vivim.Faults.Processes;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Tests.Ledger;
using Xunit.Sdk;

namespace Vivim.Tests.Gateway;

/// <summary>A node's folder, and the namespace in which it runs.</summary>
internal sealed record NatNode(string Host, PeerId Id, string Folder)
{
    /// <summary>Of the section vivim.</summary>
    public string Settings { get; init; } = "";

    /// <summary>The folder with the operator's key.</summary>
    public string Network { get; init; } = Folder;

    /// <summary>The address of its gRPC port, or null for the default.</summary>
    public Uri? Grpc { get; init; }
}

/// <summary>
/// Node processes in the namespaces of Vivim.Tests/scripts/nat.sh, which a test sees only through the command line.
/// </summary>
internal sealed class NatLab : IAsyncDisposable
{
    private static readonly string Script = Repository.PathOfScript("nat.sh");

    private readonly string network = $"vivimnat{Guid.NewGuid():N}"[..16];
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-nat-");
    private readonly Dictionary<NatNode, LoggedProcess> processes = [];
    private readonly List<LoggedProcess> forwarders = [];
    private int prepared;

    /// <summary>The number of validators. The nodes that are prepared first have one each.</summary>
    public int Validators { get; set; } = 1;

    public static List<string> ListTransports(JsonElement peer) =>
        [.. peer.GetProperty("connections").EnumerateArray().Select(one => one.GetProperty("transport").GetString()!)];

    /// <param name="kind">cone or symmetric.</param>
    public Task Up(string kind) => SystemProgram.RunAsync([Script, "up", network, kind]);

    public string PathOf(string name) => Path.Combine(folder.FullName, name);

    /// <summary>Writes a node's folder, so that others can name its id.</summary>
    public NatNode Prepare(string host)
    {
        var keys = Enumerable.Range(0, Validators).Select(number => Person.KeyOf($"validator{number}")).ToList();
        var genesis = TestChain.GenesisWith(new ChainParameters { EmptyBlockIntervalMs = 2_000 }, rulesVersion: 3) with
        {
            Validators = [.. keys.Select(key => new GenesisValidator($"{Did.OfKey(key.PublicKey)}", 1))],
        };
        var node = OperatorNode.Prepare(prepared, folder, network: null, genesis, [.. keys.Skip(prepared).Take(1)]);
        prepared++;
        return new NatNode(host, node.Listen().Peer!.Value, node.Folder);
    }

    /// <inheritdoc cref="Start(NatNode, string, IReadOnlyDictionary{string, string})"/>
    public NatNode Start(string host, string settings) => Start(Prepare(host), settings);

    /// <param name="settings">
    /// Of the section peers. The node listens on TCP port 4001 unless they say otherwise.
    /// </param>
    public NatNode Start(NatNode node, string settings, IReadOnlyDictionary<string, string>? environment = null)
    {
        var file = $"{node.Folder}.conf";
        File.WriteAllText(
            file,
            $"vivim.data = \"{node.Folder}\"\nvivim.peers {{ listen = \"/ip4/0.0.0.0/tcp/4001\", {settings} }}\n"
            + $"vivim {{ {node.Settings} }}\n");
        processes[node] = LoggedProcess.Start(
            At(node.Host, [.. BuiltProgram.Gateway(), "--config", file]), $"{file}.log", environment);
        return node;
    }

    /// <summary>Makes a port of a host's loopback reachable under the same number at the test's.</summary>
    public Uri Expose(string host, int port)
    {
        Forward(port, At(host), []);
        return new Uri($"http://127.0.0.1:{port}");
    }

    /// <summary>Makes a port of the test's loopback reachable under the same number at a host's.</summary>
    public void Share(string host, int port) => Forward(port, [], At(host));

    public Task Kill(NatNode node) => processes[node].KillAsync();

    /// <summary>The command that runs another at a host.</summary>
    public List<string> At(string host, params IEnumerable<string> command) =>
        ["ip", "netns", "exec", $"{network}-{host}", .. command];

    /// <summary>Runs the command line at a node, as its operator unless the command names a key.</summary>
    public Task<string> Run(NatNode node, params string[] command)
    {
        string[] key = command.Contains("--key") ? [] : ["--key", Path.Combine(node.Network, "keys", "operator.key")];
        string[] address = node.Grpc is null ? [] : ["--node", $"{node.Grpc}"];
        return SystemProgram.RunAsync(At(node.Host, [.. BuiltProgram.Cli(), .. command, .. key, .. address]));
    }

    /// <summary>Repeats a command until its answer fits. It fails while the node starts.</summary>
    public async Task<JsonElement> Await(NatNode node, string[] command, Func<JsonElement, bool> fits)
    {
        try
        {
            var answer = await Eventually.ValueAsync(
                Poll,
                text => text.StartsWith('{') && fits(JsonElement.Parse(text)),
                text => text,
                TimeSpan.FromMinutes(2));
            return JsonElement.Parse(answer);
        }
        catch (FailException e)
        {
            // Only the node that has led a punch knows why it has failed.
            throw await Explain(e);
        }

        async Task<string> Poll()
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
            return await TryRun(node, [.. command, "--json"]);
        }
    }

    /// <summary>Adds each node's last lines and its doctor's report to a failure.</summary>
    public async Task<FailException> Explain(Exception failure)
    {
        var reports = await Task.WhenAll(processes.Keys.Select(Diagnose));
        return FailException.ForFailure(string.Join('\n', reports.Prepend($"{failure}")));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in processes.Values.Concat(forwarders))
        {
            await process.KillAsync();
            process.Dispose();
        }

        await SystemProgram.RunAsync([Script, "down", network]);
        folder.Delete(recursive: true);
    }

    /// <summary>A Unix socket crosses network namespaces, and opens no route between them.</summary>
    private void Forward(int port, List<string> atServer, List<string> atClient)
    {
        var socket = PathOf($"{port}.socket");
        forwarders.Add(LoggedProcess.Start(
            [.. atServer, "socat", $"UNIX-LISTEN:{socket},fork,backlog=128", $"TCP:127.0.0.1:{port},nodelay"],
            $"{socket}.server.log"));
        forwarders.Add(LoggedProcess.Start(
            [.. atClient, "socat", $"TCP-LISTEN:{port},bind=127.0.0.1,fork,reuseaddr,nodelay,backlog=128", $"UNIX:{socket}"],
            $"{socket}.client.log"));
    }

    private async Task<string> Diagnose(NatNode node) =>
        $"{node.Host}: {processes[node].LastLines()}\n{await TryRun(node, "net", "doctor")}";

    private async Task<string> TryRun(NatNode node, params string[] command)
    {
        try
        {
            return await Run(node, command);
        }
        catch (FaultsException e)
        {
            return e.Message;
        }
    }
}
