using Google.Protobuf;
using Vivim.Devices.Crypto;
using Vivim.Devices.Events;
using Vivim.Devices.Keys;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices;

/// <summary>A member who is to read a message.</summary>
/// <param name="Keys">The member's message keys that may read it.</param>
/// <param name="Packages">The member's key packages, unverified.</param>
internal sealed record LeaflessReader(string Person, IReadOnlyList<PublicKey> Keys, IReadOnlyList<ByteString> Packages);

/// <summary>Encrypts for an AI's device that only writes. Without a leaf it needs no store, and reads nothing.</summary>
internal static class LeaflessSender
{
    /// <summary>Seals an event to the readers' keys, and to each installation that one of them vouches for.</summary>
    /// <exception cref="Protocol.Encoding.MalformedException">The event breaks a rule.</exception>
    public static EntryPayload Seal(
        string circle, MessageEvent sent, IReadOnlyList<LeaflessReader> readers, string chainId, DateTimeOffset now)
    {
        MessageRules.Validate(sent, isByAgent: true);
        var initKeys = readers.SelectMany(
            reader => reader.Packages,
            (reader, bytes) => KeyDirectory.Verify(reader.Person, reader.Keys, bytes, chainId, now)?.Package.InitKey);
        var chainKeys = readers.SelectMany(reader => reader.Keys).Select(KeyDirectory.Convert);
        return new EntryPayload
        {
            Sealed = Boxes.Seal(circle, sent.Sender, sent.ToByteArray(), initKeys.Concat(chainKeys).OfType<byte[]>()),
        };
    }
}
