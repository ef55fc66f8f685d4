using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Events;

/// <summary>Tells a verified change of a roster as a message.</summary>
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
            null => "created the circle",
            RosterAction.Invite => $"invited {names}",
            RosterAction.Join => "joined",
            RosterAction.Leave => "left",
            RosterAction.Remove => $"removed {names}",
            _ => $"made {names} {KebabCase.Of($"{change.Role}")}",
        };
        var metadata = new Struct
        {
            Fields =
            {
                ["action"] = Value.ForString(change is null ? "create" : KebabCase.Of($"{change.Action}")),
                ["persons"] = Value.ForList([.. persons.Select(Value.ForString)]),
            },
        };
        var content = new MessageContent { Text = text, Ai = isByAgent ? "agent" : "" };
        return new MessageEvent
        {
            Sender = entry.Body.Sender,
            TimestampMs = (long)(sequence / 1_000),
            Message = new SocialMessage { Type = MessageType.System, Content = content, Metadata = metadata },
        }.ToByteString();
    }
}
