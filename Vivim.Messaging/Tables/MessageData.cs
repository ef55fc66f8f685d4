using Vivim.Storage.Backups;
using Vivim.Storage.Postgres;
using Vivim.Storage.Schemas;
using Vivim.Storage.Tables;

namespace Vivim.Messaging.Tables;

/// <summary>The tables of circles and mailboxes, and where they lie on a lone node, in a cluster and in a backup.</summary>
internal static class MessageData
{
    public static readonly Schema Schema = new(
        new Migration(
            1,
            HomeKeyTable.Schema + CircleTable.Schema + EntryTable.Schema + MemberTable.Schema + MailboxTable.Schema
                + RouteTable.Schema),
        new Migration(2, EntryTable.RetentionSchema + MemberTable.StaySchema),
        new Migration(3, MemberTable.BackfillInvitations),
        new Migration(4, EntryTable.HealingSchema + CircleTable.HashSchema + HeadTable.Schema));

    public static readonly SharedSchema SharedSchema = new("circle", Schema);

    /// <summary>The key comes first, so that a node which needs one waits for the import. Routes are derived.</summary>
    public static readonly TableExport Export = new(
        "messages",
        Schema,
        [
            "home_key", "circle", "circle_roster", "circle_source", "circle_entry", "circle_member", "mailbox",
            "mailbox_contact", "circle_stay",
        ]);

    public static readonly DatabaseFile File = new("messages.db", Schema)
    {
        Remedy = $"remove it with its -wal and -shm files; then copy {Export.File.Name} from a backup into the data "
            + "folder, or go on without the circles and mailboxes",
    };
}

/// <summary>A lone node's file <c>messages.db</c>. A cluster keeps these tables in PostgreSQL.</summary>
internal sealed class MessageFile(string path) : FileDatabase(path, MessageData.Schema);
