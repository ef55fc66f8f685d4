using Vivim.Actors.Stores;
using Vivim.Storage.Schemas;

namespace Vivim.Social.Messaging.Tables;

/// <summary>The tables of circles and mailboxes, and where they lie on a lone node, in a cluster and in a backup.</summary>
internal static class MessageData
{
    /// <summary>A circle's own column of bytes does not shrink with the retention.</summary>
    public const string Sizes = """
        SELECT c.id AS key, (
          SELECT coalesce(sum(length(signature) + length(body) + length(payload)), 0) FROM circle_entry
          WHERE circle = c.id) AS bytes
        FROM circle c WHERE c.id > @p0
        """;

    public static readonly Schema Schema = new(
        new Migration(
            1,
            HomeKeyTable.Schema + CircleTable.Schema + EntryTable.Schema + MemberTable.Schema + MailboxTable.Schema
                + RouteTable.Schema),
        new Migration(2, EntryTable.RetentionSchema + MemberTable.StaySchema),
        new Migration(3, MemberTable.BackfillInvitations),
        new Migration(4, EntryTable.HealingSchema + CircleTable.HashSchema + HeadTable.Schema),
        new Migration(5, EntryTable.WithdrawalSchema + CircleTable.FreedSchema + MemberTable.CommitSchema + Retention.Schema)
        {
            IsAdditive = true,
        },
        new Migration(6, FriendRequestTable.Schema) { IsAdditive = true });

    /// <summary>The key comes first, so that a node which needs one waits for the import. Routes are derived.</summary>
    public static readonly PartTables Tables = new(
        "messages",
        Schema,
        mainTable: "circle",
        [
            "home_key", "circle", "circle_roster", "circle_source", "circle_entry", "circle_member", "mailbox",
            "mailbox_contact", "circle_stay", "circle_floor", "circle_trace", "friend_request",
        ])
    {
        Bound = "messages.keep",
        ErasesDeleted = true,
        LastResort = "go on without the circles and mailboxes",
    };
}
