using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using Vivim.Cli.Gateway;
using Vivim.Cli.Output;

namespace Vivim.Cli.Demo;

/// <summary>A node of one's own: the gateway on free loopback ports with its data in a given folder. Killed when disposed.</summary>
internal sealed class GatewayProcess : IDisposable
{
    private const int KeptLines = 20;

    /// <summary>Longer than the two minutes that a node gives its own pool to start, which a busy machine may need.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    private readonly string program;
    private readonly string dataFolder;
    private readonly int httpPort;
    private readonly int grpcPort;
    private readonly Queue<string> lastLines = new();
    private Process? process;

    public GatewayProcess(string program, string dataFolder)
    {
        this.program = program;
        this.dataFolder = dataFolder;
        (httpPort, grpcPort) = FreePorts();
    }

    /// <summary>A file of settings, if any.</summary>
    public string? ConfigFile { get; init; }

    /// <summary>Its gRPC address.</summary>
    public Uri Node => new($"http://127.0.0.1:{grpcPort}");

    /// <summary>Its HTTP address.</summary>
    public Uri Http => new($"http://127.0.0.1:{httpPort}");

    public int ProcessId => process?.Id ?? throw new InvalidOperationException("the node is not running");

    /// <summary>What it is started with.</summary>
    public string CommandLine =>
        $"{(GatewayProgram.IsAssembly(program) ? "dotnet " : "")}{program} {string.Join(' ', Arguments)}";

    private string[] Arguments =>
    [
        // The demo's chain is deleted at its end, and must leave no backups beside its folder.
        "--backups", "",
        "--data", dataFolder, "--http-port", $"{httpPort}", "--grpc-port", $"{grpcPort}",
        .. ConfigFile is null ? [] : (string[])["--config", ConfigFile],
    ];

    /// <inheritdoc cref="GatewayProgram.Find()"/>
    public static string Find() => GatewayProgram.Find();

    /// <summary>Starts it and waits until it is ready.</summary>
    /// <exception cref="CommandFailedException">It ended, or is not ready after three minutes.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        process = Process.Start(StartInfo()) ?? throw new CommandFailedException("NODE_FAILED", $"{program} does not start");
        process.OutputDataReceived += Keep;
        process.ErrorDataReceived += Keep;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var clock = Stopwatch.StartNew();
        while (clock.Elapsed < StartTimeout)
        {
            if (process.HasExited)
                throw new CommandFailedException("NODE_FAILED", $"the node ended with exit code {process.ExitCode}: {LastLines()}");
            if (await IsReadyAsync(http, cancellationToken)) return;
            await Task.Delay(Poll, cancellationToken);
        }

        throw new CommandFailedException("NODE_FAILED", $"the node is not ready after {StartTimeout.TotalSeconds:N0} s: {LastLines()}");
    }

    /// <summary>Ends it without warning: SIGKILL where there are signals.</summary>
    public async Task KillAsync(CancellationToken cancellationToken)
    {
        if (process is null) return;
        process.Kill(entireProcessTree: true);
        await process.WaitForExitAsync(cancellationToken);
        process.Dispose();
        process = null;
    }

    public void Dispose()
    {
        if (process is null) return;
        process.Kill(entireProcessTree: true);
        process.WaitForExit();
        process.Dispose();
    }

    private async Task<bool> IsReadyAsync(HttpClient http, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await http.GetAsync(new Uri($"http://127.0.0.1:{httpPort}/readyz"), cancellationToken);
            return response.StatusCode == HttpStatusCode.OK;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private ProcessStartInfo StartInfo()
    {
        var start = GatewayProgram.CreateStartInfo(program, Arguments);
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        start.WorkingDirectory = dataFolder;
        return start;
    }

    private void Keep(object sender, DataReceivedEventArgs line)
    {
        if (string.IsNullOrWhiteSpace(line.Data)) return;
        lock (lastLines)
        {
            lastLines.Enqueue(line.Data.Trim());
            if (lastLines.Count > KeptLines) lastLines.Dequeue();
        }
    }

    private string LastLines()
    {
        lock (lastLines) return lastLines.Count == 0 ? "it printed nothing" : string.Join(" | ", lastLines);
    }

    /// <summary>The ports lie below 32,768. The system gives higher ones to any new socket, for example while the node restarts.</summary>
    private static (int Http, int Grpc) FreePorts()
    {
        var busy = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(listener => listener.Port);
        var free = Enumerable.Range(10_000, 10_000).Except(busy).Shuffle().Take(2).ToList();
        return (free[0], free[1]);
    }
}
