using Vivim.Storage.Backups;
using Vivim.Storage.Postgres;
using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;

namespace Vivim.Actors.Stores;

/// <summary>A part's tables: a SQLite file on a lone node, PostgreSQL in a cluster, and an export in a backup.</summary>
/// <param name="name">One word in lower case. It names the file and the export.</param>
/// <param name="mainTable">A table that every version has.</param>
/// <param name="exported">The tables that a backup holds. If there are none, the part must say why.</param>
public sealed class PartTables(string name, Schema schema, string mainTable, IReadOnlyList<string> exported)
{
    /// <summary>What an operator can do without the file and a backup, such as "go on without the notes".</summary>
    public required string LastResort { get; init; }

    /// <summary>The name of the file, without its ending.</summary>
    public string Name => name;

    /// <summary>What keeps the tables from growing, for people. A total in the node's holdings names itself.</summary>
    public string Bound { get; init; } = "";

    /// <summary>Whether the file overwrites deleted rows, because they hold private text or keys.</summary>
    public bool ErasesDeleted { get; init; }

    /// <summary>Whether a node that joins may fill the empty tables from its backup, since the founder may lack the part.</summary>
    public bool IsImportedByAnyNode { get; init; }

    /// <summary>The tables in a cluster.</summary>
    public SharedSchema SharedSchema { get; } = new(mainTable, schema);

    /// <summary>The tables in a backup, or null if it holds none.</summary>
    public TableExport? Export { get; } = exported.Count == 0 ? null : new(name, schema, exported);

    /// <summary>The tables on a lone node.</summary>
    public DatabaseFile File => new($"{name}.db", schema)
    {
        Remedy = "remove it with its -wal and -shm files"
            + (Export is null ? ", and " : $"; then copy {Export.File.Name} from a backup into the data folder, or ")
            + LastResort,
    };

    internal IEnumerable<DatabaseFile> Files => Export is null ? [File] : [File, Export.File];

    /// <summary>Opens one connection to a file with these tables, and creates or migrates them.</summary>
    public FileDatabase OpenFile(string path)
    {
        var file = new FileDatabase(path, schema);
        if (ErasesDeleted) file.Execute("PRAGMA secure_delete = ON");
        return file;
    }
}
