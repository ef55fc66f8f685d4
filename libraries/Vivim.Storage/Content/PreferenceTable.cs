using System.Data;
using System.Data.Common;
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

    /// <summary>
    /// When each preference was set or removed, so that a device can tell a lost one from a removed one.
    /// Those written by 0.1 get the earliest time. Kind 5, the read mark, has none.
    /// </summary>
    internal const string ChangeSchema = """
        DROP TABLE IF EXISTS preference_change;
        CREATE TABLE preference_change (
          owner TEXT NOT NULL, kind INTEGER NOT NULL, name TEXT NOT NULL, changed_ms BIGINT NOT NULL,
          PRIMARY KEY (owner, kind, name));
        INSERT INTO preference_change (owner, kind, name, changed_ms)
        SELECT owner, kind, name, 1 FROM preference WHERE kind <> 5;
        """;

    private const string IsNamed = "owner = @p0 AND kind = @p1 AND name = @p2";

    /// <summary>All preferences of a person.</summary>
    public List<V1.Preference> List(string owner) => database.Query(
        "SELECT kind, name, value FROM preference WHERE owner = @p0 ORDER BY kind, name",
        ReadPreference,
        owner);

    /// <summary>Lists all preferences by their owners, or returns null if there are too many.</summary>
    public ILookup<string, V1.Preference>? ListAll(int maxRows) => database.Read(sql =>
    {
        if (sql.Number("SELECT count(*) FROM preference") > maxRows) return null;
        var rows = sql.Query(
            "SELECT kind, name, value, owner FROM preference",
            row => KeyValuePair.Create(row.GetString("owner"), ReadPreference(row)));
        return rows.ToLookup(row => row.Key, row => row.Value);
    });

    /// <summary>Lists everybody who has a preference.</summary>
    public List<string> ListOwners() => database.Query("SELECT DISTINCT owner FROM preference", row => row.GetString(0));

    /// <summary>The names of a person's preferences of one kind.</summary>
    public List<string> ListNames(string owner, V1.PreferenceKind kind) =>
        database.Query(
            "SELECT name FROM preference WHERE owner = @p0 AND kind = @p1", row => row.GetString(0), owner, (int)kind);

    /// <summary>Lists the preferences of one kind that have a value, each as its owner and its name.</summary>
    /// <param name="owner">Null for everybody's.</param>
    public List<KeyValuePair<string, string>> ListWithValue(V1.PreferenceKind kind, string value, string? owner)
    {
        const string select = "SELECT owner, name FROM preference WHERE kind = @p0 AND value = @p1";
        return owner is null
            ? database.Query(select, Read, (int)kind, value)
            : database.Query($"{select} AND owner = @p2", Read, (int)kind, value, owner);

        static KeyValuePair<string, string> Read(DbDataReader row) => new(row.GetString("owner"), row.GetString("name"));
    }

    /// <summary>Changes one preference atomically, and notes no time.</summary>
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
            value = change(present.SingleOrDefault(""));
            Write(sql, owner, kind, name, value);
        });
        return value;
    }

    /// <summary>Lists the preferences but the read mark, and the latest removals, each with the time of its change.</summary>
    public List<V1.Preference> ListChanges(string owner) => database.QueryAs<V1.Preference>(
        """
        SELECT kind, name, coalesce(value, '') AS value, changed_ms
        FROM preference_change LEFT JOIN preference USING (owner, kind, name) WHERE owner = @p0 ORDER BY kind, name
        """,
        owner);

    /// <summary>Sets or removes a preference, and notes when. One that has a time counts only if that is the latest.</summary>
    /// <exception cref="CallRefusedException">PREFERENCES_LIMITED.</exception>
    public void Set(string owner, V1.Preference preference, long nowMs) => database.Transact(sql =>
    {
        database.Exclude(sql, owner);
        object[] named = [owner, (int)preference.Kind, preference.Name];
        var lastMs = sql.Number($"SELECT coalesce(max(changed_ms), 0) FROM preference_change WHERE {IsNamed}", named);
        if (preference.ChangedMs != 0 && preference.ChangedMs <= lastMs) return;
        // A new change must win, even if the last one was timed by a clock that is ahead.
        var changedMs = preference.ChangedMs != 0 ? preference.ChangedMs : Math.Max(nowMs, lastMs + 1);
        Write(sql, owner, preference.Kind, preference.Name, preference.Value);
        sql.Execute($"DELETE FROM preference_change WHERE {IsNamed}", named);
        sql.Execute(
            "INSERT INTO preference_change (owner, kind, name, changed_ms) VALUES (@p0, @p1, @p2, @p3)",
            [.. named, changedMs]);
        if (preference.Value.Length == 0) ForgetOldestRemoval(sql, owner);
    });

    /// <summary>Deletes all that a person has set or removed.</summary>
    /// <returns>The number of deleted rows.</returns>
    public int DeleteOwner(string owner) =>
        database.Execute("DELETE FROM preference WHERE owner = @p0", owner)
        + database.Execute("DELETE FROM preference_change WHERE owner = @p0", owner);

    private static V1.Preference ReadPreference(DbDataReader row) => new()
    {
        Kind = (V1.PreferenceKind)row.GetInt32("kind"),
        Name = row.GetString("name"),
        Value = row.GetString("value"),
    };

    /// <summary>Keeps a person's removals at <see cref="MaxCount"/>.</summary>
    private static void ForgetOldestRemoval(Sql sql, string owner) => sql.Execute(
        $"""
        DELETE FROM preference_change WHERE owner = @p0 AND (kind, name) IN (
          SELECT kind, name FROM preference_change LEFT JOIN preference USING (owner, kind, name)
          WHERE owner = @p0 AND value IS NULL ORDER BY changed_ms DESC LIMIT 1 OFFSET {MaxCount})
        """,
        owner);

    private static void Write(Sql sql, string owner, V1.PreferenceKind kind, string name, string value)
    {
        sql.Execute($"DELETE FROM preference WHERE {IsNamed}", owner, (int)kind, name);
        if (value.Length == 0) return;
        if (sql.Number("SELECT count(*) FROM preference WHERE owner = @p0", owner) >= MaxCount)
            throw ErrorReason.PreferencesLimited.Because(
                $"a person has at most {MaxCount} preferences: remove one", ErrorMetadata.OfLimit(MaxCount, "preferences"));
        sql.Execute(
            "INSERT INTO preference (owner, kind, name, value) VALUES (@p0, @p1, @p2, @p3)",
            owner,
            (int)kind,
            name,
            value);
    }
}
