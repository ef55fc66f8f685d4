using System.Data;
using Vivim.Extensions;

namespace Vivim.Agents.Extending;

/// <summary>Where one of an extension's loops goes on. It lies in the extension's tables, so a restore turns both back.</summary>
internal sealed class StoredCursor(IExtensionTables tables, ExtensionSchema schema, string name)
{
    public string Name => name;

    /// <summary>Reads the cursor, which is empty at first.</summary>
    public async Task<string> Read()
    {
        var rows = await tables.Query($"SELECT next FROM {schema.Cursors} WHERE name = @p0", row => row.GetString("next"), name);
        return rows.SingleOrDefault("");
    }

    /// <summary>
    /// Moves the cursor, and does the work of the passed items in the same transaction. It does neither if the cursor has
    /// moved since it was read: a node that was cut off may still run the loop, beside its successor.
    /// </summary>
    public Task Advance(string from, string to, Action<ISql> work, CancellationToken cancellation)
    {
        var move = $"""
            INSERT INTO {schema.Cursors} (name, next) VALUES (@p0, @p1)
            ON CONFLICT (name) DO UPDATE SET next = @p1 WHERE {schema.Cursors}.next = @p2
            """;
        return tables.Write(
            sql =>
            {
                if (sql.Execute(move, name, to, from) == 1) work(sql);
            },
            cancellation);
    }
}
