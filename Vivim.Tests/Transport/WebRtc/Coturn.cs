using Vivim.Actors.Peers;
using Vivim.Faults.Processes;

namespace Vivim.Tests.Transport.WebRtc;

/// <summary>A process of Debian's coturn.</summary>
internal sealed class Coturn : IAsyncDisposable
{
    public const string Secret = "a secret of the tests";

    private readonly TemporaryFolder folder = new();
    private readonly LoggedProcess process;

    /// <param name="under">The command that puts it into a namespace, or none.</param>
    public Coturn(IEnumerable<string> under, string address, params IEnumerable<string> options) =>
        process = LoggedProcess.Start(
            [
                .. under, Program!, .. options, $"--listening-ip={address}", $"--relay-ip={address}",
                $"--static-auth-secret={Secret}",
                $"--userdb={folder.PathOf("users")}", $"--pidfile={folder.PathOf("pid")}",
            ],
            folder.PathOf("log"));

    public static string? Missing => Program is null ? "it needs coturn" : null;

    public static IceSettings Settings => IceSettings.None with { Secret = Secret };

    private static string? Program => SystemProgram.Find("turnserver");

    public async ValueTask DisposeAsync()
    {
        await process.KillAsync();
        process.Dispose();
        folder.Dispose();
    }
}
