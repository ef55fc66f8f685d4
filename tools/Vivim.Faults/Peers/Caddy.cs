using System.Net;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;

namespace Vivim.Faults.Peers;

/// <summary>The PEM files with which a <see cref="Caddy"/> listens and dials.</summary>
internal sealed record CaddyTls(string Certificate, string Key, string Authority);

/// <summary>A Caddy with a Caddyfile that operators get. It speaks HTTP/3 for one node, or is its public front.</summary>
internal sealed class Caddy : IAsyncDisposable
{
    private readonly DirectoryInfo home = Directory.CreateTempSubdirectory("vivim-caddy-");
    private readonly LoggedProcess process;

    private Caddy(string caddyfile, Func<Caddy, Dictionary<string, string>> createEnvironment)
    {
        var environment = createEnvironment(this);
        environment["XDG_CONFIG_HOME"] = home.FullName;
        environment["XDG_DATA_HOME"] = home.FullName;
        string[] command = ["caddy", "run", "--adapter", "caddyfile", "--config", caddyfile];
        process = LoggedProcess.Start(command, Path.Combine(home.FullName, "log"), environment);
    }

    /// <summary>Why there can be none here, or null.</summary>
    public static string? Missing => SystemProgram.Find("caddy") is null ? "it needs Caddy 2.11 on the PATH" : null;

    public int ProcessId => process.Id;

    /// <summary>The root certificate of Caddy's own authority, for a Caddyfile that uses it.</summary>
    public string RootFile => Path.Combine(home.FullName, "caddy/pki/authorities/local/root.crt");

    /// <summary>Where peers reach Caddy, by UDP and by TCP.</summary>
    public int PeerPort { get; } = FreePort.Next();

    /// <summary>The port of loopback at which Caddy expects its node.</summary>
    public int NodePort { get; } = FreePort.Next();

    /// <summary>Where Caddy takes the node's dials.</summary>
    public IPEndPoint Proxy { get; } = new(IPAddress.Loopback, FreePort.Next());

    /// <param name="host">The IP address at which peers reach Caddy.</param>
    /// <exception cref="FaultsException">It has not started.</exception>
    public static Task<Caddy> Start(string caddyfile, CaddyTls tls, string host = "127.0.0.1") =>
        Start(caddyfile, caddy => new Dictionary<string, string>
        {
            ["PEER_HOST"] = host,
            ["PEER_PORT"] = $"{caddy.PeerPort}",
            ["PEER_CERTIFICATE"] = tls.Certificate,
            ["PEER_KEY"] = tls.Key,
            ["NODE_PORT"] = $"{caddy.NodePort}",
            ["DIAL_PORT"] = $"{caddy.Proxy.Port}",
            ["SSL_CERT_FILE"] = tls.Authority,
        });

    /// <summary>Starts a Caddyfile that reads other variables.</summary>
    /// <exception cref="FaultsException">It has not started.</exception>
    public static async Task<Caddy> Start(string caddyfile, Func<Caddy, Dictionary<string, string>> createEnvironment)
    {
        var caddy = new Caddy(caddyfile, createEnvironment);
        try
        {
            await Wait.UntilAsync(
                () => Task.FromResult(caddy.IsServing()), TimeSpan.FromMinutes(1), "Caddy serves", default);
            return caddy;
        }
        catch
        {
            await caddy.DisposeAsync();
            throw;
        }
    }

    public Task Kill() => process.KillAsync();

    public async ValueTask DisposeAsync()
    {
        await Kill();
        process.Dispose();
        home.Delete(recursive: true);
    }

    private bool IsServing() => process.HasExited
        ? throw new FaultsException($"Caddy has ended: {process.LastLines()}")
        : process.LastLines(count: 100).Contains("serving initial configuration", StringComparison.Ordinal);
}
