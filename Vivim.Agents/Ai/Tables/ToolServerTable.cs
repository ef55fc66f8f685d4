using Google.Protobuf;
using Vivim.Agents.Forms.V1;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Ai.Tables;

/// <summary>The cluster's tool servers, each with its sealed secret and its approved tools.</summary>
internal sealed class ToolServerTable(SqlDatabase database)
{
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS ai_tool_server (name TEXT PRIMARY KEY, stamp TEXT NOT NULL, record BYTEA NOT NULL);
        """;

    private const string LockName = "ai_tool_server";

    /// <summary>Reads a text that changes with every write, so that nodes need not poll the schemas.</summary>
    public string ReadStamp() =>
        string.Concat(database.Query("SELECT stamp FROM ai_tool_server ORDER BY name", row => row.GetString(0)));

    public List<ToolServerRecord> List() => database.Read(List);

    /// <summary>Stores records, under a lock of the whole cluster.</summary>
    /// <param name="change">Takes all records, and returns the new and the changed ones. It refuses by throwing.</param>
    public void Save(Func<List<ToolServerRecord>, IEnumerable<ToolServerRecord>> change) => database.Transact(sql =>
    {
        database.Exclude(sql, LockName);
        foreach (var record in change(List(sql)))
        {
            sql.Execute(
                """
                INSERT INTO ai_tool_server (name, stamp, record) VALUES (@p0, @p1, @p2)
                ON CONFLICT (name) DO UPDATE SET stamp = @p1, record = @p2
                """,
                record.Server.Name, $"{Guid.NewGuid():n}", record.ToByteArray());
        }
    });

    /// <summary>Deletes a server, and returns whether it was there.</summary>
    public bool Delete(string name)
    {
        var deleted = 0;
        database.Transact(sql =>
        {
            database.Exclude(sql, LockName);
            deleted = sql.Execute("DELETE FROM ai_tool_server WHERE name = @p0", name);
        });
        return deleted > 0;
    }

    private static List<ToolServerRecord> List(Sql sql) => sql.Query(
        "SELECT record FROM ai_tool_server ORDER BY name", row => ToolServerRecord.Parser.ParseFrom((byte[])row["record"]));
}
