using Vivim.Protocol.Errors;
using Vivim.Storage.Tables;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Storage.Content;

/// <summary>
/// What persons have told their own operator: mutes, blocks and the like. The table lies beside the claims, for the whole cluster.
/// </summary>
public sealed class PreferenceTable(SqlDatabase database)
{
    /// <summary>The most preferences of one person. Every read of a feed loads them all.</summary>
    public const int MaxCount = 2_000;

    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS preference (
          owner TEXT NOT NULL, kind INTEGER NOT NULL, name TEXT NOT NULL, value TEXT NOT NULL, PRIMARY KEY (owner, kind, name));
        """;

    private const string IsNamed = "owner = @p0 AND kind = @p1 AND name = @p2";

    /// <summary>All preferences of a person.</summary>
    public List<V1.Preference> List(string owner) => database.Query(
        "SELECT kind, name, value FROM preference WHERE owner = @p0 ORDER BY kind, name",
        row => new V1.Preference { Kind = (V1.PreferenceKind)row.GetInt32(0), Name = row.GetString(1), Value = row.GetString(2) },
        owner);

    /// <summary>The names of a person's preferences of one kind.</summary>
    public List<string> ListNames(string owner, V1.PreferenceKind kind) =>
        database.Query(
            "SELECT name FROM preference WHERE owner = @p0 AND kind = @p1", row => row.GetString(0), owner, (int)kind);

    /// <summary>Changes one preference atomically.</summary>
    /// <param name="change">Gives the new value from the present one. An empty value stands for no preference.</param>
    /// <returns>The new value.</returns>
    /// <exception cref="CallRefusedException">PREFERENCES_LIMITED.</exception>
    public string Change(string owner, V1.PreferenceKind kind, string name, Func<string, string> change)
    {
        var value = "";
        database.Transact(sql =>
        {
            database.Exclude(sql, owner);
            var present = sql.Query($"SELECT value FROM preference WHERE {IsNamed}", row => row.GetString(0), owner, (int)kind, name);
            sql.Execute($"DELETE FROM preference WHERE {IsNamed}", owner, (int)kind, name);
            if ((value = change(present.SingleOrDefault(""))).Length == 0) return;
            if (sql.Number("SELECT count(*) FROM preference WHERE owner = @p0", owner) >= MaxCount)
                throw ErrorReason.PreferencesLimited.Because(
                    $"a person has at most {MaxCount} preferences: remove one", ErrorMetadata.OfLimit(MaxCount, "preferences"));
            sql.Execute("INSERT INTO preference VALUES (@p0, @p1, @p2, @p3)", owner, (int)kind, name, value);
        });
        return value;
    }
}
