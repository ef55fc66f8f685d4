using Akka.Actor;
using Akka.Persistence;
using Npgsql;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Gateway.Node;
using Vivim.Storage.Tables;

namespace Vivim.Gateway.Init;

/// <summary>
/// Has the journals create their tables while no other process does. If several nodes start at once on an empty database, PostgreSQL
/// refuses all but one, and the other nodes' journals never start.
/// </summary>
internal static class JournalTables
{
    /// <summary>
    /// A journal only grows. That a number cannot be written twice stops an actor that another has replaced, but not for long: once the
    /// replacement has deleted what is settled, the numbers below are free again. The plugin keeps the row of the highest number.
    /// </summary>
    private const string Growing = $"""
        CREATE OR REPLACE FUNCTION vivim_journal_grows() RETURNS trigger LANGUAGE plpgsql AS $$
        DECLARE
          highest bigint;
        BEGIN
          EXECUTE format('{HighestNumberQuery}', TG_TABLE_NAME) INTO highest USING NEW.persistence_id;
          IF NEW.sequence_number <= highest THEN
            RAISE unique_violation USING MESSAGE = format('{StaleWriterMessage}', NEW.persistence_id, highest);
          END IF;
          RETURN NEW;
        END $$;
        """;

    private const string StaleWriterMessage = "%s is at number %s already: another incarnation writes it";

    private const string HighestNumberQuery = "SELECT max(sequence_number) FROM %I WHERE persistence_id = $1";

    /// <exception cref="StartException">The tables cannot be made.</exception>
    public static async Task Make(DatabaseSettings.PostgreSql shared, IReadOnlyList<INodePart> parts, CancellationToken cancellation)
    {
        await using var connection = new NpgsqlConnection(shared.ConnectionString);
        await connection.OpenAsync(cancellation);
        // Even DDL that changes nothing locks its table, and running validators would wait behind it.
        var missing = NodeJournals.GroupsOf(parts).Where(group => !IsComplete(connection, group)).ToList();
        if (missing.Count > 0)
        {
            using var database = NodeJournals.Open(shared);
            using var system = ActorSystem.Create("vivim-init", AkkaConfiguration.OfJournals(database, parts));
            foreach (var group in missing) await Start(system, group, shared);
            await system.Terminate();
        }

        var triggers = missing.Select(group =>
            $"DROP TRIGGER IF EXISTS grows ON {group}_journal; "
            + $"CREATE TRIGGER grows BEFORE INSERT ON {group}_journal FOR EACH ROW EXECUTE FUNCTION vivim_journal_grows();");
        await using var command = new NpgsqlCommand(Growing + string.Join('\n', triggers), connection);
        await command.ExecuteNonQueryAsync(cancellation);
    }

    private static bool IsComplete(NpgsqlConnection connection, string group) => new Sql(connection, null).Number(
        """
        SELECT count(*) FROM pg_trigger
        WHERE tgname = 'grows' AND tgenabled = 'O' AND tgrelid = to_regclass(@p0) AND to_regclass(@p0 || '_tags') IS NOT NULL
        """,
        $"{group}_journal") > 0;

    /// <summary>A journal answers when its tables are there.</summary>
    private static async Task Start(ActorSystem system, string group, DatabaseSettings.PostgreSql shared)
    {
        if (await NodeJournals.Start(system, group, CancellationToken.None)) return;
        throw new StartException(
            $"the tables of vivim-journals.{group} cannot be made in {shared.Place}: see that {shared.User} may create tables there");
    }
}
