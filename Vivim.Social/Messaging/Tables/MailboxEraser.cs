using Vivim.Actors.Stores;
using Vivim.Storage.Tables;

namespace Vivim.Social.Messaging.Tables;

/// <summary>
/// Erases a deleted account's mailbox, archive and messages, at homes and replicas alike. Rosters and commits stay,
/// since the other members need them. Repeating it is harmless.
/// </summary>
internal sealed class MailboxEraser(TableStore store)
{
    public async Task<bool> Erase(string person, CancellationToken cancellation)
    {
        // The rows of the memberships go last, because they name the logs.
        foreach (var circle in await store.Read(sql => MemberTable.ListAllCircles(sql, person), cancellation))
        {
            await store.Write(sql => EntryTable.EraseOfSender(sql, circle, person), cancellation);
        }

        await store.Write(sql => EraseMailbox(sql, person), cancellation);
        return await store.Run(store.Writer.TryPurge, cancellation);
    }

    private static int EraseMailbox(Sql sql, string person) =>
        MailboxTable.Delete(sql, person) + MemberTable.Delete(sql, person) + RouteTable.Delete(sql, person)
        + sql.Execute(FriendRequestTable.Erasure, person);
}
