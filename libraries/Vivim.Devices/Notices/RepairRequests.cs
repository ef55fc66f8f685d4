using Vivim.Devices.Circles;
using Vivim.Devices.Events;
using Vivim.Devices.Store;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Notices;

/// <summary>Asks the senders of the entries that this device cannot read.</summary>
internal static class RepairRequests
{
    public static async Task SendAsync(DeviceSession session, NoticeWriter notices, CancellationToken cancellation)
    {
        var due = session.Store.Read(sql => GapTable.ListDue(sql, session.Self, session.NowMs));
        foreach (var gaps in due.Where(gap => ShareConversation(session, gap.Slot.Conversation, gap.Slot.Sender))
            .GroupBy(gap => gap.Slot.Sender))
        {
            await session.TryAsync(
                "missing messages cannot be asked for", () => SendAsync(session, notices, gaps, cancellation));
        }
    }

    /// <summary>Whether both people are still members, if the conversation is a named circle's.</summary>
    public static bool ShareConversation(DeviceSession session, string conversation, string other) =>
        Conversation.FindCircle(conversation) is not { } id
        || (session.GetNewest(id).Readers is { } roster
            && roster.RoleOf(other) >= CircleRole.Member
            && roster.RoleOf(session.Self) >= CircleRole.Member);

    private static async Task SendAsync(
        DeviceSession session, NoticeWriter notices, IGrouping<string, Gap> gaps, CancellationToken cancellation)
    {
        var person = gaps.Key;
        var state = notices.ReadState(person);
        var allowed = (int)(RequestTable.MaxPerPerson - state.Requests);
        if (allowed <= 0 || (await session.ListBlockedAsync(cancellation)).Contains(person)) return;
        foreach (var batch in gaps.Take(allowed).Chunk(NoticeReader.MaxEntries))
        {
            var requests = batch.Select(
                gap => new EntryReference { Conversation = gap.Slot.Conversation, Sequence = gap.Slot.Sequence });
            await notices.SendAsync(new NoticeDraft(person, new Notice { Requests = { requests } }), cancellation);
            state.Requests += batch.Length;
            session.Store.Stage(sql => GapTable.MarkRequested(sql, batch, session.NowMs));
            notices.Save(person);
        }
    }
}
