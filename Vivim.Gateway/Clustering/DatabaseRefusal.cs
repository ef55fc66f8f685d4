using Npgsql;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;

namespace Vivim.Gateway.Clustering;

/// <summary>What an operator is told when the shared database cannot be used.</summary>
internal static class DatabaseRefusal
{
    public static StartException Of(DatabaseSettings database, NpgsqlException failure)
    {
        // A server's own answer says more than another host's silence.
        var cause = ListCauses(failure).OfType<NpgsqlException>().MaxBy(one => one is PostgresException) ?? failure;
        return new StartException($"the database {database} cannot be used: {Describe(failure)}; {Advice(cause)}");
    }

    /// <summary>Says what has failed, at each host that was tried.</summary>
    public static string Describe(NpgsqlException failure)
    {
        var causes = ListCauses(failure).Select(cause => cause.Message.ReplaceLineEndings(" ").TrimEnd('.')).Distinct();
        return (failure.InnerException is AggregateException ? "no host is the primary: " : "") + string.Join(", ", causes);
    }

    private static List<Exception> ListCauses(NpgsqlException failure) =>
        failure.InnerException is AggregateException several ? [.. several.InnerExceptions] : [failure];

    private static string Advice(NpgsqlException failure) => (failure as PostgresException)?.SqlState switch
    {
        PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification =>
            "check vivim.database.user, and vivim.database.password-file or the environment variable VIVIM_DATABASE_PASSWORD",
        PostgresErrorCodes.InvalidCatalogName => "check vivim.database.name: the database must exist",
        PostgresErrorCodes.ReadOnlySqlTransaction => "point vivim.database.host at the primary, because a standby takes no writes",
        PostgresErrorCodes.InsufficientPrivilege => "make vivim.database.user the owner of the database",
        PostgresErrorCodes.TooManyConnections => "raise PostgreSQL's max_connections",
        _ when failure.Message.Contains("suitable host", StringComparison.Ordinal) =>
            "all hosts are standbys: wait for the failover, or add the primary to vivim.database.host",
        _ when failure.Message.Contains("SSL", StringComparison.Ordinal) =>
            "PostgreSQL needs a certificate for vivim.database.host that is signed by vivim.database.tls.authority",
        _ when failure.InnerException is TimeoutException =>
            "check vivim.database.host and vivim.database.port, and that PostgreSQL and its synchronous standby run",
        _ when failure.Message.Contains("authentication method", StringComparison.Ordinal) =>
            "set the method scram-sha-256 for this user in PostgreSQL's pg_hba.conf",
        _ => "check vivim.database.host and vivim.database.port, and that PostgreSQL runs there",
    };
}
