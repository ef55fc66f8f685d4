using System.Data.Common;
using Vivim.Storage.Sqlite;
using Vivim.Storage.Tables;

namespace Vivim.Storage.Backups;

/// <summary>Carries a cluster's journal through a backup, in the form of a lone node's journal file.</summary>
/// <param name="group">The group of persistent actors, such as <c>pool</c>.</param>
public sealed class JournalExport(string group) : TableExport(group, SqliteJournal.Schema, [$"{group}_journal"])
{
    /// <summary>The journal's table in PostgreSQL.</summary>
    public string SharedTable => Tables[0];

    /// <summary>Whether a file of a backup is the pool's journal, of a lone node or of a cluster.</summary>
    internal static bool HoldsPool(string file) => file is "journal-pool.db" or "pool.export.db";

    private protected override void CopyOut(DbConnection source, DbConnection export, CancellationToken cancellation) =>
        JournalRows.Copy(source, SharedTable, export, JournalRows.FileTable, cancellation);

    private protected override void CopyIn(DbConnection export, DbConnection target, CancellationToken cancellation) =>
        JournalRows.Copy(export, JournalRows.FileTable, target, SharedTable, cancellation);
}
