using Vivim.Storage.Backups;
using Vivim.Storage.Postgres;
using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;

namespace Vivim.Chats.Tables;

/// <summary>The tables of people's assistants, and where they lie on a lone node, in a cluster and in a backup.</summary>
internal static class ChatData
{
    public static readonly Schema Schema = new(new Migration(1, ChatTables.Schema));

    public static readonly SharedSchema SharedSchema = new("chat_account", Schema);

    public static readonly TableExport Export = new("chat", Schema, ["chat_account", "chat_thread", "chat_message"]);

    public static readonly DatabaseFile File = new("chat.db", Schema)
    {
        Remedy = $"remove it with its -wal and -shm files; then copy {Export.File.Name} from a backup into the data "
            + "folder, or go on without the assistants' threads and people's own budgets",
    };
}

/// <summary>A lone node's file <c>chat.db</c>. A cluster keeps these tables in PostgreSQL.</summary>
internal sealed class ChatFile : FileDatabase
{
    public ChatFile(string path)
        : base(path, ChatData.Schema) => Execute("PRAGMA secure_delete = ON");
}
