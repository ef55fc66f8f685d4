using Microsoft.Data.Sqlite;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Social.Takedowns;
using Vivim.Storage.Sqlite;

namespace Vivim.Social.Tables;

/// <summary>One connection to <see cref="FeedDatabase"/>, which keeps its statements prepared. One thread uses it at a time.</summary>
internal sealed class FeedConnection : IDisposable
{
    private const int IndexBits = 24;
    private const int MaxKnownNames = 20_000;

    private readonly Dictionary<string, SqliteCommand> statements = [];
    private readonly Dictionary<Hash256, long> names = [];

    internal FeedConnection(SqliteConnection connection, TakedownFilter takedowns)
    {
        Connection = connection;
        Takedowns = takedowns;
        // Functions instead of a table, so that a takedown holds at once, and also while the file is rebuilt.
        connection.CreateFunction("has_takedowns", () => takedowns.Current.Reasons.Count > 0, isDeterministic: true);
        connection.CreateFunction(
            "is_taken_down", (byte[]? hash) => hash is not null && takedowns.Current.Reasons.ContainsKey(new Hash256(hash)));
        connection.CreateFunction("mutes_words", () => HasMutedWord is not null, isDeterministic: true);
        connection.CreateFunction("has_muted_word", (byte[] bytes) => HasMutedWord!(Document.FromBytes(bytes)));
    }

    /// <summary>Matches the muted words of the reader whose statement runs. Null if there are none.</summary>
    internal Func<Document, bool>? HasMutedWord { get; set; }

    internal TakedownFilter Takedowns { get; }

    internal SqliteConnection Connection { get; }

    /// <summary>The cache that this connection's reads may use. Null for the writer, which sees uncommitted rows.</summary>
    internal ViewCache? Views { get; init; }

    /// <summary>The version of <see cref="Views"/> before the present transaction began.</summary>
    internal long ViewVersion { get; private set; }

    /// <summary>What the present transaction has changed of the cached views.</summary>
    internal ViewChanges Changes { get; } = new();

    public void Dispose()
    {
        foreach (var statement in statements.Values) statement.Dispose();
        Connection.Dispose();
    }

    /// <summary>A cursor as one number that keeps the order. A cursor that no event can have is clamped.</summary>
    internal static long NumberOf(EventCursor cursor) =>
        ((long)Math.Min(cursor.Height, 1UL << 38) << IndexBits) | Math.Min(cursor.Index, (1u << IndexBits) - 1);

    internal static EventCursor CursorOf(long number) => new((ulong)(number >> IndexBits), (uint)(number & ((1 << IndexBits) - 1)));

    /// <summary>Parameters are named <c>$0</c>, <c>$1</c> and so on.</summary>
    internal int Execute(string sql, params ReadOnlySpan<object> values) => Prepare(sql, values).ExecuteNonQuery();

    internal List<T> Query<T>(string sql, Func<SqliteDataReader, T> read, params ReadOnlySpan<object> values)
    {
        using var rows = Prepare(sql, values).ExecuteReader();
        var found = new List<T>();
        while (rows.Read()) found.Add(read(rows));
        return found;
    }

    /// <summary>The number of a person or a post, or 0 if it has none. Rows hold these numbers, so a whole graph fits few pages.</summary>
    internal long Find(in Hash256 name) =>
        Query("SELECT id FROM name WHERE hash = $0", row => row.GetInt64(0), name.ToArray()).SingleOrDefault();

    /// <summary>The number of a person or a post, which gets one if it has none.</summary>
    internal long Name(in Hash256 name)
    {
        if (names.TryGetValue(name, out var id)) return id;
        if (names.Count == MaxKnownNames) names.Clear();
        if ((id = Find(name)) == 0)
            id = Query("INSERT INTO name (hash) VALUES ($0) RETURNING id", row => row.GetInt64(0), name.ToArray())[0];
        return names[name] = id;
    }

    internal long Name(in Did person) => Name(person.Identifier);

    /// <summary>Runs work in one transaction, which sees one state of the file.</summary>
    internal T Transact<T>(Func<FeedConnection, T> work)
    {
        ViewVersion = Views?.Version ?? 0;
        Changes.Clear();
        Execute("BEGIN");
        try
        {
            var result = work(this);
            Execute("COMMIT");
            return result;
        }
        catch
        {
            names.Clear();
            if (SQLitePCL.raw.sqlite3_get_autocommit(Connection.Handle) == 0) Execute("ROLLBACK");
            throw;
        }
    }

    private SqliteCommand Prepare(string sql, ReadOnlySpan<object> values)
    {
        if (!statements.TryGetValue(sql, out var statement)) statements[sql] = statement = Connection.Statement(sql, values.Length);
        return statement.With(values);
    }
}
