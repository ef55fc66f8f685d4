using System.Threading.Channels;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Arrivals;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Tables;

namespace Vivim.Social.Messaging.Calls;

/// <summary>The new entries of chats, for the one part that tells people of them. Thread-safe.</summary>
public interface IArrivals
{
    /// <summary>What the circles on this node have stored. Each entry comes at one node of the cluster.</summary>
    ChannelReader<Arrival> Stored { get; }

    /// <summary>Lists the persons in the roster of an entry's circle, at all operators, but for its sender.</summary>
    Task<List<string>> ListOthers(Arrival arrival, CancellationToken cancellation);

    /// <summary>Says how a person's mailbox shows an entry. It is HIDDEN if it is not for them, or its sender is blocked.</summary>
    Task<MailboxStatus> ReadStatus(Reader reader, Arrival arrival, CancellationToken cancellation);
}

/// <inheritdoc/>
internal sealed class ArrivalReader(EntityContext context, MailboxReader mailboxes, IBlockList blocks) : IArrivals
{
    public ChannelReader<Arrival> Stored => context.Arrivals.Reader;

    public async Task<List<string>> ListOthers(Arrival arrival, CancellationToken cancellation)
    {
        var persons = await context.Store.Read(sql => MemberTable.ListPresent(sql, arrival.Circle), cancellation);
        persons.Remove(arrival.Sender);
        return persons;
    }

    public async Task<MailboxStatus> ReadStatus(Reader reader, Arrival arrival, CancellationToken cancellation)
    {
        var circle = await context.Store.Read(sql => MemberTable.Find(sql, $"{reader.Person}", arrival.Circle), cancellation);
        if (circle is null || !IsFor(circle.Member, arrival)) return MailboxStatus.Hidden;
        var blocked = await blocks.ListBlocked(reader.Person, cancellation);
        return blocked.Contains(arrival.Sender)
            ? MailboxStatus.Hidden
            : await mailboxes.ReadStatus(reader, circle, blocked, cancellation);
    }

    private static bool IsFor(MemberRow member, Arrival arrival)
    {
        if (member.Until > 0) return false;
        return arrival.Kind == ArrivalKind.Invitation
            ? member.Since == 0 && member.Invited == arrival.Sequence
            : member.Since > 0 && member.Covers(arrival.Sequence);
    }
}
