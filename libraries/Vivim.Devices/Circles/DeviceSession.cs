using System.Security.Cryptography;
using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Client;
using Vivim.Devices.Events;
using Vivim.Devices.Keys;
using Vivim.Devices.Store;
using Vivim.Devices.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>Who a device is, and which node it calls. The caller keeps the client and the key alive.</summary>
/// <param name="Key">The person's signing key, or the key of a device that uses messages.</param>
/// <param name="Genesis">The only thing that the device trusts.</param>
internal sealed record DeviceOptions(VivimClient Client, SigningKey Key, Did Person, GenesisFile Genesis)
{
    /// <summary>The calls for mailboxes and circles.</summary>
    public IMessagingClient Service { get; init; } = Client.Messaging(Key);

    /// <summary>The calls for the files of messages.</summary>
    public IDeviceFiles Files { get; init; } = new DeviceFiles(Client.Content(Key));

    /// <summary>
    /// Learns that a sent message is not yet in the archive, and must then see to a synchronisation.
    /// Without it, each message is archived at once.
    /// </summary>
    public Action? OnArchiveDeferred { get; init; }

    /// <summary>The device's clock.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Learns why entries are refused, and how logs heal. It gets no text of a message.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>Replaces the client's reads of the chain, or is null.</summary>
    internal IDeviceChain? Chain { get; init; }
}

/// <summary>
/// One operation's view of the store, which it has locked. After a failure its memory may be ahead of the store, so the
/// next operation begins a new one.
/// </summary>
internal sealed class DeviceSession
{
    private readonly Dictionary<string, LocalCircle> circles = new(StringComparer.Ordinal);
    private HashSet<string>? blocked;

    /// <param name="opening">Random bytes that name this opening of the store.</param>
    public DeviceSession(DeviceOptions options, DeviceStore store, ByteString opening)
    {
        Options = options;
        Store = store;
        Opening = opening;
        Self = options.Person.ToString();
        Installation = new Installation(store, options.Person, options.Key, ChainId, options.Clock);
        Node = options.Chain ?? new DeviceChain(options.Client, options.Key, options.Person, options.Genesis);
        Chain = new ChainKeys(Node, store, options.Clock, isMined: options.Genesis.Work is not null);
        Directory = new KeyDirectory(options.Service, Chain, ChainId, options.Clock);
        InboxSinceMs = store.ReadRecord(InboxTable.RecordName, InboxState.Parser).SinceMs;
    }

    public DeviceOptions Options { get; }

    public DeviceStore Store { get; }

    public ByteString Opening { get; }

    public string Self { get; }

    public Installation Installation { get; }

    public IDeviceChain Node { get; }

    public ChainKeys Chain { get; }

    public KeyDirectory Directory { get; }

    /// <summary>What earlier operations of this opening have read.</summary>
    public required RememberedKeys Remembered { get; init; }

    /// <summary>What the called node has said of its operator. Null until the mailbox is connected.</summary>
    public GetMailboxResponse? Operator { get; set; }

    /// <summary>The name of the called node's operator.</summary>
    public string Home => Operator?.Home ?? "";

    /// <summary>What that operator lets its people send.</summary>
    public ChatMessageOptions? MessageOptions => Operator?.Options;

    /// <summary>Whether that operator drops what is withdrawn. One that runs 0.2.0 does not.</summary>
    public bool HasWithdrawals => Operator?.HasWithdrawals == true;

    /// <summary>The operators that have not answered in this operation.</summary>
    public HashSet<string> AwayHomes { get; } = [];

    /// <summary>When the store's inbox began, or 0 if it has none.</summary>
    public long InboxSinceMs { get; }

    /// <summary>The gaps that this operation has opened.</summary>
    public List<EntrySlot> OpenedGaps { get; } = [];

    /// <summary>The prefixes of the own messages for which this operation has stored a new receipt.</summary>
    public HashSet<string> Confirmed { get; } = [];

    /// <summary>The gaps for which this operation has taken a resend.</summary>
    public HashSet<EntrySlot> AnsweredGaps { get; } = [];

    public SyncReport Report { get; } = new();

    /// <summary>Whether an AI uses this device. The device's keys must have been loaded.</summary>
    public bool IsAgent => Chain[Self].Keys.GetValueOrDefault(Options.Key.PublicKey).IsAgent;

    public IMessagingClient Service => Options.Service;

    public string ChainId => Options.Genesis.ChainId;

    public long NowMs => Options.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    public static ByteString GenerateSalt() => ByteString.CopyFrom(RandomNumberGenerator.GetBytes(CircleFields.SaltSize));

    /// <param name="expiresMs">0 for never.</param>
    public bool HasExpired(long expiresMs) => expiresMs > 0 && expiresMs <= NowMs;

    public LocalCircle GetCircle(string id) =>
        circles.TryGetValue(id, out var circle) ? circle : circles[id] = new LocalCircle(id, Store.ReadCircle(id), Store);

    /// <summary>Returns a circle's last successor, or else the circle.</summary>
    public LocalCircle GetNewest(string id)
    {
        var circle = GetCircle(id);
        while (circle.State.Successor.Length > 0) circle = GetCircle(circle.State.Successor);
        return circle;
    }

    /// <summary>Returns the conversation in which another one goes on, or else that one.</summary>
    public string FindNewest(string conversation) =>
        Conversation.FindCircle(conversation) is { } id ? Conversation.OfCircle(GetNewest(id).Id) : conversation;

    public List<LocalCircle> ListCircles() => Store.ListCircles().ConvertAll(GetCircle);

    /// <summary>Makes a circle durable, together with all that is staged.</summary>
    public void Save(LocalCircle circle)
    {
        Stage(circle);
        Store.Commit();
    }

    public void Stage(LocalCircle circle)
    {
        var conversation = circle.State.Roster is { } roster ? Conversation.Of(roster, Self) : "";
        Store.StageCircle(circle.Id, conversation, circle.Capture());
    }

    /// <summary>Logs an entry that the device skips, and warns of it.</summary>
    /// <param name="problem">Names the rule that the entry breaks, and never quotes its payload.</param>
    public void Refuse(LocalCircle circle, ulong sequence, string problem)
    {
        Options.Logger.LogWarning("Entry {Sequence} of the circle {Circle} is refused: {Problem}", sequence, circle.Id, problem);
        Report.Warnings.Add($"an entry of the circle {circle.Id[..12]} is refused: {problem}");
    }

    /// <summary>Lists whom the person has blocked. It asks the node once.</summary>
    public async Task<HashSet<string>> ListBlockedAsync(CancellationToken cancellation) =>
        blocked ??= await Node.ListBlockedAsync(cancellation);

    /// <summary>Runs a step that may fail alone, with a warning. Only a failure of the called node is thrown.</summary>
    public async Task<bool> TryAsync(string failure, Func<Task> step)
    {
        try
        {
            await step();
            return true;
        }
        catch (Exception e) when (Failures.IsOfCircle(e) && e is not VivimException { Reason: VivimException.Unreachable })
        {
            Report.Warnings.Add($"{failure}: {e.Message}");
            return false;
        }
    }

    /// <summary>Tells the sender which readers' operators have not answered.</summary>
    public void ReportUnreachable(IEnumerable<Addressee> readers) =>
        Report.Unreachable.UnionWith(readers.Where(reader => reader.IsUnknown).Select(reader => reader.Person));

    /// <summary>Commits what is staged, and completes the report.</summary>
    /// <param name="lastChange">The report lists the messages that have changed after this change.</param>
    public SyncReport Finish(long lastChange)
    {
        Store.Commit();
        Report.LastChange = Store.Read(EventTable.ReadLastChange);
        Report.Unreadable = Store.Read(sql => OpenedGaps.Count(slot => GapTable.Find(sql, slot) is not null));
        Report.Changed.AddRange(
            Store.Read(sql => EventTable.ListChanged(sql, lastChange).ConvertAll(row => MessageView.Read(sql, row, Self))));
        Report.Confirmed.AddRange(Store.Read(sql => Confirmed.SelectMany(prefix => EventTable.Complete(sql, prefix))
            .Select(row => MessageView.Read(sql, row, Self))
            .Where(message => message.Delivery is { DeliveredTo.Count: > 0 })
            .OrderBy(message => message.Sequence)
            .ToList()));
        return Report;
    }
}
