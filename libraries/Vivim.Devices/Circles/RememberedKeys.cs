using Vivim.Devices.Keys;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>What a device has read before its last message to a circle.</summary>
/// <param name="Operator">The first page of the mailbox, without its items.</param>
internal sealed record SendingView(
    string Circle, GetMailboxResponse Operator, MemberKeys Members, IReadOnlyDictionary<string, PersonKeys> Keys, long ReadMs);

/// <summary>
/// Lets the next message to a conversation leave in one call (docs/spec/messages.md#sending-in-one-call). Nothing here is
/// trusted to be current: the node refuses the entry if it is not. Use it with the store's lock.
/// </summary>
internal sealed class RememberedKeys
{
    private const int MaxConversations = 256;

    /// <summary>Key packages expire by time alone.</summary>
    private const long LifetimeMs = TimeSpan.MillisecondsPerHour;

    private readonly Dictionary<string, SendingView> views = new(StringComparer.Ordinal);

    /// <summary>Remembers the members of a circle, if this operator orders it and has the person's mailbox.</summary>
    public void Add(DeviceSession session, LocalCircle circle, MemberKeys members)
    {
        var conversation = Events.Conversation.Of(circle.State.Roster, session.Self);
        views.Remove(conversation);
        if (members.Condition is null || session.Operator is not { } terms || circle.State.Roster.Terms.Home != terms.Home) return;

        var self = session.Chain[session.Self];
        var named = MailboxEndpoint.Find(self.Identity.Endpoints);
        if (!self.Keys.ContainsKey(session.Options.Key.PublicKey) || (named is null ? terms.HasPeers : named != terms.Home)) return;

        if (views.Count >= MaxConversations) views.Remove(views.MinBy(view => view.Value.ReadMs).Key);
        var keys = members.Members.ToDictionary(member => member.Person, member => session.Chain[member.Person]);
        views[conversation] = new SendingView(circle.Id, terms, members, keys, session.NowMs);
    }

    public SendingView? Find(string conversation, long nowMs) =>
        views.GetValueOrDefault(conversation) is { } view && Math.Abs(nowMs - view.ReadMs) < LifetimeMs ? view : null;

    /// <summary>After any failure, the next message to each conversation asks the node first.</summary>
    public void Clear() => views.Clear();

    public void Remove(string conversation) => views.Remove(conversation);
}
