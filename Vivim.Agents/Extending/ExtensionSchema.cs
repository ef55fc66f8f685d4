using System.Text.Json;
using Vivim.Actors.Parts;
using Vivim.Actors.Stores;
using Vivim.Protocol;
using Vivim.Storage.Backups;
using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Extending;

/// <summary>
/// An extension's tables, with those in which the node keeps its cursors. A node notes the migrations in its data folder,
/// so that its backups still hold the tables once the extension is removed.
/// </summary>
internal sealed class ExtensionSchema(string extension, IReadOnlyList<Migration> migrations)
{
    /// <summary>Begins the names of the node's own tables and files for an extension.</summary>
    public const string Prefix = "extension_";

    private const string NoteEnding = ".json";
    private const int MaxNoteBytes = 4 << 20;

    public string Extension => extension;

    /// <summary>By loop, where it goes on.</summary>
    public string Cursors => $"{Prefix}{extension}_cursor";

    /// <summary>By loop, the posts that it has passed before their text has arrived.</summary>
    public string Awaited => $"{Prefix}{extension}_awaited";

    /// <summary>Lists the extensions that have ever had tables on a node.</summary>
    public static IEnumerable<string> ListNoted(NodeFolder folder) =>
        FolderEntries.List(folder.FullPath, $"{Prefix}*{NoteEnding}")
            .Select(path => Path.GetFileNameWithoutExtension(path)[Prefix.Length..]);

    /// <exception cref="JsonException">The note is damaged.</exception>
    public static ExtensionSchema ReadNote(NodeFolder folder, string extension)
    {
        var json = RegularFile.Read(folder.PathOf(Prefix + extension + NoteEnding), MaxNoteBytes);
        return new ExtensionSchema(extension, JsonSerializer.Deserialize<List<Migration>>(json) ?? []);
    }

    /// <summary>
    /// Writes the note, and before it a row that stays. Empty tables are then new or lost, and never ones whose rows the
    /// extension has deleted, which an import would bring back.
    /// </summary>
    public void MarkUsed(SqlDatabase database, NodeFolder folder)
    {
        database.Execute($"INSERT INTO {Cursors} (name, next) VALUES ('', '') ON CONFLICT DO NOTHING");
        var path = folder.PathOf(Prefix + extension + NoteEnding);
        File.Delete(path);
        DurableFile.Create(path, JsonSerializer.SerializeToUtf8Bytes(migrations), UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <exception cref="ArgumentException">A migration fails, or creates what a backup or a cluster cannot hold.</exception>
    public PartTables CreateTables()
    {
        var own = $"""
            CREATE TABLE IF NOT EXISTS {Cursors} (name TEXT PRIMARY KEY, next TEXT NOT NULL);
            CREATE TABLE IF NOT EXISTS {Awaited} (
              name TEXT NOT NULL, post TEXT NOT NULL, since_ms BIGINT NOT NULL, due_ms BIGINT NOT NULL, PRIMARY KEY (name, post));
            CREATE INDEX IF NOT EXISTS {Awaited}_due ON {Awaited} (name, due_ms);

            """;
        var first = new Migration(1, own + migrations[0].Sql);
        var schema = new Schema([first, .. migrations.Skip(1)]);
        var tables = TableExport.ListTables(schema);

        // A cluster's extensions share one database with each other and with the node.
        if (tables.Except([Cursors, Awaited]).FirstOrDefault(IsForeign) is { } foreign)
        {
            throw new ArgumentException($"the name of its table {foreign} must be in lower case, and begin with {extension}_");
        }

        return new PartTables(Prefix + extension, schema, Cursors, tables)
        {
            LastResort = $"let the extension {extension} begin anew",
            Bound = $"what the extension {extension} does",
            ErasesDeleted = true,
            IsImportedByAnyNode = true,
        };
    }

    private bool IsForeign(string table) =>
        !table.StartsWith($"{extension}_", StringComparison.Ordinal)
        || !table.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '_');
}
