using System.Data;
using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;
using Vivim.Sync.Documents;

namespace Vivim.Devices.Replicas;

/// <summary>An edit that is no operation yet.</summary>
/// <param name="Clock">When it was made, in microseconds since 1970.</param>
internal sealed record PendingEdit(string Document, EntryChange Change, ulong Clock);

/// <summary>The documents as a device shows them: the merged operations, and over them its pending edits.</summary>
internal sealed class EntryTable(Sql sql)
{
    public const string Schema = """
        CREATE TABLE entry (document TEXT, name TEXT, item TEXT, state BLOB NOT NULL, PRIMARY KEY (document, name, item));
        CREATE TABLE pending (
          document TEXT, name TEXT, item TEXT, change BLOB NOT NULL, clock INTEGER NOT NULL,
          PRIMARY KEY (document, name, item));
        """;

    private const string HasKey = "document = @p0 AND name = @p1 AND item = @p2";

    /// <summary>Lists the entries that have a value, by name and item.</summary>
    public List<Entry> List(string document)
    {
        var entries = ListRegisters(document).Where(row => row.Value.Live.Count > 0)
            .ToDictionary(row => row.Key, row => ToEntry(row.Key, Choose(document, row.Value.Live)));
        foreach (var edit in ListPending().Where(edit => edit.Document == document))
        {
            var key = new EntryKey(document, edit.Change.Name, edit.Change.Item);
            entries[key] = Overlay(key, entries.GetValueOrDefault(key), edit);
        }

        return
        [
            .. entries.Values.OfType<Entry>()
                .OrderBy(entry => entry.Key.Name, StringComparer.Ordinal)
                .ThenBy(entry => entry.Key.Item, StringComparer.Ordinal),
        ];
    }

    public Entry? Find(EntryKey key)
    {
        var merged = ReadRegister(key).Live is { Count: > 0 } live ? ToEntry(key, Choose(key.Document, live)) : null;
        return FindPending(key) is { } edit ? Overlay(key, merged, edit) : merged;
    }

    /// <summary>Leaves out the entries whose pending edit settles them, since it replaces all live writes.</summary>
    public List<EntryConflict> ListConflicts() =>
    [
        .. from document in (string[])[Documents.Drafts, Documents.Lists, Documents.Bookmarks]
           from row in ListRegisters(document)
           where row.Value.Live.Count > 1
           let replaced = FindPending(row.Key)?.Change.Replaces.Select(id => new Hash256(id.Span)) ?? []
           let outcome = ConflictCore.Resolve(row.Value.Live)
           where outcome.IsConflict && row.Value.Live.Select(write => write.Id).Except(replaced).Any()
           select new EntryConflict(row.Key, outcome),
    ];

    /// <summary>Records an edit that replaces what the device shows.</summary>
    /// <param name="value">Null to remove the entry.</param>
    public void Edit(EntryKey key, string? value, ulong clock)
    {
        var change = new EntryChange { Name = key.Name, Item = key.Item };
        if (value is not null) change.Value = value;
        // A pending edit hides the writes that have arrived after it, so the person has not seen those.
        change.Replaces.AddRange(
            FindPending(key)?.Change.Replaces
            ?? ReadRegister(key).Live.Take(EntryRules.MaxReplaced).Select(write => ByteString.CopyFrom(write.Id.Bytes)));
        EntryRules.Validate(change);
        WritePending(key, new PendingEdit(key.Document, change, clock));
    }

    /// <summary>Makes a signed change pending again. An edit that is pending already is the later one, and wins.</summary>
    public void Reopen(Hash256 id, PendingEdit signed)
    {
        var key = new EntryKey(signed.Document, signed.Change.Name, signed.Change.Item);
        var edit = FindPending(key) ?? signed;
        var replaced = edit.Change.Replaces.Append(ByteString.CopyFrom(id.Bytes)).Union(signed.Change.Replaces).ToList();
        edit.Change.Replaces.Clear();
        edit.Change.Replaces.AddRange(replaced.TakeLast(EntryRules.MaxReplaced));
        WritePending(key, edit);
    }

    /// <summary>Takes over another store's pending edit, unless the entry has a later one here.</summary>
    public void Inherit(PendingEdit edit)
    {
        var key = new EntryKey(edit.Document, edit.Change.Name, edit.Change.Item);
        if (FindPending(key) is not { } own || own.Clock < edit.Clock) WritePending(key, edit);
    }

    /// <summary>Lists the pending edits, oldest first.</summary>
    public List<PendingEdit> ListPending() => QueryPending("ORDER BY clock, rowid");

    public void ClearPending() => sql.Execute("DELETE FROM pending");

    public void ClearMerged() => sql.Execute("DELETE FROM entry");

    public void Merge(EntryKey key, IEnumerable<Register> states) => sql.Execute(
        "REPLACE INTO entry (document, name, item, state) VALUES (@p0, @p1, @p2, @p3)",
        key.Document, key.Name, key.Item, Register.Merge([ReadRegister(key), .. states]).ToBytes());

    private static Write Choose(string document, IReadOnlyList<Write> live) => document == Documents.Reads
        ? live.OrderByDescending(write => ToCursor(write.Value)).First()
        : ConflictCore.Resolve(live).Winner;

    private static EventCursor ToCursor(string? value) =>
        EventCursor.TryParse(value ?? "", out var cursor) ? cursor : default;

    private static Entry? ToEntry(EntryKey key, Write write) =>
        write.Value is null ? null : new Entry(key, write.Value, (long)(write.Clock / 1_000), IsPending: false);

    private static Entry? Overlay(EntryKey key, Entry? merged, PendingEdit edit)
    {
        if (!edit.Change.HasValue) return null;
        return key.Document == Documents.Reads && ToCursor(merged?.Value) > ToCursor(edit.Change.Value)
            ? merged
            : new Entry(key, edit.Change.Value, (long)(edit.Clock / 1_000), IsPending: true);
    }

    private void WritePending(EntryKey key, PendingEdit edit)
    {
        sql.Execute($"DELETE FROM pending WHERE {HasKey}", key.Document, key.Name, key.Item);
        if (!edit.Change.HasValue && edit.Change.Replaces.Count == 0) return;
        sql.Execute(
            "INSERT INTO pending (document, name, item, change, clock) VALUES (@p0, @p1, @p2, @p3, @p4)",
            key.Document, key.Name, key.Item, edit.Change.ToByteArray(), (long)edit.Clock);
    }

    private PendingEdit? FindPending(EntryKey key) =>
        QueryPending($"WHERE {HasKey}", key.Document, key.Name, key.Item).SingleOrDefault();

    private List<PendingEdit> QueryPending(string clause, params object[] values) => sql.Query(
        $"SELECT document, change, clock FROM pending {clause}",
        row => new PendingEdit(
            row.GetString("document"),
            EntryChange.Parser.ParseFrom((byte[])row["change"]),
            (ulong)row.GetInt64("clock")),
        values);

    private Register ReadRegister(EntryKey key) => sql.Query(
        $"SELECT state FROM entry WHERE {HasKey}",
        row => Register.FromBytes((byte[])row[0]),
        key.Document, key.Name, key.Item).SingleOrDefault(Register.Empty);

    private List<KeyValuePair<EntryKey, Register>> ListRegisters(string document) => sql.Query(
        "SELECT name, item, state FROM entry WHERE document = @p0 ORDER BY name, item",
        row => KeyValuePair.Create(
            new EntryKey(document, row.GetString("name"), row.GetString("item")), Register.FromBytes((byte[])row["state"])),
        document);
}
