using Npgsql;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;

namespace Vivim.Gateway.Clustering;

/// <summary>What an operator is told when the shared database cannot be used.</summary>
internal static class DatabaseRefusal
{
    public static StartException Of(DatabaseSettings database, NpgsqlException failure) =>
        new($"the database {database} cannot be used: {failure.Message.ReplaceLineEndings(" ").TrimEnd('.')}; {Advice(failure)}");

    private static string Advice(NpgsqlException failure) => (failure as PostgresException)?.SqlState switch
    {
        PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification =>
            "check vivim.database.user, and vivim.database.password-file or the environment variable VIVIM_DATABASE_PASSWORD",
        PostgresErrorCodes.InvalidCatalogName => "check vivim.database.name: the database must exist",
        _ when failure.Message.Contains("authentication method", StringComparison.Ordinal) =>
            "set the method scram-sha-256 for this user in PostgreSQL's pg_hba.conf",
        _ => "check vivim.database.host and vivim.database.port, and that PostgreSQL runs there",
    };
}
