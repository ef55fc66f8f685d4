using Vivim.Devices.Events;
using Vivim.Devices.Store;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Devices;

/// <summary>Which messages to list.</summary>
public sealed record MessageQuery
{
    /// <summary>One conversation, or null for all but the requests and the hidden ones.</summary>
    public string? Conversation { get; init; }

    /// <summary>Whether to list only what belongs in the feed.</summary>
    public bool OnlyPosts { get; init; }

    /// <summary>Lists only messages with a lower sequence.</summary>
    public ulong Before { get; init; } = ulong.MaxValue;
}

/// <summary>A circle or a direct conversation, with its verified roster.</summary>
public sealed record KnownCircle(Roster Roster, string Conversation, MailboxStatus Status);

/// <summary>Reads what a device has decrypted. It calls no node.</summary>
public sealed class MessageHistory
{
    private const int PageSize = 100;

    private readonly DeviceStore store;
    private readonly string self;
    private readonly TimeProvider clock;

    internal MessageHistory(DeviceStore store, string self, TimeProvider clock)
    {
        this.store = store;
        this.self = self;
        this.clock = clock;
    }

    /// <summary>Whether the archive has messages for which this device has no key.</summary>
    public bool IsArchiveLocked => store.ListCircles().Select(store.ReadCircle).Any(state => state.HasLockedEntries);

    /// <summary>Lists messages, newest first, and reads only as far as the caller does.</summary>
    public IEnumerable<SocialMessage> List(MessageQuery query)
    {
        for (var offset = 0; ; offset += PageSize)
        {
            var rows = store.Read(
                sql => EventTable.ListMessages(sql, query.Conversation, query.OnlyPosts, query.Before, offset, PageSize));
            foreach (var message in View(rows)) yield return message;
            if (rows.Count < PageSize) yield break;
        }
    }

    /// <summary>Finds up to five messages whose ids begin with some hexadecimal digits in lower case.</summary>
    public IReadOnlyList<SocialMessage> Find(string prefix) => View(store.Read(sql => EventTable.Complete(sql, prefix)));

    /// <summary>Returns this reader's translation of a message's present text, or null.</summary>
    public string? FindTranslation(SocialMessage message, string language) =>
        store.Read(sql => TranslationTable.Find(sql, message, language));

    /// <summary>Lists the direct and the named circles, also those that the person has left.</summary>
    public IReadOnlyList<KnownCircle> ListCircles() =>
    [
        .. from state in store.ListCircles().Select(store.ReadCircle)
           where state.Roster?.Terms.Kind is { } kind && (kind == CircleKind.Direct || kind.IsNamed())
           select new KnownCircle(state.Roster, Conversation.Of(state.Roster, self), state.Status),
    ];

    private List<SocialMessage> View(List<EventRow> rows)
    {
        var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        var current = rows.Where(row => row.Event.ExpiresMs == 0 || row.Event.ExpiresMs > nowMs);
        return store.Read(sql => current.Select(row => MessageView.Read(sql, row, self)).ToList());
    }
}
