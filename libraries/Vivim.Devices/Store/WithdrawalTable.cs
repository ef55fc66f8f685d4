using Vivim.Storage.Tables;

namespace Vivim.Devices.Store;

/// <summary>
/// The person's entries that still hold what is deleted, until a log shows that they are withdrawn. It also knows the
/// carriers of each event: the archive's segments and the resends that have a copy of it.
/// </summary>
internal static class WithdrawalTable
{
    /// <summary>A withdrawal's sender is null for a carrier, which is always the person's own.</summary>
    internal const string Schema = """
        CREATE TABLE withdrawal (
          circle TEXT NOT NULL, sequence INTEGER NOT NULL, sender TEXT, PRIMARY KEY (circle, sequence)) WITHOUT ROWID;
        CREATE TABLE carrier (
          event TEXT NOT NULL, circle TEXT NOT NULL, sequence INTEGER NOT NULL, PRIMARY KEY (event, circle, sequence))
          WITHOUT ROWID;
        CREATE INDEX carrier_entry ON carrier (sequence);
        """;

    private const string IsEntry = "circle = @p0 AND sequence = @p1";

    public static void Add(Sql sql, string circle, ulong sequence, string? sender) => sql.Execute(
        "INSERT OR IGNORE INTO withdrawal (circle, sequence, sender) VALUES (@p0, @p1, @p2)",
        [circle, (long)sequence, (object?)sender ?? DBNull.Value]);

    /// <summary>Adds the carriers of an event that is being erased or removed.</summary>
    public static void AddCarriersOf(Sql sql, string id) => sql.Execute(
        "INSERT OR IGNORE INTO withdrawal (circle, sequence) SELECT circle, sequence FROM carrier WHERE event = @p0", id);

    /// <summary>Notes what one of the person's entries holds. If one of the events is deleted by now, the entry must go.</summary>
    public static void NoteCarrier(Sql sql, string circle, ulong sequence, IEnumerable<string> events, IEnumerable<string> markers)
    {
        sql.ExecuteEach(
            "INSERT OR IGNORE INTO carrier (circle, sequence, event) VALUES (@p0, @p1, @p2)",
            events.Concat(markers).Select(object[] (id) => [circle, (long)sequence, id]));
        var isStale = events.Any(id => EventTable.Find(sql, id) is not { IsErased: false })
            || markers.Any(id => EventTable.Find(sql, id) is null);
        if (isStale) Add(sql, circle, sequence, sender: null);
    }

    /// <summary>Lists the ids of the events that an entry holds.</summary>
    public static List<string> ListCarried(Sql sql, string circle, ulong sequence) =>
        sql.Query($"SELECT event FROM carrier WHERE {IsEntry}", row => row.GetString(0), circle, (long)sequence);

    /// <summary>Lists all due entries. Some may be of other senders, who alone can withdraw them.</summary>
    public static List<DueWithdrawal> List(Sql sql) => sql.Query(
        "SELECT circle, sequence, sender FROM withdrawal",
        row => new DueWithdrawal((string)row["circle"], (ulong)(long)row["sequence"], row["sender"] as string));

    /// <summary>Lists those of some entries that are still due.</summary>
    public static List<ulong> ListDue(Sql sql, string circle, IEnumerable<ulong> sequences) =>
        [.. sequences.Where(one => sql.Number($"SELECT count(*) FROM withdrawal WHERE {IsEntry}", circle, (long)one) > 0)];

    /// <summary>Forgets what some entries hold, once other entries hold it too.</summary>
    public static void RemoveCarriers(Sql sql, string circle, IEnumerable<ulong> sequences) =>
        sql.ExecuteEach($"DELETE FROM carrier WHERE {IsEntry}", sequences.Select(object[] (one) => [circle, (long)one]));

    /// <summary>Forgets entries that are withdrawn, or that the person cannot withdraw.</summary>
    public static void Remove(Sql sql, string circle, IEnumerable<ulong> sequences)
    {
        RemoveCarriers(sql, circle, sequences);
        sql.ExecuteEach($"DELETE FROM withdrawal WHERE {IsEntry}", sequences.Select(object[] (one) => [circle, (long)one]));
    }
}

/// <summary>An entry that holds what is deleted.</summary>
/// <param name="Sequence">Its first one.</param>
/// <param name="Sender">Null if it is known to be the person's own.</param>
internal sealed record DueWithdrawal(string Circle, ulong Sequence, string? Sender);
