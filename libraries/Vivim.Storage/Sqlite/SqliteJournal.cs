using Vivim.Storage.Schemas;

namespace Vivim.Storage.Sqlite;

/// <summary>
/// The file of an actor's journal. Akka.Persistence.Sql reads and writes its tables, and would create them exactly as defined here. The
/// node creates them first, so that it can compare the schema later.
/// </summary>
public static class SqliteJournal
{
    /// <summary>The tables.</summary>
    public static readonly Schema Schema = new(new Migration(1, """
        CREATE TABLE IF NOT EXISTS journal (
          ordering INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT, created INTEGER NOT NULL, deleted Bit NOT NULL,
          persistence_id NVarChar(255) NOT NULL, sequence_number INTEGER NOT NULL, message VarBinary NOT NULL,
          manifest NVarChar(500) NULL, identifier INTEGER NULL, writer_uuid NVarChar(128) NULL);
        CREATE UNIQUE INDEX IF NOT EXISTS journal_uq ON journal (persistence_id, sequence_number);
        CREATE INDEX IF NOT EXISTS journal_created_idx ON journal (created);
        CREATE INDEX IF NOT EXISTS journal_sequence_number_idx ON journal (sequence_number);
        CREATE TABLE IF NOT EXISTS tags (
          ordering_id INTEGER NOT NULL, tag NVarChar(64) NOT NULL, sequence_nr INTEGER NOT NULL, persistence_id NVarChar(255) NOT NULL,
          CONSTRAINT PK_tags PRIMARY KEY (ordering_id, tag));
        CREATE INDEX IF NOT EXISTS tags_persistence_id_sequence_nr_idx ON tags (persistence_id, sequence_nr);
        CREATE INDEX IF NOT EXISTS tags_tag_idx ON tags (tag);
        """));

    /// <summary>Returns the journal file of one group of persistent actors.</summary>
    public static DatabaseFile FileOf(string group) => new($"journal-{group}.db", Schema);
}
