using Vivim.Client;
using Vivim.Faults.Network;
using Vivim.Faults.Processes;

namespace Vivim.Faults.Cluster;

/// <summary>One gateway process of a cluster. A supervisor restarts the process 1 s after any exit.</summary>
internal sealed class ClusterNode : IAsyncDisposable
{
    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(60);

    private readonly string settings;
    private readonly IReadOnlyList<string> command;
    private readonly string logFolder;
    private readonly CancellationTokenSource stop = new();
    private readonly Lazy<VivimClient> client;
    private readonly HttpClient http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(2) };
    private readonly HttpClient scraper = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromMinutes(1) };
    private Task supervising = Task.CompletedTask;
    private LoggedProcess? process;
    private int incarnations;

    /// <param name="settings">Its settings file.</param>
    /// <param name="command">What starts it.</param>
    /// <param name="logFolder">For a file per incarnation.</param>
    public ClusterNode(int number, NodeAddress address, string data, string settings, IReadOnlyList<string> command, string logFolder)
    {
        Number = number;
        Address = address;
        Data = data;
        this.settings = settings;
        this.command = command;
        this.logFolder = logFolder;
        client = new Lazy<VivimClient>(() => VivimClient.Connect(address.Grpc));
    }

    public int Number { get; }

    public string Name => $"node{Number}";

    public NodeAddress Address { get; }

    public string Data { get; }

    public VivimClient Client => client.Value;

    /// <summary>Further environment variables, for its next start.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    /// <summary>Whether it is started again when it ends.</summary>
    public bool IsSupervised { get; private set; }

    /// <summary>How often the supervisor has started it again.</summary>
    public int Restarts { get; private set; }

    public IEnumerable<string> Logs => Directory.GetFiles(logFolder, $"{Name}-*.log").Order(StringComparer.Ordinal);

    public int ProcessId =>
        process is { HasExited: false } ? process.Id : throw new FaultsException($"{Name} does not run: {process?.LastLines()}");

    /// <summary>Starts it, and again whenever it ends, until it is stopped or killed for good.</summary>
    public void Start()
    {
        IsSupervised = true;
        Launch();
        supervising = SuperviseAsync(stop.Token);
    }

    /// <summary>Whether /readyz answers 200.</summary>
    public Task<bool> IsReadyAsync(CancellationToken cancellationToken) => SucceedsAsync(Address.Ready, cancellationToken);

    /// <summary>Whether /servez answers 200.</summary>
    public Task<bool> IsServingAsync(CancellationToken cancellationToken) =>
        SucceedsAsync(new Uri(Address.Ready, "/servez"), cancellationToken);

    private async Task<bool> SucceedsAsync(Uri check, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await http.GetAsync(check, cancellationToken);
            return answer.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>The text at /metrics. A busy node may take many seconds.</summary>
    /// <exception cref="FaultsException">The node does not answer.</exception>
    public async Task<string> ScrapeAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await scraper.GetStringAsync(Address.Metrics, cancellationToken);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new FaultsException($"{Name} serves no metrics: {e.Message}", e);
        }
    }

    /// <summary>SIGKILL; the supervisor starts it again.</summary>
    public Task KillAsync() => process!.KillAsync();

    /// <summary>SIGKILL, and it stays down until <see cref="Start"/>.</summary>
    public async Task KillForGoodAsync()
    {
        IsSupervised = false;
        await process!.KillAsync();
        await supervising;
    }

    /// <summary>SIGTERM, and it stays down until <see cref="Start"/>.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> StopAsync(CancellationToken cancellationToken)
    {
        IsSupervised = false;
        await process!.SignalAsync("TERM");
        var code = await process.ExitAsync(cancellationToken).WaitAsync(StopLimit, cancellationToken);
        await supervising;
        return code;
    }

    /// <summary>Stops it gracefully, and starts it with some settings changed.</summary>
    public async Task RestartAsync(IReadOnlyList<(string Key, string Value)> changes, CancellationToken cancellationToken)
    {
        await StopAsync(cancellationToken);
        foreach (var (key, value) in changes) Set(key, value);
        Start();
    }

    /// <summary>SIGSTOP.</summary>
    public Task FreezeAsync() => SystemProgram.SignalAsync("STOP", ProcessId);

    /// <summary>SIGCONT.</summary>
    public Task ThawAsync() => SystemProgram.SignalAsync("CONT", ProcessId);

    /// <summary>Runs <c>init</c> with its settings.</summary>
    public Task InitAsync(CancellationToken cancellationToken) =>
        SystemProgram.RunAsync([.. command, "init"], cancellationToken: cancellationToken);

    /// <summary>Runs the same command once more, beside itself.</summary>
    public LoggedProcess LaunchSecond() => LoggedProcess.Start(command, Path.Combine(logFolder, $"{Name}-second.log"));

    /// <summary>Deletes its chain and state databases; it must be down.</summary>
    public void WipeChain()
    {
        foreach (var file in Directory.GetFiles(Data, "chain.db*").Concat(Directory.GetFiles(Data, "state.db*"))) File.Delete(file);
    }

    /// <summary>Deletes all that is its own; genesis, keys and what is in the database are not. It must be down.</summary>
    public void Wipe()
    {
        Directory.Delete(Data, recursive: true);
        Directory.CreateDirectory(Data);
    }

    /// <summary>Sets a setting of its own, for its next start.</summary>
    /// <param name="key">Below <c>vivim</c>.</param>
    public void Set(string key, string value) => File.AppendAllText(settings, $"vivim.{key} = {value}\n");

    /// <summary>The end of its output in one line.</summary>
    public string LastLines() => process?.LastLines() ?? "it was not started";

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        IsSupervised = false;
        if (process is not null) await process.KillAsync();
        await supervising.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        process?.Dispose();
        if (client.IsValueCreated) client.Value.Dispose();
        http.Dispose();
        scraper.Dispose();
        stop.Dispose();
    }

    private void Launch() =>
        process = LoggedProcess.Start(command, Path.Combine(logFolder, $"{Name}-{++incarnations:D3}.log"), Variables);

    private async Task SuperviseAsync(CancellationToken cancellationToken)
    {
        while (IsSupervised)
        {
            await process!.ExitAsync(cancellationToken);
            if (!IsSupervised) return;
            await Task.Delay(RestartDelay, cancellationToken);
            if (!IsSupervised) return;
            Launch();
            Restarts++;
        }
    }
}
