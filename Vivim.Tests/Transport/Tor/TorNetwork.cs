using Vivim.Faults.Processes;

namespace Vivim.Tests.Transport.Tor;

/// <summary>
/// A private Tor network on loopback, of three authorities and a relay. The shared material has its script.
/// </summary>
internal sealed class TorNetwork : IAsyncDisposable
{
    public const string Bootstrapped = "Bootstrapped 100%";

    private static int started;

    private readonly TemporaryFolder folder = new();
    private readonly List<TorDaemon> clients = [];

    /// <summary>Why there can be none here, or null.</summary>
    public static string? Missing => SystemProgram.Find("tor-gencert") is null || SharedMaterial.Root is null
        ? "a private Tor network needs the package tor, and the folder ../shared"
        : null;

    private string Root => folder.PathOf("network");

    public static async Task<TorNetwork> Start()
    {
        var network = new TorNetwork();
        // The script takes a hundred ports. These lie below those of FreePort.
        var firstPort = 10_000 + (100 * ((Environment.ProcessId + Interlocked.Increment(ref started)) % 100));
        var environment = new Dictionary<string, string> { ["PORTBASE"] = $"{firstPort}", ["SCHED"] = "Vanilla" };
        await SystemProgram.RunAsync([.. Script("start"), network.Root, "3", "1"], environment);
        return network;
    }

    /// <summary>Returns when the new client has joined the network.</summary>
    public async Task<TorDaemon> AddClient()
    {
        var authorities = await File.ReadAllLinesAsync(Path.Combine(Root, "dirauths"));
        var client = new TorDaemon(
            ["TestingTorNetwork 1", "CookieAuthentication 1", "Schedulers Vanilla", .. authorities]);
        clients.Add(client);
        await client.Start(Bootstrapped);
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in clients) await client.DisposeAsync();
        await SystemProgram.RunAsync([.. Script("stop"), Root]);
        folder.Dispose();
    }

    private static string[] Script(string command) =>
        ["bash", SharedMaterial.PathOf("tools/net/tor-testnet.sh"), command];
}
