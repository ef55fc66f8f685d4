using System.Security.Cryptography;
using Google.Protobuf;
using Vivim.Client;
using Vivim.Devices.Events;
using Vivim.Devices.Keys;
using Vivim.Devices.Store;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>Who a device is, and which node it calls. The caller keeps the client and the key alive.</summary>
/// <param name="Key">The person's signing key, or the key of a device that uses messages.</param>
/// <param name="Genesis">The only thing that the device trusts.</param>
public sealed record DeviceOptions(VivimClient Client, SigningKey Key, Did Person, GenesisFile Genesis)
{
    /// <summary>The calls for mailboxes and circles.</summary>
    public IMessagingClient Service { get; init; } = Client.Messaging(Key);

    /// <summary>The device's clock.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;
}

/// <summary>
/// One operation's view of the store, which it has locked. After a failure its memory may be ahead of the store, so the
/// next operation begins a new one.
/// </summary>
internal sealed class DeviceSession
{
    private readonly Dictionary<string, LocalCircle> circles = new(StringComparer.Ordinal);
    private readonly HashSet<(string Conversation, ulong Sequence)> unreadable = [];

    /// <param name="opening">Random bytes that name this opening of the store.</param>
    public DeviceSession(DeviceOptions options, DeviceStore store, ByteString opening)
    {
        Options = options;
        Store = store;
        Opening = opening;
        Self = options.Person.ToString();
        Installation = new Installation(store, options.Person, options.Key, ChainId, options.Clock);
        Chain = new ChainKeys(options.Client, options.Genesis, store);
        Directory = new KeyDirectory(options.Service, Chain, ChainId, options.Clock);
    }

    public DeviceOptions Options { get; }

    public DeviceStore Store { get; }

    public ByteString Opening { get; }

    public string Self { get; }

    public Installation Installation { get; }

    public ChainKeys Chain { get; }

    public KeyDirectory Directory { get; }

    /// <summary>The name of the called node's operator.</summary>
    public string Home { get; set; } = "";

    /// <summary>What that operator lets its people send.</summary>
    public ChatMessageOptions? MessageOptions { get; set; }

    public SyncReport Report { get; } = new();

    /// <summary>Whether an AI uses this device. The device's keys must have been loaded.</summary>
    public bool IsAgent => Chain[Self].Keys.GetValueOrDefault(Options.Key.PublicKey).IsAgent;

    public IMessagingClient Service => Options.Service;

    public string ChainId => Options.Genesis.ChainId;

    public long NowMs => Options.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    public static ByteString GenerateSalt() => ByteString.CopyFrom(RandomNumberGenerator.GetBytes(CircleFields.SaltSize));

    public LocalCircle GetCircle(string id) =>
        circles.TryGetValue(id, out var circle) ? circle : circles[id] = new LocalCircle(id, Store.ReadCircle(id));

    public List<LocalCircle> ListCircles() => Store.ListCircles().ConvertAll(GetCircle);

    /// <summary>Makes a circle durable, together with all that is staged.</summary>
    public void Save(LocalCircle circle)
    {
        var conversation = circle.State.Roster is { } roster ? Conversation.Of(roster, Self) : "";
        Store.StageCircle(circle.Id, conversation, circle.Capture());
        Store.Commit();
    }

    /// <summary>Stages an event, unless it has expired.</summary>
    public void Add(ReceivedEvent record, EventStage stage)
    {
        var row = new EventRow(record, stage);
        unreadable.Remove((record.Conversation, record.Sequence));
        if (row.Event.ExpiresMs > 0 && row.Event.ExpiresMs <= NowMs) return;
        Store.Stage(sql => EventTable.Add(sql, row));
    }

    public void NoteUnreadable(LocalCircle circle, ulong sequence)
    {
        var conversation = Conversation.Of(circle.State.Roster, Self);
        if (!Store.Read(sql => EventTable.Contains(sql, conversation, sequence))) unreadable.Add((conversation, sequence));
    }

    /// <summary>Commits what is staged, and completes the report.</summary>
    /// <param name="lastChange">The report lists the messages that have changed after this change.</param>
    public SyncReport Finish(long lastChange)
    {
        Store.Commit();
        Report.LastChange = Store.Read(EventTable.ReadLastChange);
        Report.Unreadable = unreadable.Count;
        Report.Changed.AddRange(
            Store.Read(sql => EventTable.ListChanged(sql, lastChange).ConvertAll(row => MessageView.Read(sql, row))));
        return Report;
    }
}
