using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Replicas.Logs;

/// <summary>Which of a person's keys support checkpoints. Only the operator also sees the devices that merely read.</summary>
internal sealed class CallerTable(Sql sql, string person)
{
    public const string Schema = """
        DROP TABLE IF EXISTS sync_caller;
        CREATE TABLE sync_caller (
          person TEXT NOT NULL, caller TEXT NOT NULL, supports BIGINT NOT NULL, seen_ms BIGINT NOT NULL,
          PRIMARY KEY (person, caller));
        """;

    /// <summary>A person has far fewer devices at a time, but may replace them without end.</summary>
    private const int MaxCallers = 200;

    public List<SyncCaller> List() => sql.Query(
        "SELECT caller, supports, seen_ms FROM sync_caller WHERE person = @p0 ORDER BY seen_ms DESC, caller",
        row => new SyncCaller
        {
            Key = row.GetString(0),
            SupportsCheckpoints = row.GetInt64(1) != 0,
            SeenMs = row.GetInt64(2),
        },
        person);

    /// <summary>Records a call, and forgets the keys beyond the most recent ones.</summary>
    public void Write(SyncCaller caller)
    {
        sql.Execute(
            """
            INSERT INTO sync_caller VALUES (@p0, @p1, @p2, @p3) ON CONFLICT (person, caller)
            DO UPDATE SET supports = excluded.supports, seen_ms = excluded.seen_ms
            """,
            person,
            caller.Key,
            caller.SupportsCheckpoints ? 1L : 0L,
            caller.SeenMs);
        sql.ExecuteEach(
            "DELETE FROM sync_caller WHERE person = @p0 AND caller = @p1",
            List().Skip(MaxCallers).Select(object[] (one) => [person, one.Key]));
    }

    public void Clear() => sql.Execute("DELETE FROM sync_caller WHERE person = @p0", person);
}
