using System.Text.Json;
using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Tests.Ledger;
using Xunit.Sdk;

namespace Vivim.Tests.Gateway;

/// <summary>A node's folder, and the namespace in which it runs.</summary>
internal sealed record NatNode(string Host, PeerId Id, string Folder);

/// <summary>A test that is skipped where it cannot make network namespaces.</summary>
internal class NamespaceFactAttribute : FactAttribute
{
    public bool NeedsNode { get; set; }

    public override string? Skip => NamespaceNetwork.Missing ?? (NeedsNode ? Interop.Missing : null);
}

/// <summary>
/// Node processes in the namespaces of tests/nat.sh, which a test sees only through the command line.
/// </summary>
internal sealed class NatLab : IAsyncDisposable
{
    private static readonly string Script = Repository.PathOf("tests", "nat.sh");

    private readonly string network = $"vivimnat{Guid.NewGuid():N}"[..16];
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-nat-");
    private readonly Dictionary<NatNode, LoggedProcess> processes = [];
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
        var genesis = TestChain.GenesisWith(new ChainParameters { EmptyBlockIntervalMs = 2_000 }) with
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
        var file = PathOf($"{node.Host}.conf");
        File.WriteAllText(
            file,
            $"vivim.data = \"{node.Folder}\"\nvivim.peers {{ listen = \"/ip4/0.0.0.0/tcp/4001\", {settings} }}\n");
        processes[node] = LoggedProcess.Start(
            At(node.Host, [.. BuiltProgram.Gateway(), "--config", file]), $"{file}.log", environment);
        return node;
    }

    public Task Kill(NatNode node) => processes[node].KillAsync();

    /// <summary>The command that runs another at a host.</summary>
    public List<string> At(string host, params IEnumerable<string> command) =>
        ["ip", "netns", "exec", $"{network}-{host}", .. command];

    /// <summary>Runs the command line at a node, as its operator unless the command names a key.</summary>
    public Task<string> Run(NatNode node, params string[] command)
    {
        string[] key = command.Contains("--key") ? [] : ["--key", Path.Combine(node.Folder, "keys", "operator.key")];
        return SystemProgram.RunAsync(At(node.Host, [.. BuiltProgram.Cli(), .. command, .. key]));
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
            var reports = await Task.WhenAll(processes.Keys.Select(Diagnose));
            throw FailException.ForFailure(string.Join('\n', reports.Prepend(e.Message)));
        }

        async Task<string> Poll()
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
            return await TryRun(node, [.. command, "--json"]);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in processes.Values)
        {
            await process.KillAsync();
            process.Dispose();
        }

        await SystemProgram.RunAsync([Script, "down", network]);
        folder.Delete(recursive: true);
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
