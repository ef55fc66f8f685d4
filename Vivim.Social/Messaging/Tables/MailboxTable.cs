using System.Data;
using Google.Protobuf;
using Vivim.Social.Messaging.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Tables;

/// <summary>A mailbox's record.</summary>
/// <param name="Version">Grows with each write. It is 0 before the first.</param>
internal sealed record MailboxRow(long Version, MailboxRecord Record);

/// <summary>The changes of one mailbox that become durable together.</summary>
internal sealed record MailboxCommit(string Owner, MailboxRow Row, IReadOnlyList<Contact> Contacts);

/// <summary>Each person's key packages, use of the quota, and decisions about strangers.</summary>
internal static class MailboxTable
{
    /// <summary>Ends the name under which a person's or an operator's notices are charged.</summary>
    public const string NoticesSuffix = "#notices";

    internal const string Schema = """
        CREATE TABLE IF NOT EXISTS mailbox (owner TEXT PRIMARY KEY, version BIGINT NOT NULL, record BYTEA NOT NULL);
        CREATE TABLE IF NOT EXISTS mailbox_contact (
          owner TEXT NOT NULL, person TEXT NOT NULL, is_accepted BIGINT NOT NULL, PRIMARY KEY (owner, person));
        """;

    public static MailboxRow Read(Sql sql, string owner) => sql.Query(
        "SELECT version, record FROM mailbox WHERE owner = @p0",
        row => new MailboxRow(row.GetInt64("version"), MailboxRecord.Parser.ParseFrom((byte[])row["record"])),
        owner).SingleOrDefault() ?? new MailboxRow(0, new MailboxRecord());

    /// <summary>Lists those who have used a device here. An outsider's row holds only their quota.</summary>
    public static List<string> ListOwners(Sql sql) =>
    [
        .. sql.Query(
            "SELECT owner, record FROM mailbox",
            row => MailboxRecord.Parser.ParseFrom((byte[])row["record"]).KeyPackages.Count > 0
                ? row.GetString("owner")
                : null)
            .OfType<string>(),
    ];

    public static List<Contact> ListContacts(Sql sql, string owner) =>
        sql.QueryAs<Contact>("SELECT person, is_accepted FROM mailbox_contact WHERE owner = @p0", owner);

    /// <returns>The number of deleted rows.</returns>
    public static int Delete(Sql sql, string owner) =>
        sql.Execute("DELETE FROM mailbox WHERE owner IN (@p0, @p1)", owner, owner + NoticesSuffix)
        + sql.Execute("DELETE FROM mailbox_contact WHERE owner = @p0", owner);

    /// <returns>False if another incarnation has written the mailbox. Nothing is written then.</returns>
    public static bool Write(Sql sql, MailboxCommit commit)
    {
        var changed = sql.ExecuteEach(
            """
            INSERT INTO mailbox (owner, version, record) VALUES (@p0, @p1, @p2) ON CONFLICT (owner)
            DO UPDATE SET version = excluded.version, record = excluded.record WHERE mailbox.version = excluded.version - 1
            """,
            [[commit.Owner, commit.Row.Version, commit.Row.Record.ToByteArray()]]);
        if (changed == 0) return false;
        sql.ExecuteEach(
            """
            INSERT INTO mailbox_contact (owner, person, is_accepted) VALUES (@p0, @p1, @p2) ON CONFLICT (owner, person)
            DO UPDATE SET is_accepted = excluded.is_accepted
            """,
            commit.Contacts.Select(object[] (contact) => [commit.Owner, contact.Person, contact.IsAccepted ? 1L : 0L]));
        return true;
    }
}
