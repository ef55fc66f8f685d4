using Vivim.Actors.Stores;
using Vivim.Storage.Schemas;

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

    /// <summary>The key comes first, so that a node which needs one waits for the import. Routes are derived.</summary>
    public static readonly PartTables Tables = new(
        "messages",
        Schema,
        mainTable: "circle",
        [
            "home_key", "circle", "circle_roster", "circle_source", "circle_entry", "circle_member", "mailbox",
            "mailbox_contact", "circle_stay",
        ])
    {
        LastResort = "go on without the circles and mailboxes",
    };
}
