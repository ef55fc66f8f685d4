using Microsoft.Data.Sqlite;
using Npgsql;
using Vivim.Actors.Parts;
using Vivim.Gateway.Clustering;
using Vivim.Gateway.Configuration;
using Vivim.Ledger;
using Vivim.Ledger.Execution;
using Vivim.Ledger.Storage;
using Vivim.Protocol.Encoding;
using Vivim.Storage.Schemas;
using Vivim.Storage.Sqlite;

namespace Vivim.Gateway.Node;

/// <summary>Tells an operator why a node has not started.</summary>
internal static class StartFailure
{
    private const int SqliteReadOnly = 8;
    private const int SqliteInputOutput = 10;
    private const int SqliteFull = 13;
    private const int SqliteCannotOpen = 14;

    /// <summary>What an operator is told of a start that failed; null where it is no operator's business.</summary>
    public static StartException? Explain(Exception failure, NodeSettings settings) => (DataDamage.Of(failure) ?? failure) switch
    {
        DataDamagedException damage => new StartException(new NodeData(settings.Parts).Describe(damage)),
        LedgerMismatchException or InvalidDataException or RulesVersionUnknownException or UnauthorizedAccessException =>
            new StartException(failure.Message),
        SqliteException { SqliteErrorCode: SqliteReadOnly or SqliteInputOutput or SqliteFull or SqliteCannotOpen } => new StartException(
            $"a database in {Path.GetFullPath(settings.Data)} cannot be used: "
            + $"{failure.Message.TrimEnd('.')}: see that the disk has room and that the node may write there"),
        SqliteException or MalformedException => new StartException(
            $"a database in {Path.GetFullPath(settings.Data)} is damaged: {failure.Message.TrimEnd('.')}: put the folder back from a copy"),
        NpgsqlException e => DatabaseRefusal.Of(settings.Database, e),
        IOException or NewerSchemaException => new StartException(failure.Message),
        _ => null,
    };
}
