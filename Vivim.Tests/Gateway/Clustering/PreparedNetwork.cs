using Npgsql;
using Vivim.Actors.Settings;
using Vivim.Faults.Postgres;
using Vivim.Storage.Postgres;
using Vivim.Storage.Tables;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>A PostgreSQL server, and a network of two validators prepared in it.</summary>
public sealed class PreparedNetwork : IAsyncLifetime
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("vivim-postgres-");
    private readonly NodeFiles files = new();

    internal PostgresServer Server { get; private set; } = null!;

    internal string Network => files.PathOf("network");

    internal NodeExit Prepared { get; private set; } = null!;

    internal DatabaseSettings.PostgreSql Settings =>
        new("127.0.0.1", Server.Port, PostgresServer.Database, PostgresServer.User, File.ReadAllText(Server.PasswordFile));

    public async ValueTask InitializeAsync()
    {
        if (PostgresServer.Missing is not null) return;
        if (!OperatingSystem.IsWindows()) folder.UnixFileMode |= UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        Server = await PostgresServer.CreateAsync(folder.CreateSubdirectory("server").FullName, ["127.0.0.1"], CancellationToken.None);
        Prepared = await InitAsync(files, Network);
    }

    public async ValueTask DisposeAsync()
    {
        if (Server is not null) await Server.DisposeAsync();
        folder.Delete(recursive: true);
        files.Dispose();
    }

    /// <summary>Runs <c>init</c> and then the node, as compose does at each start.</summary>
    internal static async Task<NodeProcess> InitAndStartAsync(NodeStart start)
    {
        var init = await NodeProcess.RunAsync(start with { Arguments = ["init"] });
        Assert.True(init.Code == 0, init.Error);
        return await NodeProcess.StartAsync(start);
    }

    /// <summary>Opens tables without a pool, so that no connection stays behind.</summary>
    internal SharedDatabase OpenTables(SharedSchema schema, string database = PostgresServer.Database) =>
        new(new PostgresPool((Settings with { Name = database }).ConnectionString + ";Pooling=false", Settings.Hosts.Single), schema);

    internal string Database(string? host = null, int? port = null, string? passwordFile = null) => $$"""
        database {
          provider = postgresql
          host = "{{host ?? "127.0.0.1"}}"
          port = {{port ?? Server.Port}}
          password-file = "{{passwordFile ?? Server.PasswordFile}}"
        }
        """;

    /// <summary>Prepares a network for nodes on 127.0.0.1.</summary>
    internal Task<NodeExit> InitAsync(NodeFiles own, string network, string? database = null, params string[] options) =>
        NodeProcess.RunAsync(new NodeStart(own)
        {
            Settings = $"{database ?? Database()}\ngenesis.validators = 2, cluster.seed-nodes = \"127.0.0.1:1\"",
            Arguments = ["init", "--network", network, .. options],
        });

    /// <summary>How to start a node of the cluster.</summary>
    internal NodeStart Node(
        NodeFiles own, string name, int port, string? database = null, string? network = null, string more = "") => new(own)
        {
            Settings = $$"""
            network = "{{network ?? Network}}"
            cluster { name = {{name}}, port = {{port}}, seed-nodes = "127.0.0.1:{{port}}", home-of = "1, 2" }
            {{database ?? Database()}}
            {{more}}
            """,
        };
}
