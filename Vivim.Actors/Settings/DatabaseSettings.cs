using Npgsql;

namespace Vivim.Actors.Settings;

/// <summary>Where journals and signer rows are kept.</summary>
public abstract record DatabaseSettings
{
    private DatabaseSettings()
    {
    }

    /// <summary>Files in the data folder.</summary>
    public sealed record Sqlite : DatabaseSettings;

    /// <summary>One PostgreSQL database for all nodes of a cluster.</summary>
    /// <param name="Host">One server or several, separated by commas. Each may have its own port.</param>
    public sealed record PostgreSql(string Host, int Port, string Name, string User, string Password) : DatabaseSettings
    {
        /// <summary>The timeout for a statement or a connection attempt, in seconds.</summary>
        private const int Limit = 10;

        private const int KeepAliveIdleSeconds = 3;
        private const int KeepAliveIntervalSeconds = 2;

        /// <summary>The PEM file of the authority that must have signed the server's certificate. Null verifies no certificate.</summary>
        public string? Authority { get; init; }

        /// <summary>The database's location, for messages. It never contains the password.</summary>
        public string Place => $"{string.Join(',', Hosts)}/{Name}";

        /// <summary>The servers, each as <c>host:port</c>.</summary>
        public IReadOnlyList<string> Hosts => DatabaseHosts.Parse(Host, Port) ?? [Host];

        /// <summary>The location of the signer rows, for messages.</summary>
        public string SignerPlace => $"the table signer of {Place}";

        /// <summary>The connections that the node may hold.</summary>
        public ConnectionBudget Budget { get; init; } = new();

        /// <summary>The connection string of the general pool.</summary>
        public string ConnectionString => GetConnectionString(ConnectionPool.General);

        /// <summary>
        /// A pool's connection string. Writes must survive a database crash, whatever the server's own setting is.
        /// By keep-alives, the server detects a dead connection within 9 s. The node needs 21 s with Linux's default of nine probes.
        /// </summary>
        public string GetConnectionString(ConnectionPool pool) => new NpgsqlConnectionStringBuilder
        {
            // Npgsql splits no port off a single Unix socket.
            Host = Hosts.Count > 1 || Host[0] is not ('/' or '@') ? string.Join(',', Hosts) : Host,
            TargetSessionAttributes = Hosts.Count > 1 ? "primary" : "any",
            Port = Port,
            Database = Name,
            Username = User,
            Password = Password,
            Timeout = Limit,
            CommandTimeout = Limit,
            // PostgreSQL reports success for a commit whose wait for the standby is cancelled, so that answer must never be read.
            CancellationTimeout = -1,
            SslMode = Authority is null ? SslMode.Prefer : SslMode.VerifyFull,
            RootCertificate = Authority,
            MaxPoolSize = Budget.GetSize(pool),
            // A reset would be one more statement at each use. Locks and settings of a session use connections without a pool.
            NoResetOnClose = true,
            TcpKeepAlive = true,
            TcpKeepAliveTime = KeepAliveIdleSeconds,
            TcpKeepAliveInterval = KeepAliveIntervalSeconds,
            Options =
                $"-c synchronous_commit=on -c tcp_keepalives_idle={KeepAliveIdleSeconds} "
                + $"-c tcp_keepalives_interval={KeepAliveIntervalSeconds} -c tcp_keepalives_count=3 -c tcp_user_timeout=9000",
            // The driver keeps one pool for each distinct string.
            ApplicationName = pool == ConnectionPool.General ? "vivim" : $"vivim/{pool}".ToLowerInvariant(),
            // The node uses a password. Without this setting, the driver looks for a Kerberos library and reports it missing.
            GssEncryptionMode = GssEncryptionMode.Disable,
            // While the database is down, any user on its machine can listen on its port. An impostor must not get the password by asking.
            RequireAuth = "ScramSHA256",
        }.ConnectionString;

        public override string ToString() => Place;
    }

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static DatabaseSettings From(SettingsReader reader) => reader.OneOf("database.provider", "sqlite", "postgresql") == "sqlite"
        ? new Sqlite()
        : new PostgreSql(
            ReadHosts(reader),
            (int)reader.Number("database.port", 1, 65_535),
            Text(reader, "database.name"),
            Text(reader, "database.user"),
            reader.Secret("database.password"))
        {
            Authority = ReadAuthority(reader),
            Budget = new((int)reader.Number("database.max-connections", ConnectionBudget.Minimum, 1_000)),
        };

    private static string ReadHosts(SettingsReader reader)
    {
        var text = Text(reader, "database.host");
        return DatabaseHosts.Parse(text, defaultPort: 1) is null
            ? throw reader.Wrong("database.host", text, "one socket, or hosts separated by commas, such as \"db1, db2:5433\"")
            : text;
    }

    private static string? ReadAuthority(SettingsReader reader) => reader.Text("database.tls.authority") switch
    {
        "" => null,
        var file when File.Exists(file) => file,
        var file => throw reader.Wrong("database.tls.authority", file, "a PEM file that can be read, or nothing"),
    };

    private static string Text(SettingsReader reader, string key) =>
        reader.Text(key) is { Length: > 0 } text ? text : throw reader.Wrong(key, "", "a name");
}
