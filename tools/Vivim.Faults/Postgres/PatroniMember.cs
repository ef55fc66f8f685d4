using Vivim.Faults.Network;
using Vivim.Faults.Processes;

namespace Vivim.Faults.Postgres;

/// <summary>One PostgreSQL server with its Patroni. A fault hits both, as it would hit their machine.</summary>
/// <param name="shared">The environment variables that all members have.</param>
internal sealed class PatroniMember(string name, string folder, string address, IReadOnlyDictionary<string, string> shared)
    : IAsyncDisposable
{
    private readonly HttpClient http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(2) };
    private readonly string api = $"127.0.0.1:{FreePort.Next()}";
    private LoggedProcess? process;
    private int starts;

    public string Name => name;

    public int Port { get; } = FreePort.Next();

    private string Data => Path.Combine(folder, name);

    public void Start()
    {
        var variables = new Dictionary<string, string>(shared)
        {
            ["PATRONI_NAME"] = name,
            ["PATRONI_RESTAPI_LISTEN"] = api,
            ["PATRONI_RESTAPI_CONNECT_ADDRESS"] = api,
            ["PATRONI_POSTGRESQL_LISTEN"] = $"{address}:{Port}",
            ["PATRONI_POSTGRESQL_CONNECT_ADDRESS"] = $"{address}:{Port}",
            ["PATRONI_POSTGRESQL_DATA_DIR"] = Data,
            ["PATRONI_POSTGRESQL_PGPASS"] = $"{Data}.pgpass",
        };
        process?.Dispose();
        process = LoggedProcess.Start(
            ["env", "-C", folder, .. PostgresServer.AsServer("patroni", [Path.Combine(folder, "patroni.yml")])],
            $"{Data}-{++starts}.log",
            variables);
    }

    /// <summary>Asks one of Patroni's health checks: <c>primary</c>, <c>replica</c> or <c>synchronous</c>.</summary>
    public async Task<bool> HasRoleAsync(string role)
    {
        try
        {
            using var answer = await http.GetAsync(new Uri($"http://{api}/{role}"));
            return answer.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Signals Patroni and the server.</summary>
    public async Task SignalAsync(string signal)
    {
        if (process is { HasExited: false }) await process.SignalAsync(signal);
        await SignalServerAsync(signal);
    }

    /// <summary>Signals only the server's processes, which are no children of Patroni.</summary>
    public async Task SignalServerAsync(string signal)
    {
        var file = Path.Combine(Data, "postmaster.pid");
        if (!File.Exists(file) || !int.TryParse(File.ReadLines(file).FirstOrDefault(), out var server)) return;
        if (!Directory.Exists($"/proc/{server}")) return;
        await SystemProgram.TryRunAsync(
            ["kill", $"-{signal}", $"{server}", .. SystemProgram.ChildrenOf(server).Select(id => $"{id}")]);
    }

    public async ValueTask DisposeAsync()
    {
        await SignalAsync("KILL");
        process?.Dispose();
        http.Dispose();
    }
}
