using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Storage.Tables;

namespace Vivim.Social.Residents;

/// <summary>The invitation links, each by the hash of its code.</summary>
internal static class InvitationTable
{
    public const string Schema = """
        CREATE TABLE IF NOT EXISTS resident_invitation (
          id TEXT PRIMARY KEY, hash TEXT NOT NULL, note TEXT NOT NULL, uses BIGINT NOT NULL, max_uses BIGINT NOT NULL,
          expires_at_ms BIGINT NOT NULL, is_revoked BIGINT NOT NULL);
        """;

    /// <summary>The whole list must fit one answer.</summary>
    private const int MaxCount = 1_000;

    private const string Select = "SELECT id, note, uses, max_uses, expires_at_ms, is_revoked FROM resident_invitation";
    private const string DeleteEnded =
        "DELETE FROM resident_invitation WHERE is_revoked = 1 OR uses >= max_uses OR expires_at_ms <= @p0";

    public static ResidentInvitation? Find(Sql sql, string hash) =>
        sql.QueryAs<ResidentInvitation>($"{Select} WHERE id = @p0 AND hash = @p1", hash[..InvitationCode.IdLength], hash)
            .SingleOrDefault();

    public static List<ResidentInvitation> List(Sql sql) =>
        sql.QueryAs<ResidentInvitation>($"{Select} ORDER BY expires_at_ms DESC, id");

    /// <summary>Adds an invitation. A full table first forgets those that have ended.</summary>
    /// <exception cref="CallRefusedException">RESIDENTS_LIMITED.</exception>
    public static int Add(Sql sql, ResidentInvitation invitation, string hash, long nowMs)
    {
        if (sql.Number("SELECT count(*) FROM resident_invitation") >= MaxCount && sql.Execute(DeleteEnded, nowMs) == 0)
        {
            throw ErrorReason.ResidentsLimited.Because($"{MaxCount} invitations are open: revoke one");
        }

        return sql.Execute(
            """
            INSERT INTO resident_invitation (id, hash, note, uses, max_uses, expires_at_ms, is_revoked)
            VALUES (@p0, @p1, @p2, 0, @p3, @p4, 0)
            """,
            invitation.Id, hash, invitation.Note, (long)invitation.MaxUses, invitation.ExpiresAtMs);
    }

    public static void CountUse(Sql sql, string id) =>
        sql.Execute("UPDATE resident_invitation SET uses = uses + 1 WHERE id = @p0", id);

    /// <returns>Null if there is no such invitation.</returns>
    public static ResidentInvitation? Revoke(Sql sql, string id)
    {
        sql.Execute("UPDATE resident_invitation SET is_revoked = 1 WHERE id = @p0", id);
        return sql.QueryAs<ResidentInvitation>($"{Select} WHERE id = @p0", id).SingleOrDefault();
    }

    public static void RevokeAll(Sql sql) => sql.Execute("UPDATE resident_invitation SET is_revoked = 1");
}
