using Vivim.Storage.Backups;
using Vivim.Storage.Postgres;
using Vivim.Storage.Schemas;

namespace Vivim.Ai.Tables;

/// <summary>The AI tables, and where they lie on a lone node, in a cluster and in a backup.</summary>
internal static class AiData
{
    public static readonly Schema Schema = new(
        new Migration(1, KeyTable.Schema + CallTable.Schema + BatchTable.Schema + JobTable.Schema + NoteTable.Schema),
        new Migration(2, RestoreTable.Schema),
        new Migration(3, ItemTable.Schema));

    public static readonly SharedSchema SharedSchema = new("ai_key", Schema);

    /// <summary>Jobs stay out: they hold prompts, and their tasks are in no backup.</summary>
    public static readonly TableExport Export = new(
        "ai", Schema, ["ai_key", "ai_call", "ai_batch", "ai_note", "ai_item"]);

    public static readonly DatabaseFile File = new("ai.db", Schema)
    {
        Remedy = $"remove it with its -wal and -shm files; then copy {Export.File.Name} from a backup into the data "
            + "folder, or go on without the API keys, their log and the notes",
    };
}
