using Vivim.Faults.Network;
using Vivim.Faults.Processes;

namespace Vivim.Faults.Postgres;

/// <summary>Three PostgreSQL servers under Patroni with the shipped settings, and three members of etcd.</summary>
internal sealed class PatroniCluster(string folder, string address) : IClusterDatabase
{
    private const int Size = 3;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly List<LoggedProcess> etcd = [];
    private readonly List<PatroniMember> members = [];

    /// <summary>Why it cannot run here, or null.</summary>
    public static string? Missing { get; } = SystemProgram.Find("patroni") is null || SystemProgram.Find("etcd") is null
        ? "Patroni or etcd is not installed (Debian: apt-get install patroni python3-etcd etcd-server)"
        : null;

    public IReadOnlyList<int> Ports => [.. members.Select(member => member.Port)];

    public string PasswordFile => Path.Combine(folder, "password");

    /// <summary>Starts all. The first host is the primary, whose loss is the hardest case for a client.</summary>
    public async Task StartAsync(CancellationToken cancellation)
    {
        using var settings = new StreamReader(typeof(PatroniCluster).Assembly.GetManifestResourceStream("patroni.yml")!);
        await File.WriteAllTextAsync(Path.Combine(folder, "patroni.yml"), await settings.ReadToEndAsync(cancellation), cancellation);
        await PostgresServer.PrepareFolderAsync(PasswordFile, cancellation);
        var password = await File.ReadAllTextAsync(PasswordFile, cancellation);
        var variables = new Dictionary<string, string>
        {
            ["HOME"] = folder,
            ["PATRONI_ETCD3_HOSTS"] = StartEtcd(),
            ["PATRONI_POSTGRESQL_BIN_DIR"] = Path.GetDirectoryName(PostgresServer.Program("pg_controldata"))!,
            ["PATRONI_SUPERUSER_USERNAME"] = "postgres",
            ["PATRONI_SUPERUSER_PASSWORD"] = password,
            ["PATRONI_REPLICATION_USERNAME"] = "replicator",
            ["PATRONI_REPLICATION_PASSWORD"] = password,
        };
        members.AddRange(Enumerable.Range(1, Size).Select(number => new PatroniMember($"db{number}", folder, address, variables)));
        members[0].Start();
        await FindAsync("primary", cancellation);
        members[1..].ForEach(member => member.Start());
        await FindAsync("synchronous", cancellation);
        await SystemProgram.RunAsync(
            [
                PostgresServer.Program("psql")!, "-h", address, "-p", $"{members[0].Port}", "-U", "postgres",
                "-c", $"CREATE ROLE {PostgresServer.User} LOGIN PASSWORD '{password}'",
                "-c", $"CREATE DATABASE {PostgresServer.Database} OWNER {PostgresServer.User}",
            ],
            new Dictionary<string, string> { ["PGPASSWORD"] = password },
            cancellation);
    }

    /// <summary>Waits until a member has a role.</summary>
    public async Task<PatroniMember> FindAsync(string role, CancellationToken cancellation)
    {
        var index = -1;
        await Wait.UntilAsync(IsFoundAsync, Timeout, $"a database member is {role}", cancellation);
        return members[index];

        async Task<bool> IsFoundAsync()
        {
            index = Array.IndexOf(await Task.WhenAll(members.Select(member => member.HasRoleAsync(role))), true);
            return index >= 0;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in members) await member.DisposeAsync();
        foreach (var process in etcd)
        {
            await process.KillAsync();
            process.Dispose();
        }
    }

    /// <returns>The addresses for clients.</returns>
    private string StartEtcd()
    {
        var clients = Enumerable.Range(0, Size).Select(_ => $"127.0.0.1:{FreePort.Next()}").ToList();
        var peers = clients.ConvertAll(_ => $"http://127.0.0.1:{FreePort.Next()}");
        var all = string.Join(',', peers.Select((peer, i) => $"etcd{i}={peer}"));
        foreach (var (i, peer) in peers.Index())
        {
            var data = Path.Combine(folder, $"etcd{i}");
            etcd.Add(LoggedProcess.Start(
                [
                    "etcd", $"--name=etcd{i}", $"--data-dir={data}", $"--initial-cluster={all}",
                    $"--listen-peer-urls={peer}", $"--initial-advertise-peer-urls={peer}",
                    $"--listen-client-urls=http://{clients[i]}", $"--advertise-client-urls=http://{clients[i]}",
                ],
                $"{data}.log"));
        }

        return string.Join(',', clients);
    }
}
