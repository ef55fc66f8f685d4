using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Events;

/// <summary>The messages that a device makes itself: of a change of a roster or a key, and of a gap.</summary>
internal static class SystemMessages
{
    /// <param name="isByAgent">An AI's device has signed the entry.</param>
    public static ByteString Describe(CircleEntry entry, ulong sequence, bool isByAgent)
    {
        var change = entry.Body.Change;
        var persons = change?.Persons ?? [];
        var names = string.Join(", ", persons);
        var text = change?.Action switch
        {
            null when entry.Body.Create is null => $"renamed the circle to {entry.Body.Name}",
            null when entry.Body.Succession is not null => "moved the circle",
            null => "created the circle",
            RosterAction.Invite => $"invited {names}",
            RosterAction.Join => "joined",
            RosterAction.Leave => "left",
            RosterAction.Release => $"passed the circle on from the erased account {names}",
            RosterAction.Remove => $"removed {names}",
            _ => $"made {names} {KebabCase.Of($"{change.Role}")}",
        };
        var action = entry.Body switch
        {
            { Change: not null } => KebabCase.Of($"{entry.Body.Change.Action}"),
            { Create: null } => "rename",
            { Succession: null } => "create",
            _ => "move",
        };
        var described = Build(entry.Body.Sender, sequence, action, text);
        described.Message.Metadata.Fields["persons"] = Value.ForList([.. persons.Select(Value.ForString)]);
        described.Message.Content.Ai = isByAgent ? "agent" : "";
        return described.ToByteString();
    }

    /// <summary>Builds the placeholder of an entry that the device cannot read. It expires with the entry.</summary>
    public static MessageEvent DescribeGap(CircleEntry entry, ulong sequence, bool isPost)
    {
        var placeholder = Build(entry.Body.Sender, sequence, "gap", "sent something that this device cannot read");
        placeholder.ExpiresMs = Math.Min(entry.Body.ExpiresMs, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());
        placeholder.Message.IsPost = isPost;
        return placeholder;
    }

    public static ByteString DescribeKeyChange(string person, ulong sequence) =>
        Build(person, sequence, "change-key", "changed to a new key").ToByteString();

    public static ByteString DescribeLostMembership(string person, ulong sequence) => Build(
        person, sequence, "lose-membership", "must be invited again, since the circle's operator has lost data").ToByteString();

    /// <summary>Derives an id from what a message tells of. No event begins with a zero byte, so none can take it.</summary>
    public static string DeriveId(ReadOnlySpan<byte> subject) => Hash256.Of([0, .. subject]).ToString();

    private static MessageEvent Build(string sender, ulong sequence, string action, string text) => new()
    {
        Sender = sender,
        TimestampMs = (long)(sequence / 1_000),
        Message = new SocialMessage
        {
            Type = MessageType.System,
            Content = new MessageContent { Text = text },
            Metadata = new Struct { Fields = { ["action"] = Value.ForString(action), ["persons"] = Value.ForList() } },
        },
    };
}
