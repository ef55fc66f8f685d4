using System.Diagnostics;
using System.Net;
using Vivim.Chain.Trust.Domains;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;

namespace Vivim.Tests.Chain.Trust.Domains;

/// <summary>A real name server on loopback. It answers for .example from its own records, and asks nobody.</summary>
internal sealed class Dnsmasq : IDisposable
{
    public const string Program = "dnsmasq";

    private Process? process;

    public IPEndPoint Address { get; } = new(IPAddress.Loopback, FreePort.Next());

    /// <summary>Starts it, or restarts it with other records.</summary>
    /// <param name="records">Each a name, a comma, and the strings of one TXT record.</param>
    public async Task ServeAsync(params string[] records)
    {
        Dispose();
        process = Process.Start(
            SystemProgram.Find(Program)!,
            [
                "--keep-in-foreground", "--pid-file=", "--conf-file=/dev/null", "--no-resolv", "--no-hosts",
                "--local=/example/", "--listen-address=127.0.0.1", "--bind-interfaces", $"--port={Address.Port}",
                .. records.Select(record => $"--txt-record={record}"),
            ]);
        var resolver = new TxtResolver(Address, TimeSpan.FromMilliseconds(200));
        await Eventually.Async(async () => (await resolver.Query("ready.example", default)).Failure is null);
    }

    public void Dispose()
    {
        process?.Kill();
        process?.WaitForExit();
        process?.Dispose();
        process = null;
    }
}
