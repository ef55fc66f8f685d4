using Vivim.Client;
using Vivim.Faults.Cluster;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;

namespace Vivim.Benchmarks;

/// <summary>One node on SQLite in a process of its own, with a client.</summary>
internal sealed class BenchmarkNode : IAsyncDisposable
{
    private readonly LoggedProcess process;

    private BenchmarkNode(string folder, IEnumerable<string> settings, IReadOnlyDictionary<string, string>? environment)
    {
        Data = Path.Combine(folder, "data");
        var file = Path.Combine(folder, "node.conf");
        File.WriteAllLines(file, [$"vivim.grpc.port = {Grpc.Port}", .. settings]);
        if (File.Exists(AddressFile)) File.Delete(AddressFile);
        string[] arguments = ["--data", Data, "--http-port", $"{Http.Port}", "--config", file];
        process = LoggedProcess.Start([.. BuiltProgram.Gateway(), .. arguments], Path.Combine(folder, "node.log"), environment);
        Client = VivimClient.Connect(Grpc, patience: TimeSpan.FromSeconds(30));
    }

    public Uri Http { get; } = new($"http://127.0.0.1:{FreePort.Next()}");

    public Uri Grpc { get; } = new($"http://127.0.0.1:{FreePort.Next()}");

    public string Data { get; }

    public VivimClient Client { get; }

    public int ProcessId => process.Id;

    private string AddressFile => Path.Combine(Data, "address");

    /// <summary>Starts a node, and waits until it serves.</summary>
    /// <param name="folder">Holds its settings, its log and its data, which an earlier node may have left.</param>
    public static async Task<BenchmarkNode> Start(
        string folder, IEnumerable<string> settings, IReadOnlyDictionary<string, string>? environment = null)
    {
        var node = new BenchmarkNode(folder, settings, environment);
        try
        {
            await Wait.UntilAsync(
                () => Task.FromResult(File.Exists(node.AddressFile)), TimeSpan.FromMinutes(2), "the node serves", default);
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await process.KillAsync();
        process.Dispose();
    }
}
