using System.Net;
using System.Net.Sockets;
using Vivim.Faults.Processes;
using Vivim.Transport.Tor;

namespace Vivim.Tests.Transport.Tor;

/// <summary>
/// A Tor client whose SocksPort and ControlPort are Unix sockets, so it also serves another network namespace.
/// </summary>
/// <param name="torrc">Further lines. They must keep Tor off the public network.</param>
internal sealed class TorDaemon(params string[] torrc) : IAsyncDisposable
{
    public const string Offline = "DisableNetwork 1";

    private readonly TemporaryFolder folder = new();
    private LoggedProcess? process;

    public string SocksPath => folder.PathOf("socks");

    public string ControlPath => folder.PathOf("control");

    public TorSettings Settings => new(
        new UnixDomainSocketEndPoint(SocksPath),
        new UnixDomainSocketEndPoint(ControlPath),
        Password: "",
        new IPEndPoint(IPAddress.Loopback, 0));

    public string PathOf(string name) => folder.PathOf(name);

    /// <summary>Returns when Tor has logged this text.</summary>
    public async Task Start(string ready = "Opened Control listener")
    {
        // Tor escapes such a name when it tells where its cookie is.
        string[] lines =
            [$"DataDirectory {folder.PathOf("dätä")}", $"SocksPort unix:{SocksPath}", $"ControlPort unix:{ControlPath}"];
        await File.WriteAllLinesAsync(folder.PathOf("torrc"), [.. lines, "Log notice stdout", .. torrc]);
        File.Delete(folder.PathOf("log"));
        var started = LoggedProcess.Start(
            ["tor", "-f", folder.PathOf("torrc"), "--defaults-torrc", "/dev/null"], folder.PathOf("log"));
        process = started;
        await Wait.UntilAsync(
            () => started.HasExited
                ? throw new FaultsException($"Tor has ended: {started.LastLines()}")
                : Task.FromResult(started.LastLines(count: 1_000).Contains(ready, StringComparison.Ordinal)),
            TimeSpan.FromMinutes(5),
            $"Tor has logged '{ready}'",
            default);
    }

    public async Task Kill()
    {
        if (process is null) return;
        await process.KillAsync();
        process.Dispose();
        process = null;
    }

    public async ValueTask DisposeAsync()
    {
        await Kill();
        folder.Dispose();
    }
}
