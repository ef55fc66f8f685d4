using System.Security.Cryptography;
using Vivim.Protocol;
using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Backups.Log;

/// <summary>Tables whose changes go into one stream of the backup log.</summary>
/// <param name="Stream">One word in lower case.</param>
/// <param name="Reader">A connection that the log may occupy while it writes.</param>
/// <param name="Writer">The part's own connection. A second writer of a SQLite file would make both sleep.</param>
public sealed record LoggedTables(
    string Stream, Schema Schema, IReadOnlyList<string> Tables, SqlDatabase Reader, SqlDatabase Writer);

/// <summary>Takes one node's notes of a stream out of the <see cref="ChangeTables"/>. One thread ships them.</summary>
public sealed class ChangeFeed(LoggedTables source, string node)
{
    /// <summary>With more notes, a backup is cheaper than catching up, and a node that is gone would fill the database.</summary>
    private const int MaxBacklog = 1_000_000;

    private const string IsOwn = ChangeDialect.IsOwn;

    private readonly ChangeDialect dialect = ChangeDialect.Of(source.Reader);
    private readonly Lazy<List<TableShape>> tables = new(() => TableShape.Read(source.Schema, source.Tables));
    private volatile bool isOpen;

    /// <summary>The stream's name.</summary>
    public string Stream => source.Stream;

    private bool IsShared => source.Reader is SharedDatabase;

    /// <summary>Makes the database note this node's changes, unless it has done so without a break.</summary>
    /// <returns>Whether there was a break, so that no earlier backup leads to the present.</returns>
    public bool Open(long nowMs)
    {
        var isNew = false;
        source.Writer.Transact(sql =>
        {
            if (dialect.Install(sql, Stream, tables.Value)) Forget(sql, "stream = @p0", Stream);
            isNew = ReadPosition(sql)?.Version != source.Schema.Version;
            if (!isNew) return;

            Forget(sql, IsOwn, node, Stream);
            dialect.AwaitWriters(sql);
            var position = new LogPosition(node, Stream, CreateId(), nowMs, source.Schema.Version);
            sql.Execute(ChangeTables.InsertPosition, ChangeTables.ToValues(position));
        });
        isOpen = true;
        return isNew;
    }

    /// <summary>Stops the notes for a node that makes no backups.</summary>
    public void Close()
    {
        var isNoted = source.Reader.Read(sql => ChangeTables.Exist(sql, IsShared) && ReadPosition(sql) is not null);
        if (isNoted) source.Writer.Transact(sql => Forget(sql, IsOwn, node, Stream));
    }

    /// <summary>Reads how far the stream is logged. Null if its changes are not noted.</summary>
    public LogPosition? ReadPosition() => isOpen ? source.Reader.Read(ReadPosition) : null;

    /// <summary>Whether there are notes. Null if the feed must be opened.</summary>
    public bool? HasChanges() => !isOpen ? null : source.Reader.Query(
        $"SELECT EXISTS (SELECT 1 FROM backup_change WHERE {IsOwn}) FROM backup_position WHERE {IsOwn}",
        row => (bool?)row.GetBoolean(0),
        node,
        Stream).SingleOrDefault();

    /// <summary>Gives up the notes of each node that is too far behind. Its next backup starts afresh.</summary>
    public void DropOverflow()
    {
        if (!isOpen) return;
        var behind = source.Reader.Query(
            $"SELECT node FROM backup_change WHERE stream = @p0 GROUP BY node HAVING count(*) > {MaxBacklog}",
            row => row.GetString(0),
            Stream);
        foreach (var other in behind) source.Writer.Transact(sql => Forget(sql, IsOwn, other, Stream));
    }

    /// <summary>
    /// Writes the present rows of all noted keys as one batch, syncs it, and then deletes the notes.
    /// The notes and the rows come from one snapshot, so the batch leads to a state that the database has had.
    /// </summary>
    public void Ship(LogWriter log, long nowMs)
    {
        Action<Sql>? acknowledge = null;
        source.Reader.Use(connection =>
        {
            using var snapshot = source.Reader.BeginSnapshot(connection);
            var sql = new Sql(connection, snapshot);
            if (ReadPosition(sql) is not { } position) return false;

            var isShipped = SelectSeen(sql);
            var id = WriteBatch(log, position, nowMs, ReadBodies(sql));
            acknowledge = writer => writer.Execute(
                $"DELETE FROM backup_change WHERE {isShipped}; UPDATE backup_position SET id = @p2, at_ms = @p3 WHERE {IsOwn}",
                [node, Stream, id.ToArray(), nowMs]);
            if (!IsShared) return true;

            // A disk that hangs must not keep the server from cleaning up.
            sql.Execute("SET LOCAL idle_in_transaction_session_timeout = '1min'");
            log.Sync();
            acknowledge(sql);
            snapshot.Commit();
            return true;
        });
        if (IsShared || acknowledge is null) return;

        // After the snapshot, which would keep the file's write-ahead log from being emptied.
        log.Sync();
        source.Writer.Transact(acknowledge);
    }

    /// <summary>
    /// Hands over the noted keys of a file's table with a key of one text, and then deletes the notes. It holds no
    /// snapshot meanwhile, so the work may take long.
    /// </summary>
    public void Consume(Action<List<string>> work)
    {
        var isSeen = source.Reader.Read(SelectSeen);
        work(source.Reader.Query($"SELECT DISTINCT key1 FROM backup_change WHERE {isSeen}", row => row.GetString(0), node, Stream));
        source.Writer.Execute($"DELETE FROM backup_change WHERE {isSeen}", node, Stream);
    }

    private static Hash256 CreateId() => new(RandomNumberGenerator.GetBytes(Hash256.Size));

    private static void Forget(Sql sql, string condition, params object[] values) =>
        sql.Execute($"DELETE FROM backup_position WHERE {condition}; DELETE FROM backup_change WHERE {condition}", values);

    private LogPosition? ReadPosition(Sql sql) => sql.Query(
        $"SELECT node, stream, id, at_ms, version FROM backup_position WHERE {IsOwn}", ChangeTables.ReadPosition, node, Stream)
        .SingleOrDefault();

    /// <summary>
    /// Returns the condition for the notes that exist now. In PostgreSQL they commit in no order, but a snapshot deletes
    /// only what it sees. SQLite's snapshot cannot write, but its one writer numbers them in order.
    /// </summary>
    private string SelectSeen(Sql sql)
    {
        if (IsShared) return IsOwn;
        var last = sql.Number($"SELECT coalesce(max(rowid), 0) FROM backup_change WHERE {IsOwn}", node, Stream);
        return $"{IsOwn} AND rowid <= {last}";
    }

    private IEnumerable<byte[]> ReadBodies(Sql sql)
    {
        var changed = sql.Query($"SELECT DISTINCT name FROM backup_change WHERE {IsOwn}", row => row.GetString(0), node, Stream);
        foreach (var table in tables.Value.Where(table => changed.Contains(table.Name)))
        {
            using var command = sql.CreateCommand(dialect.SelectChanged(table), node, Stream);
            using var rows = command.ExecuteReader();
            foreach (var body in RowBatch.Encode(table, rows)) yield return body;
        }
    }

    /// <returns>The id of the last entry.</returns>
    private Hash256 WriteBatch(LogWriter log, LogPosition position, long nowMs, IEnumerable<byte[]> bodies)
    {
        var id = position.Id;
        using var next = bodies.GetEnumerator();
        for (var hasBody = next.MoveNext(); hasBody;)
        {
            var body = next.Current;
            hasBody = next.MoveNext();
            var entry = new LogEntry(Stream, nowMs)
            {
                Previous = id,
                Id = CreateId(),
                SinceMs = position.AtMs,
                EndsBatch = !hasBody,
            };
            log.Append(entry, body);
            id = entry.Id;
        }

        return id;
    }
}
